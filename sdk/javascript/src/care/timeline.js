// The orders and statements of one drug, over time and over all hospitals.

import { courseEnd, courseStart, supplyEnd } from "./course.js";
import { isListed, substanceKey } from "./drugs.js";
import { connected } from "./groups.js";
import { provingKeys, similarKeys } from "./same-drug.js";
import { ROLES } from "./store.js";
import { PROPOSALS, STOPS, VOID } from "./tables.js";
import { compare, ensure, identifierToken, items, joined, sortedBy, string, word } from "./values.js";
import { day, instantOf, isBefore, latestOf, whenOf } from "./when.js";

/** @import { Fact, Origin } from "./facts.js" */
/** @import { Wording } from "./wording.js" */

/** @param {Fact} fact */
export const isOrder = ({ topic, type }) =>
  topic === "Medication" && type !== "MedicationDispense" && type !== "MedicationAdministration";
/** The latest time at which an entry was true, as far as it says. @param {Fact} fact */
export const confirmed = (fact) => latestOf([...fact.plain.sources.map((it) => whenOf(it.date ?? "")), fact.when]);
/** @param {Fact} stop */
const stopped = (stop) => whenOf(word(stop.resource.effectivePeriod?.end)) ?? confirmed(stop);
/** Whether it is only a draft or a suggestion, so that no course has begun. @param {Fact} fact */
export const isIdle = ({ status, resource }) => status === "draft" || PROPOSALS.includes(resource.intent);
/** @param {Fact} fact */
const isStop = ({ isReplaced, status }) => !isReplaced && STOPS.includes(status);
/** @param {Fact} fact */
const isByPractitioner = (fact) => fact.items[0].isByPractitioner;

/** Sets the phases that follow from other entries or from the time `now`, and says why in a remark. @param {Fact[]} facts @param {number} now */
export function applyTimelines(facts, now) {
  const orders = facts.filter(isOrder);
  for (const fact of orders) noteCourse(fact, now);
  replaceOrders(orders, now);
  for (const { stop, ended } of explicitStops(orders))
    for (const fact of ended) fact.remark((w) => stopRemark(stop, fact, w));
}

/** The last stop of each drug, with the open entries that it certainly ends, and whether those are all. @param {Fact[]} facts */
export function explicitStops(facts) {
  const orders = facts.filter(isOrder);
  // What a patient or a representative writes does not end a hospital's entry, nor the other way round.
  const byAuthors = [orders.filter(isByPractitioner), orders.filter((it) => !isByPractitioner(it))];
  return byAuthors
    .flatMap((some) => grouped(some, provingKeys))
    .flatMap((said) => {
      const stop = sortedBy(said.filter(isStop), stopped).at(-1);
      if (!stop) return [];
      const open = said.filter((it) => it.mayApply);
      const ended = open.filter((it) => follows(stop, it, open));
      return [{ stop, ended, isLast: ended.length === open.length }];
    });
}

/** The groups of entries that may be of one drug. @param {Fact[]} facts */
export const similarDrugs = (facts) => grouped(facts.filter(isOrder), similarKeys);

/** A link or a key joins two entries, unless only one of them is for a ward. @param {Fact[]} orders @param {(fact: Fact) => string[]} keysOf */
function grouped(orders, keysOf) {
  const byAddress = addresses(orders);
  return connected(orders, (fact) => {
    const links = [...linksOf(fact, "priorPrescription"), ...linksOf(fact, "basedOn")];
    const isSame = (/** @type {Fact} */ other) => other.isOfWard === fact.isOfWard && !isSwitch(fact, other);
    const linked = links.flatMap((it) => byAddress.get(it.address)?.fact ?? []).filter(isSame);
    return [fact, ...linked, ...keysOf(fact).map((it) => `${fact.isOfWard} ${it}`)];
  });
}

/**
 * Whether `stop` is certainly later than the `open` entry, or is the order that it is based on.
 * The link does not count if the entry is also based on one of the `others` that goes on.
 * @param {Fact} stop @param {Fact} open @param {Fact[]} others the open entries of the drug @returns {boolean}
 */
function follows(stop, open, others) {
  if (isBefore(confirmed(open), stopped(stop))) return true;
  return isBasedOn(open, stop) && !others.some((order) => isBasedOn(open, order) && !follows(stop, order, []));
}

/** @param {Fact} fact @param {Fact} order */
const isBasedOn = (fact, order) =>
  linksOf(fact, "basedOn").some(({ address }) => order.items.some((it) => it.name === address));

/** Whether `ended` may say that the drug of the `open` entry is no longer taken. @param {Fact} ended @param {Fact} open @param {Fact[]} others the open entries of the drug */
export function mayEnd(ended, open, others) {
  const isStatement = ended.type === "MedicationStatement";
  if (!isStop(ended) && !(isStatement && ended.status === "completed")) return false;
  return follows(ended, open, others) || (isStatement && !(stopped(ended) && confirmed(open)));
}

/** Whether an entry that has ended certainly did so before the `open` one was last confirmed. @param {Fact} ended @param {Fact} open */
export function endedBefore(ended, open) {
  // FHIR does not say when an order was stopped, only that it was not after its last change.
  const isDated = ended.type === "MedicationStatement" || ended.status === "completed";
  const end = isDated ? stopped(ended) : latestOf(ended.items.map((it) => whenOf(word(it.value.meta?.lastUpdated))));
  const taken = confirmed(open);
  return !!taken && ((!!end && isBefore(end, taken)) || (courseEnd(ended) ?? Infinity) < taken[0]);
}

/** `but stopped at HospitalAMSP on 2026-03-01 (Bleeding)`. It names the stopped drug if `open` calls it something else. @param {Fact} stop @param {Fact} open @param {Wording} w */
function stopRemark(stop, open, w) {
  const otherName =
    substanceKey(stop.name) === substanceKey(open.name) ? "" : w.say("under the name {0}", w.entry(stop).name);
  const dates = [word(stop.resource.effectivePeriod?.end), ...stop.plain.sources.map((it) => it.date), stop.plain.date];
  const date = dates.find((it) => it && compare(whenOf(it), stopped(stop)) === 0);
  const reason = stop.detail("status reason", w);
  const said = [w.say("but {0}", w.entry(stop).status ?? ""), stop.whence(w)];
  return joined([...said, date && w.say("on {0}", w.date(day(date))), reason && `(${reason})`, otherName], " ");
}

/** Many systems call an order completed as soon as it is sent or dispensed. @param {Fact} fact @param {number} now */
function noteCourse(fact, now) {
  const isCompleted = fact.status === "completed";
  const end = courseEnd(fact) ?? (isCompleted ? supplyEnd(fact) : undefined);
  if (end === undefined || fact.hasLapsed || isIdle(fact)) return;
  const date = (/** @type {Wording} */ w) => w.date(day(instantOf(end)));
  if (isCompleted && end >= now) {
    [fact.plain.phase, fact.mayApply] = ["current", true];
    fact.remark((w) => w.say("the course runs until {0}", date(w)));
  } else if (fact.mayApply && end < now) fact.end((w) => w.say("the course ended on {0}", date(w)));
}

/** An entry is replaced once every resource behind it is the `priorPrescription` of an order that has begun. @param {Fact[]} orders @param {number} now */
function replaceOrders(orders, now) {
  const byAddress = addresses(orders);
  /** @type {Map<Fact, Map<Origin, number>>} */
  const successors = new Map();
  const rank = (/** @type {Origin} */ it) => ROLES.indexOf(it.source.role);
  for (const [place, fact] of orders.entries()) {
    if ((courseStart(fact) ?? now) > now || VOID.includes(fact.status) || isIdle(fact)) continue;
    for (const { origin, address } of linksOf(fact, "priorPrescription")) {
      const prior = byAddress.get(address);
      // The drug at home goes on after the stay.
      if (fact.isOfWard && !prior?.fact.isOfWard) continue;
      if (prior && prior.fact !== fact && rank(origin) <= rank(prior.origin))
        ensure(successors, prior.fact, () => new Map()).set(prior.origin, place);
    }
  }
  for (const [prior, by] of successors) {
    const next = orders[[...by.values()].reduce((one, other) => Math.min(one, other))];
    if (by.size === prior.origins.length && prior.mayApply)
      prior.replace((w) => w.say("replaced by {0}", w.entry(next).name));
  }
}

/** @param {Fact} fact */
const ownOrigins = (fact) => fact.origins.filter((it) => it.item.type === fact.type);

/** Each order with its origin, by `Type/id` and by identifier. @param {Fact[]} orders */
const addresses = (orders) =>
  new Map(
    orders.flatMap((fact) =>
      ownOrigins(fact).flatMap((origin) => {
        const identifiers = items(origin.item.value.identifier).flatMap((it) => identifierToken(it) ?? []);
        return [...identifiers, origin.item.name].map((it) => [it, { fact, origin }]);
      }),
    ),
  );

/** The addresses in one field of each resource behind an entry. @param {Fact} fact @param {string} field */
const linksOf = (fact, field) =>
  ownOrigins(fact).flatMap((origin) =>
    items(origin.item.value[field])
      .flatMap((it) => string(it?.reference) ?? identifierToken(it?.identifier) ?? [])
      .map((address) => ({ origin, address })),
  );

/** An order can also replace one for a different drug. @param {Fact} one @param {Fact} other */
const isSwitch = (one, other) =>
  isListed(one.name) && isListed(other.name) && substanceKey(one.name) !== substanceKey(other.name);
