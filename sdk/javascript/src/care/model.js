// The chart by topic, as `$chart` gives it.

import { disagreements, drugComparisons, resultComparisons, retractions, stopAlerts } from "./conflicts.js";
import { criticalResults } from "./critical.js";
import { sourceOf } from "./entry.js";
import { missingOf, unresolved } from "./gaps.js";
import { reviewOrders } from "./open-orders.js";
import { demographicsOf, personAlerts, personComparisons } from "./person.js";
import { seriesOf } from "./series.js";
import { ENTERED_IN_ERROR } from "./tables.js";
import { compact, distinct, groupBy, inKeyOrder, sortedBy } from "./values.js";
import { PLAIN } from "./wording.js";
import { Writer } from "./writer.js";

/** @import { Pair } from "./comparison.js" */
/** @import { Fact } from "./facts.js" */
/** @import { Topic } from "./topic.js" */
/** @import { Item } from "./item.js" */
/** @import { History } from "./series.js" */
/** @import { Store } from "./store.js" */
/** @import { Alert, Chart, Comparison } from "./types.js" */
/** @import { Wording } from "./wording.js" */
/** @typedef {{ store: Store, facts: Fact[], wording: Wording }} Model */
/** An alert that can be worded in any language. @typedef {Pick<Alert, "kind" | "severity"> & { text: (wording: Wording) => string, items: Item[] }} Finding */

const KINDS = ["death", "identity", "allergy", "prohibition", "criticalResult", "conflict"];

/** @param {Model} model @returns {Chart} */
export function chartOf({ store, facts: all, wording }) {
  const facts = all.filter((it) => it.status !== ENTERED_IN_ERROR);
  const inError = all.filter((it) => it.status === ENTERED_IN_ERROR);
  const byTopic = groupBy(facts, (it) => it.topic);
  const of = (/** @type {Topic} */ topic) => byTopic.get(topic) ?? [];
  const [results, vitalSigns] = [seriesOf(of("Result")), seriesOf(of("VitalSign"))];
  const orders = reviewOrders(facts);
  const findings = [
    ...orders.alerts,
    ...personAlerts(store.registrations),
    ...stopAlerts(of("Medication")),
    ...criticalResults([...results, ...vitalSigns]),
  ];
  const pairs = [
    ...orders.pairs,
    ...personComparisons(store.registrations),
    ...retractions(facts, inError),
    ...[of("Allergy"), of("Problem")].flatMap(disagreements),
    ...drugComparisons(of("Medication"), store.now),
    ...[...results, ...vitalSigns].flatMap(resultComparisons),
  ];
  const entries = (/** @type {Fact[]} */ some) => some.map((it) => wording.entry(it));
  const series = (/** @type {History} */ { newest, latest, earlier, trend }) =>
    compact({ name: wording.entry(newest).name, latest: entries(latest), earlier: entries(earlier), trend });
  return {
    patient: patientOf(store),
    alerts: alertsOf(findings, wording),
    ...compact({ comparisons: comparisonsOf(pairs, findings, wording) }),
    missing: missingOf([...store.gaps, ...unresolved(facts)], wording),
    sources: store.origins.map(({ record: _record, ...it }) => ({ ...it, text: it.text(wording) })),
    allergies: entries(of("Allergy")),
    problems: entries(of("Problem")),
    medications: entries(of("Medication")),
    results: results.map(series),
    vitalSigns: vitalSigns.map(series),
    immunizations: entries(of("Immunization")),
    procedures: entries(of("Procedure")),
    devices: entries(of("Device")),
    directives: entries(of("Directive")),
    flags: entries(of("Flag")),
    encounters: entries(of("Encounter")),
    notes: entries(of("Note")),
    other: entries([...of("Other"), ...of("OtherPerson")]),
    enteredInError: entries(inError),
  };
}

/** @param {Store} store */
const patientOf = (store) => ({
  ...demographicsOf(store.patient),
  registrations: store.registrations.map((it) => ({
    ...demographicsOf(it.value),
    source: sourceOf(new Writer(store, it.value, PLAIN), it, it.value),
  })),
});

/** @param {Finding[]} findings @param {Wording} wording @returns {Alert[]} */
function alertsOf(findings, wording) {
  const sorted = sortedBy(findings, (it) => [KINDS.indexOf(it.kind), it.text(PLAIN)]);
  return sorted.map(({ kind, severity, text, items }) => ({
    kind,
    severity,
    text: text(wording),
    resources: distinct(items.map((it) => it.name)),
  }));
}

/** Each once, and none that has only entries of alerts. @param {Pair[]} pairs @param {Finding[]} findings @param {Wording} wording @returns {Comparison[]} */
function comparisonsOf(pairs, findings, wording) {
  const alerted = new Set(findings.flatMap((it) => it.items));
  const wanted = pairs.filter((pair) => pair.items.some((it) => !alerted.has(it)));
  const once = inKeyOrder(new Map(wanted.map((it) => [it.rows(PLAIN).join("\n"), it])));
  return once.map(({ rows, items }) => ({ rows: rows(wording), resources: distinct(items.map((it) => it.name)) }));
}
