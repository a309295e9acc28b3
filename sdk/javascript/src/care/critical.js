// Critical results that no newer, better value of the same test has followed.

import { compareDecimals } from "./decimal.js";
import { valuesText } from "./measurement.js";
import { isSettled, isValid } from "./series.js";
import { LOINC } from "./tables.js";
import { converted } from "./units.js";
import { compare, groupBy, joined } from "./values.js";
import { day, isBefore, latestOf } from "./when.js";

/** @import { Fact } from "./facts.js" */
/** @import { Finding } from "./model.js" */
/** @import { History } from "./series.js" */
/** @import { Wording } from "./wording.js" */

/** @param {History[]} all */
export function criticalResults(all) {
  const latest = all.flatMap((series, place) => series.latest.map((fact) => ({ fact, place })));
  /** @type {Map<string, Fact>} */
  const lastCritical = new Map();
  for (const [place, series] of all.entries())
    for (const fact of [...series.latest, ...series.earlier].filter((it) => it.plain.critical)) {
      const [test, kept] = [testOf({ fact, place }), lastCritical.get(testOf({ fact, place }))];
      if (!kept || compare(kept.when, fact.when) < 0) lastCritical.set(test, fact);
    }
  return [...groupBy(latest, testOf)].flatMap(([test, same]) => {
    // Laboratories differ in what they call critical.
    const isCritical = (/** @type {Fact} */ it) => it.isCritical || isNoBetter(it, lastCritical.get(test));
    const facts = same.map((it) => it.fact);
    const last = latestOf(facts.filter(canEndAlert).map((it) => it.when));
    return facts.filter((it) => isCritical(it) && it.status !== "cancelled" && !isBefore(it.when, last)).map(alertOf);
  });
}

/** A preliminary number has been measured. A preliminary "no growth" can still turn positive. @param {Fact} fact */
const canEndAlert = (fact) =>
  isValid(fact) && !!fact.plain.date && (!!fact.plain.quantity || fact.isCritical || isSettled(fact));

/** @param {Fact} fact @param {Fact} [critical] */
function isNoBetter({ type, plain: { quantity, value } }, critical) {
  const { quantity: old, value: oldValue, flag = "" } = critical?.plain ?? {};
  if (!quantity && type === "Observation" && oldValue) return value?.toLowerCase() === oldValue.toLowerCase();
  const limit = quantity && old && converted(old, quantity.unit);
  if (!quantity || !limit) return false;
  const order = compareDecimals(quantity.value, limit.value);
  return (flag.includes("high") && order >= 0) || (flag.includes("low") && order <= 0);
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
