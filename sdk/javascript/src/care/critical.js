// Critical results that no newer, better value of the same test has followed.

import { isCleared, organismOf } from "./cultures.js";
import { compareDecimals } from "./decimal.js";
import { isInside, valuesText } from "./measurement.js";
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
  const results = all.flatMap(({ latest, earlier }, place) =>
    [...latest, ...earlier].map((fact, at) => ({ fact, place, isLatest: at < latest.length })),
  );
  const byTest = groupBy(results, (result) => testOf(result, organismOf(result.fact)));
  const newest = new Map(
    Array.from(byTest, ([test, same]) => {
      const answers = same.filter(({ fact, isLatest }) => isLatest && canEndAlert(fact));
      return [test, latestOf(answers.map(({ fact }) => fact.when))];
    }),
  );
  return [...byTest].flatMap(([test, same]) => {
    const [facts, latest] = [same, same.filter((it) => it.isLatest)].map((some) => some.map((it) => it.fact));
    const lastCritical = facts
      .filter((it) => it.plain.critical)
      .sort((a, b) => compare(b.when, a.when))
      .at(0);
    // Laboratories differ in what they call critical.
    const isCritical = (/** @type {Fact} */ it) => it.isCritical || isNoBetter(it, lastCritical);
    const negative = newest.get(testOf(same[0], ""));
    const isFollowed = (/** @type {Fact} */ fact) => isBefore(fact.when, newest.get(test)) || isCleared(fact, negative);
    const alerts = latest.filter((it) => isCritical(it) && it.status !== "cancelled" && !isFollowed(it)).map(alertOf);
    return lastCritical && isUnanswered(lastCritical, facts) ? [...alerts, unansweredAlert(lastCritical)] : alerts;
  });
}

/** Whether a critical value has later ones, and none of them can be compared with it or is known to be normal. @param {Fact} critical @param {Fact[]} same */
function isUnanswered(critical, same) {
  const { quantity: old, flag = "" } = critical.plain;
  if (!old) return false;
  /** @param {Fact} fact @param {"low" | "high"} side @param {string} other */
  const isBack = (fact, side, other) => flag.includes(other) || fact.items.some((it) => isInside(it.value, side));
  const isAnswer = (/** @type {Fact} */ it) =>
    (it.plain.quantity && converted(old, it.plain.quantity.unit)) ||
    it.plain.flag?.toLowerCase() === "normal" ||
    (isBack(it, "high", "low") && isBack(it, "low", "high"));
  const later = same.filter((it) => canEndAlert(it) && isBefore(critical.when, it.when));
  return isValid(critical) && later.length > 0 && !later.some(isAnswer);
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

/** Hospitals name one test differently, so its LOINC code counts across series. A text does not follow a number. @param {{ fact: Fact, place: number }} result @param {string} organism */
function testOf({ fact, place }, organism) {
  const standard = !fact.plain.components && fact.tokens.filter((it) => it.startsWith(LOINC)).sort()[0];
  const context = ["site", "focus"].map((it) => fact.detail(it).toLowerCase());
  return JSON.stringify([
    standard || place,
    context,
    fact.finding,
    fact.items[0].isByPractitioner,
    !fact.plain.quantity,
    organism,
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

/** @param {Fact} fact @returns {Finding} */
function unansweredAlert(fact) {
  const alert = alertOf(fact);
  return { ...alert, text: (w) => w.say("{0}. A later value is in a unit that cannot be compared.", alert.text(w)) };
}
