// The forms that an officer and a second organisation's registrar both fill in.

import { bytesOf } from "../../chart.js";
import { choice, field, form } from "../../forms.js";
import { patientField, patientFrom } from "../../identity/patient-field.js";
import { faint } from "../../parts.js";
import { changeHolds, closeAccount } from "../../sdk/office.js";
import { go } from "../../shell.js";
import { day, t } from "../../texts.js";
import { Mistake } from "../../trouble.js";

/** @import { Typed } from "../../forms.js" */
/** @import { LegalHold } from "../../model.js" */
/** @import { Session } from "../../session.js" */

/** The contract's `ALONE_SECONDS`. `life-events` compares the resulting date with the command's. */
const UNCONFIRMED_HOLD_SECONDS = 14 * 86_400;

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
  go(
    t(
      "You are the first to sign this. A second records officer must do the same within 7 days. If one has signed already, your file or your selection differs from theirs.",
    ),
  );

/** Without `patient`, the form asks for one. @param {Session} me @param {string} [patient] @param {() => string[]} [selected] */
export function holdForm(me, patient, selected) {
  const fields = [
    !patient && patientField(me, t("Patient"), "patient"),
    !selected &&
      field(
        t("Record IDs"),
        "records",
        { required: false },
        t("Separate them with spaces. Leave this empty for all records of the order."),
      ),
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
    const only = selected?.() ?? [...new Set(typed.text("records").match(/[^\s,]+/g))];
    const holds = await changeHolds(me.person, step, id, await evidenceIn(typed), only);
    if (!holds.length)
      throw new Mistake(t("No record matches. Check the patient, and choose the file with which the hold was placed."));
    go(step === "hold" ? placed(holds, me.now()) : released(holds));
  });
}

/** When an unconfirmed hold ends. @param {LegalHold} hold */
const lapseOf = ({ at }) => at + UNCONFIRMED_HOLD_SECONDS;

/** @param {LegalHold[]} holds @param {number} now */
function placed(holds, now) {
  const end = Math.min(...holds.filter((it) => it.by.length < 2).map(lapseOf));
  if (end === Number.POSITIVE_INFINITY) return t("Records under a confirmed hold: {count}.", { count: holds.length });
  return end > now
    ? t("The hold is in force. It ends on {day} unless another organisation confirms it.", { day: day(end) })
    : t(
        "Some records are not held until another organisation confirms the hold, because an earlier hold has used up the 14 days.",
      );
}

/** @param {LegalHold[]} holds */
function released(holds) {
  const waiting = holds.filter((it) => it.released.length < it.by.length).length;
  return t(
    "Records that this order no longer holds: {ended}. Records that stay held until the other organisation releases them: {waiting}.",
    { ended: holds.length - waiting, waiting },
  );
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
