// Critical results that no newer value of the same test has followed.

import { valuesText } from "./measurement.js";
import { isValid } from "./series.js";
import { LOINC } from "./tables.js";
import { groupBy, joined } from "./values.js";
import { day, isBefore, latestOf } from "./when.js";

/** @import { Fact } from "./facts.js" */
/** @import { Finding } from "./model.js" */
/** @import { History } from "./series.js" */
/** @import { Wording } from "./wording.js" */

/** @param {History[]} all */
export function criticalResults(all) {
  const latest = all.flatMap((series, place) => series.latest.map((fact) => ({ fact, place })));
  return [...groupBy(latest, testOf).values()].flatMap((same) => {
    const facts = same.map((it) => it.fact);
    const last = latestOf(facts.filter((it) => it.plain.date && isValid(it)).map((it) => it.when));
    return facts.filter((it) => it.isCritical && it.status !== "cancelled" && !isBefore(it.when, last)).map(alertOf);
  });
}

/** Hospitals name one test differently, so its LOINC code counts across series. A text does not follow a number. @param {{ fact: Fact, place: number }} result */
function testOf({ fact, place }) {
  const standard = !fact.plain.components && fact.tokens.filter((it) => it.startsWith(LOINC)).sort()[0];
  const context = ["site", "focus"].map((it) => fact.detail(it).toLowerCase());
  return JSON.stringify([
    standard || place,
    context,
    fact.finding,
    fact.items[0].isByPractitioner,
    !fact.plain.quantity,
  ]);
}

/** @param {Fact} fact @returns {Finding} */
function alertOf(fact) {
  const text = (/** @type {Wording} */ w) => {
    const [entry, date] = [w.entry(fact), fact.bestDate && w.say("on {0}", w.date(day(fact.bestDate)))];
    return w.say("{0}: {1} {2}", entry.name, valuesText(entry, w), joined([date, fact.whence(w)], " "));
  };
  return { kind: "criticalResult", severity: "high", text, items: fact.items };
}
