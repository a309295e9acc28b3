// The details that staff copy from the hospital's own record.

import { hasCome, isDay } from "../../../../../sdk/javascript/src/formats/date.js";
import { field } from "../../forms.js";
import { NAME_CHARACTERS_MAX } from "../../identity/details.js";
import { isRecordNumber } from "../../identity/matching.js";
import { t } from "../../texts.js";
import { Mistake } from "../../trouble.js";

/** @param {string} [number] the account's, if it has one */
export const detailFields = (number) => [
  field(t("Full name"), "name", { maxlength: NAME_CHARACTERS_MAX, dir: "auto", spellcheck: "false" }),
  field(t("Date of birth"), "birthDate", { type: "date" }),
  field(
    t("Record number"),
    "number",
    { value: number },
    t("Exactly as in the hospital's system, with any leading zeros."),
  ),
  field(
    t("Repeat the record number"),
    "again",
    { value: number },
    t("A wrong number would send another patient's records to this account."),
  ),
];

/** @param {import("../../session.js").Session} me @param {import("../../forms.js").Typed} typed */
export function detailsFrom(me, typed) {
  const [name, birthDate, recordNumber] = ["name", "birthDate", "number"].map(typed.text);
  if (!/\p{L}/u.test(name)) throw new Mistake(t("Enter the patient's full name."));
  if (!isDay(birthDate) || birthDate < "1900" || !hasCome(birthDate, me.now()))
    throw new Mistake(t("Check the date of birth."));
  if (!isRecordNumber(recordNumber))
    throw new Mistake(
      t(
        "A record number has at least one digit and no spaces. It can have up to 40 letters, digits, dots, dashes and slashes.",
      ),
    );
  if (recordNumber !== typed.text("again")) throw new Mistake(t("The two record numbers are not the same."));
  return { name: name.replace(/[\s\p{Cc}]+/gu, " "), birthDate, recordNumber };
}
