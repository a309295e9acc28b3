// The results of one test over time and over all hospitals: which are the latest, and what the trend is.

import { isGeneral, token } from "./concept.js";
import { isCleared, organismOf } from "./cultures.js";
import { compareDecimals } from "./decimal.js";
import { FAILURES, FUTURE_MAX_S, INTERIM, LOINC, NEUTRAL_WORDS, NO_GROWTH, QUALIFIERS, UNSETTLED } from "./tables.js";
import { converted, scaleOf } from "./units.js";
import { distinct, ensure, groupBy, hasPhrase, inKeyOrder, joined, sortedBy, sortedJson, words } from "./values.js";
import { isBefore } from "./when.js";
import { PLAIN } from "./wording.js";

/** @import { Fact } from "./facts.js" */
/** @import { Code, Component, Series } from "./types.js" */
/** @typedef {{ newest: Fact, latest: Fact[], earlier: Fact[], trend: Series["trend"] }} History */
/** The words of a set of LOINC codes, and the codes that each other system puts beside them. @typedef {{ words: Set<string>, beside: Map<string, Set<string>>, hasSeveralNames?: boolean }} Usage */

/** @param {Code} code */
const isStandard = (code) => code.system === LOINC && !isGeneral(code);
/** @param {Fact} fact */
const loincOf = (fact) =>
  distinct(fact.codes.filter(isStandard).map((it) => `${it.code}\0`))
    .sort()
    .join("");
/** @param {string[]} all */
const quoted = (all) => all.map((it) => JSON.stringify(it)).join(", ");

/** Each other system with its codes. @param {Fact} fact */
function otherCodes(fact) {
  const once = new Map(
    fact.codes.filter((it) => it.system !== LOINC && !isGeneral(it)).map((it) => [JSON.stringify(it), it]),
  );
  const bySystem = groupBy(
    sortedBy(once.values(), (it) => [it.system, it.code]),
    (it) => it.system ?? "",
  );
  return Array.from(bySystem, ([system, codes]) => [system, quoted(codes.map((it) => it.code))]);
}

/** @param {Fact[]} facts the newest first */
export function seriesOf(facts) {
  const alike = [
    ...groupBy(facts, (it) => JSON.stringify([it.type, it.items[0].isByPractitioner, it.name, it.codes])).values(),
  ];
  /** @type {Map<string, Usage>} */
  const usages = new Map();
  for (const [fact] of alike.filter(([it]) => loincOf(it))) {
    const usage = ensure(usages, loincOf(fact), () => ({
      words: new Set(NEUTRAL_WORDS.split(" ")),
      beside: new Map(),
    }));
    for (const word of fact.codes.filter(isStandard).flatMap((it) => words(it.display ?? ""))) usage.words.add(word);
    for (const [system, codes] of otherCodes(fact)) ensure(usage.beside, system, () => new Set()).add(codes);
  }
  noteNames(alike, usages);
  /** @type {Map<Fact, string>} */
  const tests = new Map();
  for (const same of alike) {
    const test = testKey(same[0], usages.get(loincOf(same[0])));
    for (const fact of same) tests.set(fact, test);
  }
  const all = inKeyOrder(groupBy(facts, (it) => tests.get(it) + contextKey(it))).map(historyOf);
  // A susceptibility follows its organism.
  const name = (/** @type {History} */ it) => joined([it.latest[0]?.finding, it.newest.name], " ").toLowerCase();
  return sortedBy(all, (it) => [!it.latest.some((fact) => fact.isCritical), name(it)]);
}

/** The words of a name that the code's own names lack. @param {Fact} fact @param {Usage} [usage] */
const addedWords = (fact, usage) => distinct(words(fact.name).filter((it) => !usage?.words.has(it))).sort();

/** A hospital that has several names for one code may mean several tests. @param {Fact[][]} alike @param {Map<string, Usage>} usages */
function noteNames(alike, usages) {
  /** @type {Map<string, string>} */
  const names = new Map();
  for (const same of alike) {
    const [code, usage] = [loincOf(same[0]), usages.get(loincOf(same[0]))];
    const added = `${addedWords(same[0], usage)}`;
    for (const author of new Set(same.flatMap((it) => it.plain.sources).map((it) => PLAIN.author(it))))
      if (usage && ensure(names, `${code}${same[0].type} ${author}`, () => added) !== added)
        usage.hasSeveralNames = true;
  }
}

/**
 * With `contextKey`, equal for two results only if they are certainly of one test. A patient's own results are a series of their own.
 * The punctuation is that of the Rust model, because the key orders series that have one name.
 * @param {Fact} fact @param {Usage} [usage]
 */
function testKey(fact, usage) {
  // A code system that has two codes for one LOINC code knows two tests.
  const separating = otherCodes(fact).filter(([system]) => usage?.beside.get(system)?.size !== 1);
  const codes = separating.map(([system, list]) => `(${quoted([system])}, [${list}])`).join(", ");
  // Otherwise the code outranks the name, as with "Creatinine" and "CREAT".
  const isQualifier = (/** @type {string} */ it) => /^\d/.test(it) || QUALIFIERS.split(" ").includes(it);
  const name = addedWords(fact, usage).filter((it) => !usage || usage.hasSeveralNames || isQualifier(it));
  return `${loincOf(fact)}("${fact.type}", ${fact.items[0].isByPractitioner}, [${codes}], {${quoted(name)}}, `;
}

/** @param {Fact} fact */
function contextKey(fact) {
  const valued = fact.plain.components?.filter((it) => it.value);
  const parts = valued?.map(componentKey);
  const context = `${fact.detail("site")}\0${fact.detail("specimen")}\0${fact.detail("focus")}`.toLowerCase();
  return `{${parts ? quoted(distinct(parts).sort()) : ""}})\0${fact.isUnnamed ? sortedJson(fact.resource) : ""}\0${context}\0${fact.finding.toLowerCase()}\0${fact.isIsolated ? fact.bestDate : ""}`;
}

/** @param {Component} part */
const componentKey = (part) => part.codes?.filter(isStandard).map(token)[0] ?? part.name.toLowerCase();

/** Converts each quantity to the newest unit of its dimension. The value's text stays as the source wrote it. @param {Fact[]} facts */
function inOneUnit(facts) {
  /** @type {Map<string, string>} */
  const newest = new Map();
  for (const { plain } of facts)
    for (const part of [plain, ...(plain.components ?? [])]) {
      if (!part.quantity) continue;
      const { unit = "" } = part.quantity;
      const key = `${part === plain ? "" : componentKey(part)}\0${scaleOf(unit).dimension}`;
      part.quantity =
        converted(
          part.quantity,
          ensure(newest, key, () => unit),
        ) ?? part.quantity;
    }
}

/** Those that pass the test, or all if none does. @param {Fact[]} facts @param {(fact: Fact) => unknown} test */
const preferring = (facts, test) => (facts.some(test) ? facts.filter(test) : facts);

/** @param {Fact[]} facts @returns {History} */
function historyOf(facts) {
  inOneUnit(facts);
  const valid = new Set(facts.filter(isValid));
  // A text does not displace a number, and a result that only says when it was issued may be of an older specimen.
  const candidates = preferring(
    preferring([...valid], (it) => it.plain.quantity),
    (it) => it.plain.date,
  );
  const last = candidates.find(isSettled) ?? candidates[0] ?? facts[0];
  // Reports with one code can be about different organs, so each conclusion stays. So does each organism.
  const conclusions = new Set([""]);
  const negative = candidates.find((fact) => isSettled(fact) && !organismOf(fact))?.when;
  const standing = (/** @type {Fact} */ fact) => {
    const organism = organismOf(fact);
    if (!organism) return conclusionOf(fact);
    return valid.has(fact) && !isCleared(fact, negative) ? organism : "";
  };
  const isAllReplaced = facts.every((it) => it.isReplaced);
  const byAge = groupBy(facts, (fact) => {
    if (fact.isReplaced) return isAllReplaced;
    const known = conclusions.size;
    return conclusions.add(standing(fact)).size > known || !isBefore(fact.when, last.when);
  });
  const [latest, earlier] = [byAge.get(true) ?? [], byAge.get(false) ?? []];
  return { newest: facts[0], latest, earlier, trend: trendOf([...latest, ...earlier].filter((it) => valid.has(it))) };
}

/** @param {Fact} fact */
const conclusionOf = (fact) =>
  fact.type === "DiagnosticReport" && fact.status !== "cancelled"
    ? (fact.plain.value ?? "") + fact.detail("conclusion code")
    : "";

/** Whether the value only says that the test gave no answer. A single dash can mean "negative". @param {Fact} fact */
export const saysFailure = ({ type, plain: { quantity, value } }) =>
  type === "Observation" && !quantity && !!value && (/^--+$/.test(value) || hasPhrase(value, FAILURES));

/** @param {Fact} fact */
export function hasValue(fact) {
  const { value, components, attachments } = fact.plain;
  const found =
    value || components?.some((it) => it.value) || fact.detail("includes") || attachments?.some((it) => !it.absent);
  return !!found && fact.resource.dataAbsentReason === undefined;
}

/** Whether the laboratory has finished with it. @param {Fact} fact */
export const isSettled = ({ status, plain: { value = "" } }) =>
  !UNSETTLED.includes(status) && !(hasPhrase(value, NO_GROWTH) && hasPhrase(value, INTERIM));

/** Whether a result can take the place of an older one. @param {Fact} fact */
export function isValid(fact) {
  if (fact.isReplaced || fact.mayBeCorrected) return false;
  const isDated = fact.items.some((it) => fact.when && fact.when[0] <= it.sheet.stored + FUTURE_MAX_S);
  return isDated && hasValue(fact) && !saysFailure(fact) && fact.status !== "cancelled" && fact.status !== "registered";
}

/** @param {Fact[]} valid @returns {Series["trend"]} */
function trendOf([last, before, third]) {
  const [now, old] = [last?.plain.quantity, before?.plain.quantity];
  if (!now || !old || now.unit !== old.unit || now.comparator || old.comparator) return undefined;
  const isOrdered =
    (!before.plain.date || last.plain.date) &&
    isBefore(before.when, last.when) &&
    (!third || isBefore(third.when, before.when));
  if (!isOrdered) return undefined;
  const order = compareDecimals(now.value, old.value);
  return order > 0 ? "rising" : order < 0 ? "falling" : "unchanged";
}
