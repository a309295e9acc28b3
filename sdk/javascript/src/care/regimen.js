// Whether entries of one drug give different doses. One dose can be written in many ways, as text or in codes.

import { codesOf, conceptName } from "./concept.js";
import { inHours } from "./course.js";
import { decimal, times } from "./decimal.js";
import { dosagesOf } from "./dosage.js";
import { milligrams, numbersIn, rateOf, readSig, strengthsIn } from "./sig.js";
import { ORAL, SNOMED, SNOMED_ORAL } from "./tables.js";
import { at, choice, distinct, hasPhrase, items, joined, string, texts, word } from "./values.js";

/** @import { Fact } from "./facts.js" */
/** @import { Fhir } from "./types.js" */
/** One step of a dosage. A part that the source does not give is empty. @typedef {ReturnType<typeof stepOf>} Step */

/** @param {(string | undefined)[]} values */
const areSeveral = (values) => distinct(values.filter(Boolean)).length > 1;

/** @param {Fact} fact */
const isLoading = (fact) =>
  hasPhrase(fact.detail("course of therapy type"), "loading") ||
  fact.plain.dose?.every((it) => hasPhrase(it, "loading") && !hasPhrase(it, "maintenance,then"));

/** Entries differ only in a part that both give. Dosages that cannot be read differ unless they have the same words. @param {Fact[]} open */
export function dosesDiffer(open) {
  if (open.length < 2) return false;
  const all = open
    .filter((it) => !isLoading(it))
    .map((fact) => ({ fact, steps: fact.plain.dose ? dosagesOf(fact.resource).map((it) => stepOf(fact, it)) : [] }));
  const dosed = all.filter((it) => it.steps.length);
  const differs = (/** @type {keyof Step} */ part) =>
    areSeveral(dosed.map(({ steps }) => (steps.every((it) => it[part]) ? steps.map((it) => it[part]).join(";") : "")));
  const areWeighed = all.every(({ steps }) => steps.length && steps.every((it) => it.milligrams));
  if (!areWeighed && areSeveral(all.map(({ fact }) => strengthsOf(fact).join(" ")))) return true;
  if (dosed.some(({ steps }) => steps.some((it) => !it.amount && !it.rate)))
    return areSeveral(dosed.map(({ fact }) => fact.plain.dose?.join(" ").toLowerCase()));
  const parts = /** @type {const} */ (["milligrams", "rate", "asNeeded", "route", "rest"]);
  return parts.some(differs) || (!areWeighed && differs("amount"));
}

/** The strengths in a drug's name, or else those of its ingredients. The size of the pack is none. @param {Fact} fact */
function strengthsOf(fact) {
  const named = strengthsIn(fact.name);
  return named.length ? named : strengthsIn(fact.detail("ingredient"));
}

/** @param {Fact} fact @param {Fhir} dosage */
function stepOf(fact, dosage) {
  const sig = readSig(`${string(dosage?.text) ?? word(dosage)} ${conceptName(dosage?.timing?.code)}`);
  const [weight, amount] = amountsOf(fact, dosage, sig);
  const repeat = dosage?.timing?.repeat;
  const rate = joined(distinct([codedRate(fact, repeat), sig.rate]).sort(), " or ");
  const isNeeded = sig.isAsNeeded || ![undefined, false].includes(choice(dosage, "asNeeded"));
  const coded = `${fact.writer.text(dosage?.doseAndRate)} ${fact.writer.text(dosage?.timing)}`;
  for (const number of numbersIn(`${fact.name} ${coded} ${weight}`)) sig.rest.delete(number);
  return {
    milligrams: weight,
    amount,
    rate,
    asNeeded: isNeeded || rate ? `${isNeeded}` : "",
    route: routeOf(dosage?.route),
    rest: `(${joined(distinct([...texts(repeat, "dayOfWeek"), ...sig.rest]).sort(), " ")})`,
  };
}

/** The weight of one dose, and its amount as it is given. @param {Fact} fact @param {Fhir} dosage @param {{ count: string, weight: string }} sig */
function amountsOf(fact, dosage, { count, weight }) {
  const [parts, doses] = [items(dosage?.doseAndRate), at(dosage, "doseAndRate.doseQuantity")];
  if (parts.length) {
    const isSimple = parts.length === 1 && doses.length === 1 && choice(parts[0], "rate") === undefined;
    if (!isSimple || doses[0]?.comparator !== undefined) return ["", fact.writer.text(parts).toLowerCase()];
    const value = decimal(doses[0]?.value) ?? "";
    weight = milligrams(value, word(doses[0]?.code)) ?? milligrams(value, word(doses[0]?.unit)) ?? "";
    count = weight ? "" : value;
  }
  if (!count) return [weight, weight && `${weight} mg`];
  const named = strengthsOf(fact);
  const each = named.length ? named.length === 1 && /^(.*) mg$/.exec(named[0])?.[1] : weight;
  return [times(each || "", count) ?? "", count];
}

/** @param {Fact} fact @param {Fhir} repeat */
function codedRate(fact, repeat) {
  const daily = Math.max(texts(repeat, "when").length, texts(repeat, "timeOfDay").length);
  const period = decimal(repeat?.period);
  const hours = period ? inHours(period, word(repeat.periodUnit)) : daily && 24;
  if (hours && repeat.frequencyMax === undefined && repeat.periodMax === undefined)
    return rateOf(Number.isInteger(repeat.frequency) ? repeat.frequency : daily, hours);
  return repeat?.period === undefined ? "" : fact.writer.text({ repeat });
}

/** @param {Fhir} concept */
function routeOf(concept) {
  const name = conceptName(concept);
  if (hasPhrase(name, ORAL)) return SNOMED_ORAL;
  return codesOf(concept).find((it) => it.system === SNOMED)?.code ?? name.toLowerCase();
}
