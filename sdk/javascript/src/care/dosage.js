// How much of a drug is taken, and when. Words are written out, because abbreviations such as QD and QID are misread.

import { conceptName } from "./concept.js";
import { decimal } from "./decimal.js";
import { EVENTS, REPEAT, TIME_UNITS } from "./tables.js";
import { choice, clean, isObject, items, joined, sortedBy, stem, texts } from "./values.js";

/** @import { Fhir } from "./types.js" */
/** @import { Wording } from "./wording.js" */
/** @import { Writer } from "./writer.js" */

const [UNITS, EVENT_NAMES] = [new Map(TIME_UNITS), new Map(EVENTS)];
const WRITTEN = ["sequence", "text", "doseAndRate", "dose", "rate", "timing", "asNeeded"];

/** @param {Fhir} resource */
export const dosagesOf = (resource) => items(resource.dosageInstruction).concat(items(resource.dosage));

/** One text for each step. @param {Writer} writer @param {Fhir} resource */
export function doses(writer, resource) {
  const all = dosagesOf(resource);
  const steps =
    all.length > 1 ? sortedBy(all, (it) => (Number.isInteger(it?.sequence) ? it.sequence : undefined)) : all;
  return steps.map((it) => (isObject(it) ? dosageText(writer, it, all.length > 1) : writer.text(it))).filter(Boolean);
}

/** The prescriber's text and the structured dose are both written, because they can disagree. @param {Writer} writer @param {Fhir} dosage @param {boolean} isStep */
function dosageText(writer, dosage, isStep) {
  const w = writer.wording;
  const amounts = [...items(dosage.doseAndRate), dosage].map((it) => amountText(writer, it));
  const why = choice(dosage, "asNeeded");
  const needed =
    why === true
      ? w.say("as needed")
      : why !== undefined && why !== false && w.say("as needed for {0}", writer.text(why));
  // A loading dose and a maintenance dose are not alternatives.
  const between = items(dosage.doseAndRate).some((it) => kindOf(it, w)) ? w.say(" and ") : w.say(" or ");
  const coded = joined([joined(amounts, between), writer.text(dosage.timing), needed], " ");
  const text = writer.text(dosage.text);
  const both = text && coded && text !== coded ? w.say("{0} (coded: {1})", text, coded) : text || coded;
  const step = isStep && dosage.sequence !== undefined && w.say("step {0}", writer.number(dosage.sequence));
  return joined([step, joined([both, writer.rest(dosage, (it) => WRITTEN.includes(stem(it)))], ", ")], ": ");
}

/** An element of `doseAndRate`, or the dose of an administration. @param {Writer} writer @param {Fhir} part */
function amountText(writer, part) {
  const w = writer.wording;
  const [dose, rate] = [writer.text(choice(part, "dose")), writer.text(choice(part, "rate"))];
  const isBare = decimal(dose.replace(w.number("."), "."));
  const amount = joined(
    [
      isBare ? w.say("dose {0} (no unit given)", dose) : dose,
      rate && (w.isDisplay ? w.say("at a rate of {0}", rate) : `at ${rate}`),
    ],
    " ",
  );
  if (amount && texts(part, "type.coding.code").includes("calculated")) return w.say("{0} (calculated)", amount);
  return amount && kindOf(part, w) ? `${amount} (${kindOf(part, w)})` : amount;
}

/** What a dose is for, such as "loading dose". Empty if the type only says how it was arrived at. @param {Fhir} part @param {Wording} w */
function kindOf(part, w) {
  const said = [...texts(part, "type.coding.code"), conceptName(part?.type)];
  return said.some((it) => /^(ordered|calculated)$/i.test(it)) ? "" : conceptName(part?.type, w);
}

/** `Timing.repeat`: `twice a day`, `every 4 to 6 hours`. @param {Writer} writer @param {Fhir} repeat */
export function repeatText(writer, repeat) {
  const w = writer.wording;
  const duration = bounded(writer, repeat, "duration");
  const lasting = duration && w.say("for {0} {1}", duration, w.term(timeUnit(repeat.durationUnit, duration)));
  const events = texts(repeat, "when").map((it) => w.term(EVENT_NAMES.get(it) ?? clean(it)));
  return writer.withRest(
    joined([frequencyText(writer, repeat), joined(events, w.say(" and ")), lasting], " "),
    repeat,
    REPEAT,
  );
}

/** @param {Writer} writer @param {Fhir} repeat */
function frequencyText(writer, repeat) {
  const w = writer.wording;
  const [count, period] = [bounded(writer, repeat, "frequency"), bounded(writer, repeat, "period")];
  const [unit, isSingle] = [timeUnit(repeat?.periodUnit, period), period === "" || period === "1"];
  const times =
    count === "1" ? isSingle && w.say("once") : count === "2" ? w.say("twice") : count && w.say("{0} times", count);
  if (!isSingle) return joined([times, w.say("every {0} {1}", period, w.term(unit))], " ");
  const days = texts(repeat, "dayOfWeek").length;
  if (unit === "day" && days > 0 && days < 7) return joined([times, w.term("on these days only")], " ");
  const article = times ? (unit === "hour" ? "an" : "a") : "every";
  return joined([times, (period || unit) && w.term(`${article} ${unit}`)], " ");
}

/** A number with its upper bound: `4 to 6`. @param {Writer} writer @param {Fhir} repeat @param {string} field */
function bounded(writer, repeat, field) {
  const [least, most] = [writer.number(repeat?.[field]), writer.number(repeat?.[`${field}Max`])];
  if (!most || most === least) return least;
  return least ? writer.wording.say("{0} to {1}", least, most) : writer.wording.say("up to {0}", most);
}

/** @param {Fhir} code @param {string} count */
const timeUnit = (code, count) =>
  UNITS.has(code) ? `${UNITS.get(code)}${count === "" || count === "1" ? "" : "s"}` : clean(code);
