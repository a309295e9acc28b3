// A registrar's part in a records office.

import { choice, countField, field, form, personNumber } from "../../forms.js";
import { folded } from "../../parts.js";
import { signPolicy } from "../../sdk/office.js";
import { go } from "../../shell.js";
import { t } from "../../texts.js";
import { evidenceField, evidenceIn, holdForm, kindChoice, linkForm } from "./shared.js";

/** @import { NewRetentionPolicy } from "../../model.js" */
/** @import { Session } from "../../session.js" */

/** @param {Session} me */
export const officeApprovals = (me) => [
  folded(t("Appoint or dismiss a records officer"), appointing(me)),
  folded(t("Set a retention policy"), policyForm(me)),
  folded(t("Confirm or release a legal hold"), holdForm(me)),
  folded(t("Approve the link of a duplicate account"), linkForm(me)),
];

/** Another hospital's auditors need not be in this portal's directory, so the form takes an account ID. @param {Session} me */
function appointing(me) {
  const fields = [
    field(t("The auditor's account ID"), "officer"),
    choice(t("Action"), "step", [
      ["appoint", t("Appoint or approve")],
      ["dismiss", t("Dismiss")],
    ]),
  ];
  return form(fields, t("Save the appointment"), async ({ text }) => {
    const [{ appoint, dismiss }, id] = [me.contracts.office, personNumber(text("officer"))];
    if (text("step") === "dismiss")
      return dismiss(id).then(() => go(t("Dismissed. An officer should now rotate the records key.")));
    go(
      (await appoint(id)).approvedBy
        ? t("Appointed. An officer must now create or share the records key.")
        : t("Saved. A registrar at another organisation must now approve it."),
    );
  });
}

/** @param {Session} me */
function policyForm(me) {
  const fields = [
    choice(t("Hospital"), "org", [["", ""], ...Object.entries(me.portal.network.titles ?? {})], ""),
    field(
      t("Jurisdiction"),
      "jurisdiction",
      {},
      t("A code such as DE or US-CA. The period applies to every hospital there."),
    ),
    kindChoice(),
    countField(t("Years after the last entry"), "years", 10, 0, 100),
    countField(t("For minors, until the age of"), "age", 0, 0, 100),
    evidenceField(t("Supporting document")),
  ];
  return form(fields, t("Sign the policy"), async (typed) => {
    const kind = /** @type {NewRetentionPolicy["kind"]} */ (typed.text("kind"));
    const [years, minorsUntilAge] = ["years", "age"].map((it) => Number(typed.text(it)));
    const policy = { jurisdiction: typed.text("jurisdiction").toUpperCase(), kind, years, minorsUntilAge };
    const isDone = await signPolicy(me.person, typed.text("org"), policy, await evidenceIn(typed));
    go(isDone ? t("Done.") : t("Saved. A registrar at another organisation must now approve it."));
  });
}
