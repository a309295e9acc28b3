// The patient checks what a hospital has confirmed, and decides whether its EHR may add records.

import { box, form } from "../forms.js";
import { callout, faint } from "../parts.js";
import { go } from "../shell.js";
import { t } from "../texts.js";
import { Mistake } from "../trouble.js";
import { connectHospital } from "./confirming.js";
import { explain } from "./refusals.js";
import { described, detailFacts, differ } from "./summary.js";

/** @import { Session } from "../session.js" */
/** @import { Details } from "./details.js" */
/** @import { Evidence } from "./evidence.js" */

/** @param {Session} me @param {{ org: string, details: Details, accept(): Promise<void> }} offer @param {Evidence} evidence */
export function acceptForm(me, { org, details, accept }, { confirmed, claimed }, next = "#/card") {
  const hospital = me.organisation(org);
  const other = [claimed, ...confirmed].find((it) => it && differ(it, details));
  const fields = [
    detailFacts(details),
    other && [
      callout(
        "warn",
        t(
          "This account is in the name of {person}. If the details above are a child's or a relative's, stop here: they need their own account.",
          { person: described(other) },
        ),
      ),
      box(t("Both are me. Clinicians will see the hospital's details."), "same"),
    ],
    box(t("Let {hospital} add my records to this account", { hospital }), "connect", true),
    faint(t("This does not let anybody read your chart. You can stop it at any time under Sharing.")),
  ];
  return form(fields, t("Yes, this is me"), async (typed) => {
    if (other && !typed.has("same"))
      throw new Mistake(t("Tick the box if both are you. Otherwise contact the hospital."));
    await accept().catch(explain);
    if (typed.has("connect")) await connectHospital(me, org);
    history.replaceState(null, "", next);
    go(t("{hospital} has confirmed your account.", { hospital }));
  });
}
