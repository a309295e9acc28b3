// A dose in one wording. The prescriber's words lead, and the coded fields add only what those do not say.
// Where the two disagree, both are shown. The chart's whole text stays under "More details".

import { dosagesOf } from "../../../../sdk/javascript/src/care/dosage.js";
import {
  capitalised,
  choice,
  isObject,
  items,
  sortedBy,
  texts,
  word,
} from "../../../../sdk/javascript/src/care/values.js";
import { t, writtenDay } from "../texts.js";
import { nameOf } from "./contacts.js";
import { instructionsOf, withoutSupply } from "./instructions.js";
import { amountOf, amountsIn, hoursIn, intervalsIn, isAmong, mentions, saysAsNeeded } from "./phrases.js";
import { isOnlyCode, plainRange, withoutSemanticTags } from "./plain.js";

/** @import { Fhir, wordsOf } from "../sdk/care.js" */
/** @typedef {ReturnType<typeof wordsOf>} Words */
/** `differing` is a coded amount or frequency that the instruction contradicts. @typedef {{ text: string, differing: string }} Dose */
/** @typedef {{ text: string, isSaid: boolean, differs: boolean }} Part */

const FREQUENCY_FIELDS = ["frequency", "frequencyMax", "period", "periodMax", "periodUnit", "dayOfWeek"];
const LIMIT_FIELDS = ["maxDosePerPeriod", "maxDosePerAdministration", "maxDosePerLifetime"];
const ORAL = /^(oral(ly| route| use)?|po|by mouth|swallow, oral|oraal|orale anwendung)$/i;
const ORAL_CODE = "26643006";
/** How sources and instructions name other common routes, and the everyday words. @type {[RegExp, RegExp, string][]} */
const ROUTES = [
  [/^(subcutaneous|sc|subq)$/i, /\b(subcutaneous(ly)?|sc|subq|under the skin)\b/i, t("under the skin")],
  [/^(intravenous|iv)$/i, /\b(intravenous(ly)?|iv|vein)\b/i, t("into a vein")],
  [/^(intramuscular|im)$/i, /\b(intramuscular(ly)?|muscle)\b/i, t("into a muscle")],
  [/^cutaneous$/i, /\b(topical(ly)?|skin)\b/i, t("on the skin")],
];

/** One for each step. @param {Fhir} resource @param {string} name of the medicine @param {Words} words @returns {Dose[]} */
export function shortDoses(resource, name, words) {
  const dosages = sortedBy(dosagesOf(resource), (dosage) => Number(dosage?.sequence) || 0);
  const hasSteps = new Set(dosages.map((dosage) => dosage?.sequence)).size > 1;
  const doses = [];
  for (const dosage of dosages) {
    const isUnusual = !isObject(dosage) || JSON.stringify(dosage).includes('"modifierExtension"');
    const dose = isUnusual ? { text: words.dosage(dosage), differing: "" } : doseOf(dosage, name, words, hasSteps);
    // An instruction that only counts the refills is no dose.
    if (!dosage?.text) dose.text ||= words.dosage(dosage);
    if (dose.text && hasSteps && !isUnusual && dosage.sequence !== undefined)
      dose.text = t("Step {number}: {dose}", { number: words.value(dosage.sequence), dose: dose.text });
    if (dose.text) doses.push(dose);
  }
  return doses;
}

/** @param {Fhir} dosage @param {string} name @param {Words} words @param {boolean} isStep @returns {Dose} */
function doseOf(dosage, name, words, isStep) {
  const written = [dosage.text, dosage.patientInstruction].map((text) => withoutSemanticTags(words.value(text)));
  const { instruction, advice } = instructionsOf(written[0], written[1], codedAmounts(dosage));
  const said = `${instruction}; ${advice}`;
  const main = [...amountParts(dosage, name, said, words), frequencyPart(dosage, said, words)];
  const unsaid = main.filter((part) => !part.isSaid && !part.differs).map((part) => part.text);
  const when = words.value({ repeat: only(dosage.timing?.repeat, ["when", "offset"]) });
  const coded = listed([...unsaid, !mentions(said, when) && when, asNeeded(dosage, said, words)], " ");
  const additions = [
    ...scheduleOf(dosage, instruction, words, isStep),
    routeOf(dosage, said, words),
    !instruction && nameOf(dosage.method),
    nameOf(dosage.site),
    ...items(dosage.additionalInstruction).map((concept) => withoutSupply(nameOf(concept) || words.value(concept))),
    ...LIMIT_FIELDS.map((field) => words.dosage(only(dosage, [field]))),
  ].map((text) => withoutSemanticTags(text || ""));
  const added = additions.filter((text) => !mentions(said, text));
  const differs = main.some((part) => part.differs);
  const whole = main.map((part) => part.text);
  return { text: line([instruction, coded, advice, ...added]), differing: differs ? listed(whole, " ") : "" };
}

/** @param {Fhir} dosage */
const dosePartsOf = (dosage) => [...items(dosage.doseAndRate), dosage].filter(isObject);

/** @param {Fhir} quantity */
const amountFrom = (quantity) => amountOf(quantity?.value, word(quantity?.unit) || word(quantity?.code));

/** @param {Fhir} dosage */
const codedAmounts = (dosage) => dosePartsOf(dosage).map((part) => amountFrom(choice(part, "dose")));

/** @param {Fhir} dosage @param {string} name @param {string} said @param {Words} words @returns {Part[]} */
function amountParts(dosage, name, said, words) {
  const parts = dosePartsOf(dosage).filter((part) => choice(part, "dose") ?? choice(part, "rate"));
  const isPlain = (/** @type {Fhir} */ part) =>
    typeof choice(part, "dose")?.value === "number" &&
    !choice(part, "dose").comparator &&
    !choice(part, "rate") &&
    (!part.type || /ordered|calculated|admin-amount/i.test(JSON.stringify(part.type)));
  if (!parts.every(isPlain)) {
    const doseAndRate = parts.map((part) => only(part, Object.keys(part).filter(isAmountField)));
    const text = dailyAmount(doseAndRate, words) || words.dosage({ doseAndRate });
    return [{ text, isSaid: mentions(said, text), differs: false }];
  }
  const written = amountsIn(said);
  const isOneOfStrength = (/** @type {import("./phrases.js").Amount} */ amount) =>
    isAmong({ value: 1, measure: "" }, written) && isAmong(amount, amountsIn(name));
  /** @type {Map<string, Part>} */
  const byAmount = new Map();
  for (const part of parts) {
    const quantity = choice(part, "dose");
    const amount = amountFrom(quantity);
    const text = withoutSemanticTags(words.dosage({ doseQuantity: quantity })).replace(/\{(\w+)\}/, "$1");
    const isKnown = amount.measure !== "other";
    const isSaid = isKnown ? isAmong(amount, written) || isOneOfStrength(amount) : mentions(said, text);
    const hasUnit = Boolean(quantity.unit ?? quantity.code);
    const differs = !isSaid && isKnown && hasUnit && written.some((other) => other.measure === amount.measure);
    byAmount.set(JSON.stringify(amount), { text, isSaid, differs });
  }
  // "850 mg" and "1 tablet" are one dose, and must not read as their sum.
  const [first, ...others] = [...byAmount.values()].filter((part) => !part.isSaid && !part.differs);
  const unsaid = first && { ...first, text: listed([first.text, ...others.map((part) => `(${part.text})`)], " ") };
  if (unsaid && written.length > 0) unsaid.text = t("{amount} per dose", { amount: unsaid.text });
  return [...[...byAmount.values()].filter((part) => part.isSaid || part.differs), ...(unsaid ? [unsaid] : [])];
}

/** An amount per day is coded as a rate, but that word suggests an infusion. @param {Fhir[]} parts @param {Words} words */
function dailyAmount([part, ...others], words) {
  const rate = part.rateQuantity ?? part.rateRange;
  const isDaily = /\/d$/.test(word((rate?.high ?? rate)?.code));
  return isDaily && !others.length && Object.keys(part).length === 1 ? plainRange(words.value(rate)) : "";
}

/** @param {string} field */
const isAmountField = (field) => field === "type" || (/^(dose|rate)/.test(field) && field !== "doseAndRate");

/** @param {Fhir} dosage @param {string} said @param {Words} words @returns {Part} */
function frequencyPart({ timing }, said, words) {
  const repeat = only(timing?.repeat, FREQUENCY_FIELDS);
  // The days of the week come in brackets, under the name of their field.
  const counted = words.value({ repeat }).replace(/ \([^():]*: ([^()]*)\)$/, ": $1");
  const written = intervalsIn(said);
  if (!counted) {
    const text = nameOf(timing?.code) || words.value(timing?.code) || (isObject(timing) ? "" : words.value(timing));
    const intervals = intervalsIn(text);
    const isSame = intervals.every((hours) => written.includes(hours));
    const isSaid = mentions(said, text) || (written.length > 0 && isSame);
    return { text, isSaid, differs: !isSaid && written.length > 0 };
  }
  const isSimple = !repeat.frequencyMax && !repeat.periodMax && !repeat.dayOfWeek;
  const period = isSimple && hoursIn(repeat.period ?? 1, word(repeat.periodUnit));
  if (!period) return { text: counted, isSaid: mentions(said, counted), differs: false };
  const isSaid = written.includes(period / (repeat.frequency ?? 1));
  return { text: counted, isSaid, differs: !isSaid && written.length > 0 };
}

/** @param {Fhir} dosage @param {string} said @param {Words} words */
function asNeeded(dosage, said, words) {
  const reason = choice(dosage, "asNeeded");
  if (!reason) return "";
  const name = withoutSemanticTags(nameOf(reason));
  if (saysAsNeeded(said) && (!name || mentions(said, name))) return "";
  return words.dosage(name ? { asNeededCodeableConcept: { text: name } } : { asNeededBoolean: true });
}

/** How long a dose and the course take. @param {Fhir} dosage @param {string} instruction @param {Words} words @param {boolean} isStep */
function scheduleOf({ timing }, instruction, words, isStep) {
  const repeat = timing?.repeat;
  const times = texts(repeat, "timeOfDay").map((time) => time.slice(0, 5));
  const events = texts(timing, "event").map(writtenDay);
  const length = words.value(repeat?.boundsDuration ?? repeat?.boundsRange);
  const start = word(repeat?.boundsPeriod?.start);
  const end = word(repeat?.boundsPeriod?.end);
  const count = listed([words.value(repeat?.count), words.value(repeat?.countMax)], "–");
  return [
    !instruction && times.length > 0 && t("at {times}", { times: times.join(", ") }),
    !instruction && events.join(", "),
    words.value({ repeat: only(repeat, ["duration", "durationMax", "durationUnit"]) }),
    length && lasting(repeat.boundsDuration, length),
    start && (isStep || Date.parse(start) > Date.now()) && t("from {day}", { day: writtenDay(start) }),
    end && t("until {day}", { day: writtenDay(end) }),
    count && t("doses in total: {count}", { count }),
  ];
}

/** @param {Fhir} duration @param {string} text */
function lasting(duration, text) {
  const days = Number(hoursIn(duration?.value, word(duration?.code) || word(duration?.unit))) / 24;
  return Number.isInteger(days) && days > 1 ? t("for {days} days", { days }) : t("for {time}", { time: text });
}

/** @param {Fhir} dosage @param {string} said @param {Words} words */
function routeOf({ route }, said, words) {
  const name = withoutSemanticTags(nameOf(route) || words.value(route));
  if (ORAL.test(name) || texts(route, "coding.code").includes(ORAL_CODE))
    return /\b(oral(ly)?|po|by mouth)\b/i.test(said) ? "" : t("by mouth");
  const stem = name.replace(/ (route|use)$/i, "");
  if (isOnlyCode(name) || mentions(said, `${stem}ly`) || mentions(said, stem)) return "";
  const [, inInstruction, plain = name] = ROUTES.find(([names]) => names.test(stem)) ?? [];
  return inInstruction?.test(said) ? "" : plain;
}

/** @param {Fhir} value @param {string[]} fields @returns {Fhir} */
const only = (value, fields) =>
  Object.fromEntries(fields.filter((field) => value?.[field] !== undefined).map((field) => [field, value[field]]));

/** @param {(string | false)[]} parts @param {string} between */
const listed = (parts, between) => [...new Set(parts.filter(Boolean))].join(between);

/** What follows a whole sentence needs no separator. @param {string[]} parts */
function line(parts) {
  let text = "";
  for (const part of new Set(parts.filter(Boolean))) {
    if (text.endsWith(".")) text += ` ${capitalised(part)}`;
    else text += text ? ` · ${part}` : part;
  }
  return text;
}
