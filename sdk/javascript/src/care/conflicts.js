// Where entries may contradict each other. All of them stay in the chart. Only an explicit stop of a drug raises an alert.

import { compared, comparedAmong, quoted, valuesOf } from "./comparison.js";
import { specificTokens } from "./concept.js";
import { isOfPastVisit } from "./containers.js";
import { courseStart } from "./course.js";
import { covers, deniedScope } from "./denials.js";
import { substanceKey } from "./drugs.js";
import { connected } from "./groups.js";
import { hasValue } from "./series.js";
import { ALLERGY_KINDS, RXNORM, SNOMED } from "./tables.js";
import { confirmed, endedBefore, explicitStops, isIdle, mayEnd, similarDrugs } from "./timeline.js";
import { distinct, groupBy, identifierToken, items, sortedBy, word, words } from "./values.js";
import { isBefore, latestOf, whenOf } from "./when.js";
import { PLAIN } from "./wording.js";

/** @import { Fact } from "./facts.js" */
/** @import { Finding } from "./model.js" */
/** @import { History } from "./series.js" */

/** @param {Fact[]} facts @param {(fact: Fact) => string | undefined} aspect */
const differ = (facts, aspect) => facts.length > 1 && distinct(facts.map(aspect).filter(Boolean)).length > 1;
/** @param {Fact[]} facts */
const systemsOf = (facts) => new Set(facts.flatMap((it) => it.items).map((it) => it.system));

/** Among the allergies or the problems. @param {Fact[]} facts */
export function disagreements(facts) {
  const named = facts.filter((it) => !it.isUnnamed && !it.isReplaced);
  return [...connected(named, keysOf).flatMap(disagreement), ...contradictedDenials(facts)];
}

/** Entries are about one thing if their names or their codes are equal. @param {Fact} fact */
function keysOf(fact) {
  const site = fact.detail("site").toLowerCase();
  // An allergy's local code may be as general as "food allergy".
  const [name, ...codes] =
    fact.topic === "Problem"
      ? [words(fact.name).join(" ") + site, fact.tokens.map((it) => it + site).join(" ")]
      : [substanceKey(fact.name), substanceCodes(fact, SNOMED), substanceCodes(fact, RXNORM)];
  return [name, ...codes.filter(Boolean)];
}

/** @param {Fact} allergy @param {string} system */
function substanceCodes(allergy, system) {
  const codes = allergy.codes.filter((it) => it.system === system && !ALLERGY_KINDS.split(" ").includes(it.code));
  return distinct(specificTokens(codes)).sort().join(" ");
}

/** @param {Fact[]} said about one thing */
function disagreement(said) {
  const open = said.filter((it) => it.mayApply);
  if (!open.length) return [];
  const start = sortedBy(open, (it) => it.when)[0].when;
  const ended = said.filter(
    (it) => !it.mayApply && !isOfPastVisit(it) && !isBefore(whenOf(word(it.resource.abatementDateTime)), start),
  );
  const newest = latestOf(open.map(confirmed));
  const opposed = fromOtherSystems(
    open,
    ended,
    (it) => it.plain.phase === "refuted" || isBefore(newest, confirmed(it)),
  );
  const risksDiffer = differ(open, (it) => it.detail("criticality").replaceAll("unable-to-assess", ""));
  if (opposed.length) return [compared(open, opposed)];
  return risksDiffer ? [comparedAmong(open)] : [];
}

/** A system's own entry that has ended is history beside its open one, unless it `contradicts` that anyway. @param {Fact[]} open @param {Fact[]} ended @param {(fact: Fact) => boolean} contradicts */
function fromOtherSystems(open, ended, contradicts) {
  const heard = systemsOf(open);
  return ended.filter((fact) => {
    const before = heard.size;
    for (const it of fact.items) heard.add(it.system);
    return heard.size > before || contradicts(fact);
  });
}

/** Drugs that are still listed, although their last entry has stopped them. @param {Fact[]} facts @returns {Finding[]} */
export function stopAlerts(facts) {
  const whole = explicitStops(facts).filter((it) => it.ended.length > 0 && it.isLast);
  return whole.map(({ stop, ended }) => ({
    kind: "conflict",
    severity: "high",
    text: (w) => quoted(ended, w) + w.say(", but ") + quoted([stop], w),
    items: [...ended, stop].flatMap((it) => it.items),
  }));
}

/** Entries that may be of one drug, if one has ended or if open ones read differently. @param {Fact[]} facts @param {number} now */
export function drugComparisons(facts, now) {
  const groups = similarDrugs(facts).map((said) => said.filter((it) => !it.isReplaced));
  return [...groups.flatMap((it) => drugComparison(it, now)), ...contradictedDenials(facts)];
}

/** @param {Fact[]} said @param {number} now */
function drugComparison(said, now) {
  const open = said.filter((it) => it.mayApply);
  const newest = sortedBy(open, confirmed).at(-1);
  if (!newest) return [];
  const isStop = (/** @type {Fact} */ it) => mayEnd(it, newest, open);
  const ended = said.filter((it) => !it.mayApply && (isStop(it) || !endedBefore(it, newest)));
  const opposed = fromOtherSystems(open, ended, isStop);
  if (opposed.length) return [compared(open, opposed)];
  // Courses that follow each other may well have different doses, and so may a draft.
  const running = open.filter((it) => !isIdle(it) && (courseStart(it) ?? now) <= now);
  const wording = (/** @type {Fact} */ it) => [it.name, it.status, ...(it.plain.dose ?? [])].join().toLowerCase();
  return differ(running, wording) ? [comparedAmong(running)] : [];
}

/** @param {Fact[]} facts */
function contradictedDenials(facts) {
  const byScope = groupBy(
    facts.filter((it) => it.mayApply),
    deniedScope,
  );
  return [...byScope].flatMap(([scope, denials]) => {
    const against = byScope.get(undefined)?.filter((it) => scope && covers(scope, it)) ?? [];
    return against.length ? [compared(denials, against)] : [];
  });
}

/** Two sources with different values for one moment. @param {History} series */
export function resultComparisons({ latest }) {
  const byMoment = groupBy(
    latest.filter((it) => it.when && hasValue(it)),
    (it) => `${it.when}`,
  );
  // One laboratory may well report two findings for one moment.
  const differing = [...byMoment.values()]
    .reverse()
    .filter((said) => systemsOf(said).size > 1 && distinct(said.map(amounts)).length > 1);
  return differing.map(comparedAmong);
}

/** The values in the units of their series. @param {Fact} fact */
const amounts = ({ plain }) =>
  JSON.stringify([...(plain.components ?? []), plain].map((it) => it.quantity ?? it.value?.toLowerCase()));

/** Facts that still stand, although a copy of them is marked as entered in error. @param {Fact[]} facts @param {Fact[]} inError */
export function retractions(facts, inError) {
  const retracted = new Map(inError.flatMap((fact) => copyKeys(fact).map((it) => [it, fact])));
  if (!retracted.size) return [];
  return facts.flatMap((fact) => {
    const copy = copyKeys(fact)
      .map((it) => retracted.get(it))
      .find(Boolean);
    return copy ? [compared([fact], [copy])] : [];
  });
}

/** Copies share an identifier and their content. A correction shares only the identifier. @param {Fact} fact */
const copyKeys = (fact) =>
  fact.items
    .flatMap((it) => items(it.value.identifier))
    .flatMap((it) => identifierToken(it) ?? [])
    .map((it) => JSON.stringify([it, fact.type, fact.name, valuesOf(fact, PLAIN), fact.plain.dose]));
