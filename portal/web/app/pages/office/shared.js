// The forms that an officer and a second organisation's registrar both fill in.

import { bytesOf } from "../../chart.js";
import { choice, field, form } from "../../forms.js";
import { patientField, patientFrom } from "../../identity/patient-field.js";
import { faint } from "../../parts.js";
import { changeHolds, closeAccount } from "../../sdk/office.js";
import { go } from "../../shell.js";
import { t } from "../../texts.js";
import { Mistake } from "../../trouble.js";

/** @import { Typed } from "../../forms.js" */
/** @import { Session } from "../../session.js" */

/** @param {string} label */
export const evidenceField = (label) =>
  field(
    label,
    "evidence",
    { type: "file" },
    t("Both parties must choose the same file. Keep it, because it is not uploaded."),
  );

/** @param {Typed} typed */
export async function evidenceIn(typed) {
  const file = typed.file("evidence");
  if (!file?.size) throw new Mistake(t("The file is empty."));
  return bytesOf(file);
}

export const kindChoice = () =>
  choice(t("Type"), "kind", [
    ["clinical", t("Clinical")],
    ["imaging", t("Imaging")],
    ["administrative", t("Administrative")],
    ["telemetry", t("Monitoring")],
    ["research", t("Research")],
  ]);

export const awaitingOfficer = () =>
  go(t("Nothing has happened yet. A second records officer must do the same, with the same file, within 7 days."));

/** Without `patient`, the form asks for one. @param {Session} me @param {string} [patient] @param {() => string[]} [selected] */
export function holdForm(me, patient, selected) {
  const fields = [
    !patient && patientField(me, t("Patient"), "patient"),
    evidenceField(t("Order")),
    choice(t("Action"), "step", [
      ["hold", t("Place or confirm the hold")],
      ["releaseHold", t("Release the hold")],
    ]),
  ];
  return form(fields, t("Save the hold"), async (typed) => {
    const [step, id] = [
      /** @type {"hold" | "releaseHold"} */ (typed.text("step")),
      patient ?? (await patientFrom(me, typed.text("patient"))),
    ];
    const holds = await changeHolds(me.person, step, id, await evidenceIn(typed), selected?.());
    if (!holds.length)
      throw new Mistake(t("No record matches. Check the patient, and choose the file with which the hold was placed."));
    const count = holds.length;
    if (step === "releaseHold")
      return go(
        t("Records released: {count}. A confirmed hold ends when both organisations have released it.", { count }),
      );
    go(
      holds.every((it) => it.by.length > 1)
        ? t("Records under a confirmed hold: {count}.", { count })
        : t(
            "Saved. Another organisation must confirm the hold. Until then it lasts at most 14 days, and a repeated hold may not be in force.",
          ),
    );
  });
}

/** Without `duplicate`, the form asks for it. @param {Session} me @param {string} [duplicate] */
export function linkForm(me, duplicate) {
  const fields = [
    faint(
      t(
        "The duplicate's records move to the account that is kept, and everyone who may read that account can read them. The duplicate's permissions and guardianships end.",
      ),
    ),
    !duplicate && patientField(me, t("Duplicate account"), "patient"),
    patientField(me, t("Account to keep"), "kept"),
    evidenceField(t("Proof that both are one person")),
  ];
  return form(fields, t("Link the accounts"), async (typed) => {
    const [patient, duplicateOf] = [
      duplicate ?? (await patientFrom(me, typed.text("patient"))),
      await patientFrom(me, typed.text("kept")),
    ];
    go(
      (await closeAccount(me.person, { patient, duplicateOf }, await evidenceIn(typed)))
        ? t(
            "The accounts are linked. The moved records open after the patient next signs in, or after two officers restore the keys.",
          )
        : t("Saved. A registrar at another organisation must now approve it."),
    );
  });
}
