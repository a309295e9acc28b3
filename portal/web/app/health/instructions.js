// The written instruction of a dose, once. Some systems write it twice: for the pharmacy, and for the patient.

import { t } from "../texts.js";
import { amountsIn, intervalsIn, isAmong, mentions, saysAsNeeded } from "./phrases.js";

/** @import { Amount } from "./phrases.js" */

/** What Oracle Health and Epic add for the pharmacy: the pack, the refills, and how the order was sent. @type {[RegExp, string][]} */
const FOR_PHARMACY = [
  [/(^|, )\d+ Refill\(s\)(?=,|\.|$)| ?\bRefills: \d+\./g, ""],
  [/, (Disp-[\d.]+ ?[\p{L} ]*|R-\d+)(?=,|$)/gu, ""],
  [/(?<=, (?:Starting|Until) [^,]+), (Normal|Print|No Print|Historical Med|OTC)$/, ""],
  [/\bOral \(given by mouth\)/g, "by mouth"],
  [/\.,(?= )/g, "."],
];
/** The size of the pack stands between the frequency and the refills. */
const PACK = /(?<=\d \p{L}.*), (?:# )?[\d.]+ (?:tabs?|caps?|EA|mL|g)(?=, \d+ Refill\(s\))/gu;
const ONLY_A_FREQUENCY = /^([btq]id|daily|(every |q)\d+ ?(h|hr|hours))$/i;

/** @param {string} text */
export function withoutSupply(text) {
  let rest = text.replace(PACK, "");
  for (const [pattern, replacement] of FOR_PHARMACY) rest = rest.replace(pattern, replacement);
  return rest.trim();
}

/**
 * The patient's wording stands alone if the pharmacy's says nothing more. Otherwise it follows as `advice`.
 * @param {string} pharmacyText @param {string} patientText @param {Amount[]} coded the amounts of the coded fields
 */
export function instructionsOf(pharmacyText, patientText, coded) {
  const text = withoutSupply(pharmacyText);
  const forPatient = withoutSupply(patientText);
  if (!text || mentions(forPatient, text)) return { instruction: forPatient || text, advice: "" };
  if (!forPatient || mentions(text, forPatient)) return { instruction: text, advice: "" };
  if (hasSameDose(text, forPatient, coded)) return { instruction: forPatient, advice: "" };
  const unsaid = text.split(", ").filter((field) => !isSaid(field, patientText) && !isSaid(field, forPatient));
  if (!unsaid.length) return { instruction: forPatient, advice: "" };
  // "25 mg = 1 tab" adds only the weight of what she is told to take.
  const [weight, count] = unsaid[0].split(" = ");
  if (unsaid.length === 1 && count && isCountIn(count, forPatient) && /^[\d.,]+ \S+$/.test(weight))
    return { instruction: forPatient, advice: t("{amount} per dose", { amount: weight }) };
  return { instruction: text, advice: forPatient };
}

/** Whether hers has the amount and the same frequency, and the other sets no condition that hers could lack. @param {string} text @param {string} forPatient @param {Amount[]} coded */
function hasSameDose(text, forPatient, coded) {
  const intervals = `${intervalsIn(forPatient)}`;
  const amounts = amountsIn(forPatient);
  return (
    intervals !== "" &&
    intervals === `${intervalsIn(text)}` &&
    amounts.length > 0 &&
    !/\b(if|unless|hold|stop|not|no|max\w*|only|avoid|then)\b/i.test(text) &&
    saysAsNeeded(text) === saysAsNeeded(forPatient) &&
    amountsIn(text).every((other) => isAmong(other, [...amounts, ...coded]))
  );
}

/** @param {string} field a part of the pharmacy's text between commas @param {string} forPatient */
function isSaid(field, forPatient) {
  if (ONLY_A_FREQUENCY.test(field)) return `${intervalsIn(field)}` === `${intervalsIn(forPatient)}`;
  if (!amountsIn(field).every((amount) => isAmong(amount, amountsIn(forPatient)))) return false;
  const rest = saysAsNeeded(forPatient) ? field.replace(/^PRN:? ?/, "") : field;
  return !rest || mentions(forPatient, rest);
}

/** @param {string} count such as "1 cap" @param {string} forPatient */
const isCountIn = (count, forPatient) =>
  /^[\d.]+ \p{L}+$/u.test(count) && amountsIn(count).some((amount) => isAmong(amount, amountsIn(forPatient)));
