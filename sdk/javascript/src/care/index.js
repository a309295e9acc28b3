// The chart model of docs/concepts/chart.md: a patient's records by topic, with alerts and with what is missing.
//
//   const input = await chartInput(person, patient, [{ record, content, reading }, { record, error }], "TREAT");
//   const chart = await buildChart(input, { language: "de" });
//
// `record` is the ledger's entry, and the other fields are those of a result of `records.openMany`. `chartInput` asks the ledger
// who wrote each version: a practitioner speaks for their organisation, and anybody else is the patient or a representative.
// The functions that take a chart or a part of one need the objects that `buildChart` returned, and not copies.

import { invalid } from "../error.js";
import { deniedScope } from "./denials.js";
import { displayWording } from "./display.js";
import { doses } from "./dosage.js";
import { factsOf } from "./facts.js";
import { boundOf, isFlagged, quantityOf } from "./measurement.js";
import { chartOf } from "./model.js";
import { forbids } from "./services.js";
import { withoutIdentifiers, withSpacedNames } from "./shown.js";
import { Store } from "./store.js";
import { ORDERS } from "./tables.js";
import { converted } from "./units.js";
import { choice, items, texts } from "./values.js";
import { check } from "./warnings.js";
import { PLAIN } from "./wording.js";
import { Writer } from "./writer.js";

export { attachmentBytes } from "./attachments.js";
export { chartInput } from "./input.js";
export * from "./types.js";

/** @import { Fact } from "./facts.js" */
/** @import { Model } from "./model.js" */
/** @import { Chart, Component, Display, Entry, Fhir, Input } from "./types.js" */

/** @type {WeakMap<Chart, Model>} */
const MODELS = new WeakMap();
/** The fact of each entry and component, and the FHIR element that it shows. @type {WeakMap<Entry | Component, { fact: Fact, element: Fhir }>} */
const PARTS = new WeakMap();

/** @template {object} K @template V @param {WeakMap<K, V>} map @param {K} key */
function behind(map, key) {
  const found = map.get(key);
  if (!found) throw invalid("this object is not from buildChart", "pass the object itself, and not a copy");
  return found;
}

/**
 * The JSON of `$chart`. With `display` it has the same entries, series and alerts, worded for people.
 * @param {Input} input @param {Display} [display] @returns {Promise<Chart>}
 */
export async function buildChart(input, display) {
  const store = new Store(input);
  const wording = display ? await displayWording(display, store) : PLAIN;
  const model = { store, facts: factsOf(store), wording };
  const chart = chartOf(model);
  MODELS.set(chart, model);
  for (const fact of model.facts) {
    const entry = wording.entry(fact);
    PARTS.set(entry, { fact, element: fact.resource });
    for (const [at, it] of entry.components?.entries() ?? [])
      PARTS.set(it, { fact, element: items(fact.resource.component)[at] });
  }
  return chart;
}

/**
 * Checks a MedicationRequest or a ServiceRequest, in the chart's language. The caveats say why the check may have missed something.
 * It fails if the order does not say what is ordered.
 * @param {Chart} chart @param {Fhir} order @returns {Promise<{ warnings: string[], caveats: string[] }>}
 */
export const checkOrder = async (chart, order) => check(behind(MODELS, chart), order);

/** The FHIR resource of the entry's first source, with the chart's ids and references. Do not modify it. @param {Entry} entry @returns {Fhir} */
export const resourceOf = (entry) => behind(PARTS, entry).fact.origins[0].resource;

/** The resource to which a Reference in the entry's resource leads. Do not modify it. @param {Entry} entry @param {Fhir} reference @returns {Fhir} */
export const targetOf = (entry, reference) => behind(PARTS, entry).fact.writer.resolve(reference);

/**
 * Words single parts of the entry's resource as the chart does, for a page that shows less than the whole entry.
 * @param {Chart} chart @param {Entry} entry @returns {{ value(value: Fhir, field?: string): string, dosage(dosage: Fhir): string }}
 */
export function wordsOf(chart, entry) {
  const { store, wording } = behind(MODELS, chart);
  const writer = new Writer(store, behind(PARTS, entry).fact.writer.container, wording);
  const tidy = (/** @type {string} */ text) => withSpacedNames(withoutIdentifiers(text, wording));
  return {
    value: (value, field) => tidy(writer.text(value, field)),
    dosage: (dosage) => tidy(doses(writer, { dosage }).join("")),
  };
}

/** The chart's one Patient. Do not modify it. @param {Chart} chart @returns {Fhir} */
export const patientOf = (chart) => behind(MODELS, chart).store.patient;

/** The `sources[].resource` of the entry's visit, if the chart has that visit. @param {Entry} entry */
export function encounterOf(entry) {
  const { origins, writer } = behind(PARTS, entry).fact;
  const paths = ["encounter.reference", "context.reference", "context.encounter.reference"];
  const references = origins
    .flatMap((it) => [it.resource, it.item.value])
    .flatMap((it) => paths.flatMap((path) => texts(it, path)));
  return references.map((it) => writer.store.item(it)).find((it) => it?.type === "Encounter")?.name;
}

/** The bounds of the normal range, in the value's unit. Empty if no range applies. @param {Entry | Component} part */
export function rangeOf(part) {
  /** @type {{ low?: number, high?: number }} */
  const range = {};
  for (const side of /** @type {const} */ (["low", "high"])) {
    // A bound without a unit is in the one that the source gave the value in.
    const { element } = behind(PARTS, part);
    const { unit } = quantityOf(choice(element, "value")) ?? {};
    const value = part.quantity && boundOf(element, side, unit);
    if (value) range[side] = Number(converted({ value, unit }, part.quantity?.unit)?.value);
  }
  return range;
}

/** Whether its own value is outside its range, or has a flag other than "normal", "negative" and their like. @param {Entry | Component} part */
export const isAbnormal = (part) => !!(part.critical || part.outsideRange) || isFlagged(behind(PARTS, part).element);

/** Whether it says "no known allergy", "no information" or the like, rather than naming something. @param {Entry} entry */
export const isDenial = (entry) => !!deniedScope(behind(PARTS, entry).fact);

/** Whether it says what must not be given or done. @param {Entry} entry */
export const isProhibition = (entry) => forbids(behind(PARTS, entry).fact);

/**
 * `current` has the orders and statements that may apply today, as in the summary. That includes prohibitions and denials.
 * `past` has the others, and `supplied` has the dispenses and administrations.
 * @param {Chart} chart
 */
export function medicationGroups({ medications }) {
  /** @type {{ current: Entry[], past: Entry[], supplied: Entry[] }} */
  const groups = { current: [], past: [], supplied: [] };
  for (const entry of medications) {
    const mayApply = entry.phase === "current" || entry.phase === "unknown";
    groups[ORDERS.includes(entry.type) ? (mayApply ? "current" : "past") : "supplied"].push(entry);
  }
  return groups;
}
