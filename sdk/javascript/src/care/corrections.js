// Results that a later version under another id has replaced. They stay visible, but no longer count.

import { valuesText } from "./measurement.js";
import { hasValue } from "./series.js";
import { CORRECTED, REOPENED_ID, STAGES } from "./tables.js";
import { compare, distinct, ensure, inKeyOrder, items, joined, word } from "./values.js";
import { whenOf } from "./when.js";
import { PLAIN } from "./wording.js";

/** @import { Fact } from "./facts.js" */
/** @import { Fhir } from "./types.js" */

/** Whether it is the version that synchronisation has kept inside a result that is preliminary again. @param {Fhir} resource */
const isReopened = (resource) => resource?.id === REOPENED_ID;

/** @param {Fact[]} facts */
export function applyCorrections(facts) {
  replaceVersions(facts);
  notePossibleCorrections(facts);
}

/** The results that share a key, where there are several. @param {Fact[]} facts @param {boolean} isByTime */
function groups(facts, isByTime) {
  /** @type {Map<string, Set<Fact>>} */
  const versions = new Map();
  for (const fact of facts.filter((it) => it.topic === "Result" || it.topic === "VitalSign"))
    for (const key of keysOf(fact, isByTime)) ensure(versions, key, () => new Set()).add(fact);
  return inKeyOrder(versions).filter((it) => it.size > 1);
}

/** A correction may correct the time as well. But two samples can share an order number, so both results stay. @param {Fact[]} facts */
function notePossibleCorrections(facts) {
  const pairs = groups(facts, false)
    .map((it) => ordered([...it]))
    .filter((it) => it.length === 2);
  for (const [older, newest] of new Map(pairs.map(([one, other]) => [other, one])))
    if (CORRECTED.includes(newest.status) && !CORRECTED.includes(older.status) && !older.isReplaced) {
      older.remark((w) => w.say("may have been corrected to {0}", valuesText(w.entry(newest), w)));
      older.mayBeCorrected = true;
    }
}

/** @param {Fact[]} facts */
function replaceVersions(facts) {
  for (const same of groups(facts, true)) {
    const [newest, ...older] = ordered([...same].filter((it) => !it.isReplaced));
    for (const fact of older) {
      newest.remark((w) => w.say("replaces {0}", joined([valuesText(w.entry(fact), w), w.entry(fact).status], ", ")));
      fact.replace((w) => w.say("replaced by a later version"));
    }
  }
}

/** Equal for the versions of one result. An accession number is shared by all tests of a specimen. @param {Fact} fact @param {boolean} isByTime */
function keysOf(fact, isByTime) {
  const { resource, plain } = fact;
  const reopened = fact.origins.filter(
    (it) => items(it.item.value.contained).some(isReopened) && (isReopened(resource) || it.item.value === it.resource),
  );
  const identifiers = STAGES.includes(fact.status) ? items(resource.identifier) : [];
  const key = (/** @type {Fhir} */ { system, value }) => {
    const test = fact.tokens.toSorted()[0] ?? fact.name.toLowerCase();
    const context = [
      fact.type,
      fact.items[0].isByPractitioner,
      fact.finding,
      fact.detail("site"),
      isByTime && plain.date,
    ];
    return `(${JSON.stringify([system, value, test, context])}`;
  };
  const named = identifiers.filter((it) => typeof it?.system === "string" && typeof it.value === "string");
  return [...reopened.map((it) => it.item.name), ...named.map(key)];
}

/** The newest first. Empty if nothing says which is the newest: two final results can be two findings. @param {Fact[]} facts */
function ordered(facts) {
  const issued = (/** @type {Fact} */ it) => whenOf(word(it.resource.issued));
  const areAllIssued = facts.every(issued);
  const rank = (/** @type {Fact} */ it) => [
    !isReopened(it.resource),
    areAllIssued ? issued(it) : undefined,
    STAGES.indexOf(it.status),
  ];
  const all = facts.toSorted((one, other) => compare(rank(other), rank(one)));
  const finals = distinct(all.filter((it) => it.status === "final").map((it) => valuesText(it.plain, PLAIN)));
  return all.length > 1 && compare(rank(all[0]), rank(all[1])) && hasValue(all[0]) && finals.length < 2 ? all : [];
}
