// The people whom an adult lets help with their care. A carer has an ordinary permit, and is no guardian.

import { oneLine } from "../../chart.js";
import { h } from "../../dom.js";
import { box, button, choice, field, form } from "../../forms.js";
import { given } from "../../grant.js";
import { patientField, patientFrom } from "../../identity/patient-field.js";
import { faint, panel, row, rows } from "../../parts.js";
import { ended, inForce } from "../../permissions.js";
import { all } from "../../sdk.js";
import { go } from "../../shell.js";
import { day, t } from "../../texts.js";
import { Mistake } from "../../trouble.js";

/** @import { Grant } from "../../model.js" */
/** @import { Session } from "../../session.js" */

const DAY_SECONDS = 86_400;

/** @param {Grant} grant */
export const isCarersPermit = ({ effect, purposes, verbs }) =>
  effect === "permit" && purposes.includes("PATRQT") && verbs.includes("read");

/** @param {Session} me */
export async function carersPanel(me) {
  const [grants, guardians] = await Promise.all([
    all(me.contracts.consent.listMine),
    me.contracts.identity.guardians(me.id),
  ]);
  const permits = inForce(me, grants).filter((it) => isCarersPermit(it) && !guardians.some(({ id }) => id === it.id));
  const carerOf = (/** @type {Grant} */ { grantee }) => ("subject" in grantee ? grantee.subject : "");
  const carers = [...new Set(permits.map(carerOf))].filter(Boolean);
  return panel(
    { icon: "heart", title: t("People who help you") },
    rows(
      carers,
      (id) =>
        carerRow(
          me,
          id,
          permits.filter((it) => carerOf(it) === id),
        ),
      t("A relative or friend can read your chart and write to your doctors for you."),
    ),
    h("details", {}, h("summary", {}, t("Invite a carer")), inviting(me)),
  );
}

/** @param {Session} me @param {string} carer @param {Grant[]} permits */
function carerRow(me, carer, permits) {
  const end = async () => {
    for (const permit of permits) await me.person.consent.revoke(permit);
    go(ended());
  };
  return row(
    h("strong", { dir: "auto" }, me.nameOf(carer)),
    [
      t("Can read your chart until {day}", { day: day(Math.max(...permits.map((it) => it.until))) }),
      permits.some((it) => it.verbs.includes("submit")) && t("can write to your doctors"),
    ],
    button(t("Revoke access"), end),
  );
}

/** @param {Session} me */
function inviting(me) {
  const fields = [
    faint(
      t(
        "Your carer needs an account of their own. They can read your whole chart and your messages, except hidden records.",
      ),
    ),
    field(t("Their name"), "name", { maxlength: 200, dir: "auto" }),
    patientField(me, t("Their card or short code"), "carer"),
    choice(
      t("Duration"),
      "days",
      [
        ["30", t("One month")],
        ["365", t("One year")],
        ["1826", t("5 years")],
      ],
      "365",
    ),
    box(t("They may write to my doctors and add documents"), "writes", true),
  ];
  return form(fields, t("Invite"), async (typed) => {
    const subject = await patientFrom(me, typed.text("carer"));
    if (subject === me.id) throw new Mistake(t("This is your own card. Enter that of your carer."));
    await me.saveLabel(subject, oneLine(typed.text("name")));
    const { keyless } = await me.person.consent.give({
      grantee: { subject },
      verbs: typed.has("writes") ? ["read", "submit"] : ["read"],
      purposes: ["PATRQT"],
      until: me.now() + DAY_SECONDS * Number(typed.text("days")),
    });
    go([given(keyless), " ", t("Your carer finds you under Family.")]);
  });
}
