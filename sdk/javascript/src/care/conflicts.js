// Where entries contradict each other. All of them stay in the chart, and an alert names them.

import { specificTokens } from "./concept.js";
import { courseEnd, courseStart } from "./course.js";
import { covers, deniedScope } from "./denials.js";
import { substanceKey } from "./drugs.js";
import { connected } from "./groups.js";
import { dosesDiffer } from "./regimen.js";
import { hasValue } from "./series.js";
import { ALLERGY_KINDS, FORBIDDEN, QUOTED_MAX, RXNORM, SNOMED } from "./tables.js";
import { confirmed, endedBefore, ends, timelinesOf } from "./timeline.js";
import { asciiLower, distinct, groupBy, items, joined, sortedBy, target, texts, word, words } from "./values.js";
import { day, instantOf, isBefore, latestOf, whenOf } from "./when.js";
import { PLAIN } from "./wording.js";

/** @import { Fact } from "./facts.js" */
/** @import { Finding } from "./model.js" */
/** @import { History } from "./series.js" */
/** @import { Wording } from "./wording.js" */

/** @param {Fact[]} facts @param {(fact: Fact) => string | undefined} aspect */
const differ = (facts, aspect) => facts.length > 1 && distinct(facts.map(aspect).filter(Boolean)).length > 1;
/** @param {Fact[]} facts */
const systemsOf = (facts) => new Set(facts.flatMap((it) => it.items).map((it) => it.system));
/** @param {Fact[]} facts */
const firstAndRest = ([first, ...rest]) => [[first], rest];

/** Among the allergies or the problems. @param {Fact[]} facts */
export function disagreements(facts) {
  const named = facts.filter((it) => !it.isUnnamed);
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
  const ended = said.filter((it) => !it.mayApply && !isBefore(whenOf(word(it.resource.abatementDateTime)), start));
  const newest = latestOf(open.map(confirmed));
  const opposed = fromOtherSystems(
    open,
    ended,
    (it) => it.plain.phase === "refuted" || isBefore(newest, confirmed(it)),
  );
  const risksDiffer = differ(open, (it) => it.detail("criticality").replaceAll("unable-to-assess", ""));
  const sides = opposed.length ? [open, opposed] : firstAndRest(open);
  return risksDiffer || opposed.length ? [conflict("moderate", sides, stance)] : [];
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

/** A drug that one entry lists and another has stopped, or that open entries give in different doses. @param {Fact[]} facts @param {number} now */
export function drugConflicts(facts, now) {
  const timelines = timelinesOf(facts).map((said) => said.filter((it) => !it.isReplaced));
  return [...timelines.flatMap((it) => drugConflict(it, now)), ...contradictedDenials(facts)];
}

/** @param {Fact[]} said about one drug @param {number} now */
function drugConflict(said, now) {
  const open = said.filter((it) => it.mayApply);
  const newest = sortedBy(open, confirmed).at(-1);
  if (!newest) return [];
  const isStop = (/** @type {Fact} */ it) => ends(it, newest);
  const ended = said.filter((it) => !it.mayApply && (isStop(it) || !endedBefore(it, newest)));
  const opposed = fromOtherSystems(open, ended, isStop);
  // Courses that follow each other may well have different doses, and so may a draft.
  const isIdle = (/** @type {Fact} */ it) => it.status === "draft" || it.resource.intent === "proposal";
  const running = open.filter((it) => !isIdle(it) && (courseEnd(it) ?? now) >= now && (courseStart(it) ?? now) <= now);
  const restriction = (/** @type {Fact} */ fact) =>
    [FORBIDDEN, "on hold"].find((it) => fact.status.startsWith(it)) ?? "none";
  const areUnequal = dosesDiffer(running) || differ(running, restriction);
  if (!opposed.length) return areUnequal ? [conflict("high", firstAndRest(running), stance)] : [];
  return [conflict(areUnequal || opposed.some(isStop) ? "high" : "moderate", [open, opposed], stance)];
}

/** @param {Fact[]} facts */
function contradictedDenials(facts) {
  const byScope = groupBy(
    facts.filter((it) => it.mayApply),
    deniedScope,
  );
  return [...byScope].flatMap(([scope, denials]) => {
    const against = byScope.get(undefined)?.filter((it) => scope && covers(scope, it)) ?? [];
    return against.length
      ? [conflict(denials[0].topic === "Allergy" ? "high" : "moderate", [denials, against], stance)]
      : [];
  });
}

/** Two sources with different values for one moment. @param {History} series @returns {Finding[]} */
export function resultAlerts({ latest }) {
  const byMoment = groupBy(
    latest.filter((it) => it.when && hasValue(it)),
    (it) => `${it.when}`,
  );
  // One laboratory may well report two findings for one moment.
  const differing = [...byMoment.values()]
    .reverse()
    .filter((said) => systemsOf(said).size > 1 && distinct(said.map(amounts)).length > 1);
  return differing.map((said) => conflict("moderate", firstAndRest(said), values));
}

/** The values in the units of their series. @param {Fact} fact */
const amounts = ({ plain }) =>
  JSON.stringify([...(plain.components ?? []), plain].map((it) => it.quantity ?? it.value?.toLowerCase()));

/** Facts that still stand, although their report or a copy of them is marked as entered in error. @param {Fact[]} facts @param {Fact[]} inError */
export function retractions(facts, inError) {
  const retracted = new Map(inError.flatMap((fact) => [...copyKeys(fact), ...resultsOf(fact)].map((it) => [it, fact])));
  if (!retracted.size) return [];
  // A report that was issued again vouches for its results.
  for (const name of facts.flatMap(resultsOf)) retracted.delete(name);
  return facts.flatMap((fact) => {
    const other = [...fact.items.map((it) => it.name), ...copyKeys(fact)].map((it) => retracted.get(it)).find(Boolean);
    return other
      ? [conflict("moderate", [[fact], [other]], (it, w) => joined([values(it, w), stance(it, w)], ", "))]
      : [];
  });
}

/** @param {Fact} fact */
const resultsOf = ({ resource }) =>
  [...texts(resource, "result.reference"), ...texts(resource, "hasMember.reference")].flatMap((it) => target(it) ?? []);

/** Copies share an identifier and their content. A correction shares only the identifier. @param {Fact} fact */
const copyKeys = (fact) =>
  fact.items
    .flatMap((it) => items(it.value.identifier))
    .filter((it) => typeof it?.system === "string" && typeof it.value === "string")
    .map((it) => JSON.stringify([it.system, it.value, fact.type, fact.name, values(fact, PLAIN), fact.plain.dose]));

/** @param {Fact} fact @param {Wording} w */
function stance(fact, w) {
  const [{ status, dose = [] }, risk] = [w.entry(fact), fact.detail("criticality", w)];
  return joined(
    [
      status ?? w.say("listed"),
      risk && w.say("criticality {0}", risk),
      ...(fact.mayApply ? dose : [fact.detail("status reason", w)]),
    ],
    ", ",
  );
}

/** @param {Fact} fact @param {Wording} w */
function values(fact, w) {
  const { value, components = [] } = w.entry(fact);
  return joined([value, ...components.map((it) => it.value)], " / ");
}

/** FHIR does not say when an order was stopped, so this is the entry's own date. @param {Fact} fact @param {Wording} w */
function dateIfEnded(fact, w) {
  if (fact.topic !== "Medication" || fact.mayApply || !fact.bestDate) return "";
  const [date, end] = [w.date(day(fact.bestDate)), courseEnd(fact)];
  return end === undefined
    ? w.say("(entry dated {0})", date)
    : w.say("(entry dated {0}, end date {1})", date, w.date(day(instantOf(end))));
}

/**
 * `Gout: active at A, but resolved at B and refuted at C`.
 * @param {Finding["severity"]} severity @param {Fact[][]} sides the two that disagree @param {typeof stance} describe
 * @returns {Finding}
 */
function conflict(severity, sides, describe) {
  const shown = sides.map((it) => it.slice(0, QUOTED_MAX));
  const [all, quoted] = [sides.flat(), shown.flat()];
  const text = (/** @type {Wording} */ w) => {
    const quote = (/** @type {Fact} */ fact) => {
      const last = quoted[quoted.indexOf(fact) - 1];
      const label = last && asciiLower(fact.name) === asciiLower(last.name) ? "" : `${w.entry(fact).name}:`;
      return joined([label, describe(fact, w), fact.whence(w), dateIfEnded(fact, w)], " ");
    };
    const listed = shown.map((it) => it.map(quote).join(w.say(" and "))).join(w.say(", but "));
    const more = all.length - quoted.length;
    return more ? w.say("{0}. Other entries that differ: {1}", listed, more) : listed;
  };
  return { kind: "conflict", severity, text, items: all.flatMap((it) => it.items) };
}
