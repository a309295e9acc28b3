// The orders and statements of one drug, over time and over all hospitals.

import { isSpecific, token } from "./concept.js";
import { courseEnd, courseStart, supplyEnd } from "./course.js";
import { isListed, substanceKey } from "./drugs.js";
import { connected } from "./groups.js";
import { ROLES } from "./store.js";
import { ATC, ATC_SUBSTANCE_CHARS, STOPS, VOID } from "./tables.js";
import { compare, ensure, items, joined, sortedBy, string, word } from "./values.js";
import { day, instantOf, isBefore, latestOf, whenOf } from "./when.js";

/** @import { Fact, Origin } from "./facts.js" */
/** @import { Fhir } from "./types.js" */
/** @import { Wording } from "./wording.js" */

/** @param {Fact} fact */
export const isOrder = ({ topic, type }) =>
  topic === "Medication" && type !== "MedicationDispense" && type !== "MedicationAdministration";
/** The latest time at which an entry was true, as far as it says. @param {Fact} fact */
export const confirmed = (fact) => latestOf([...fact.plain.sources.map((it) => whenOf(it.date ?? "")), fact.when]);
/** @param {Fact} stop */
const stopped = (stop) => whenOf(word(stop.resource.effectivePeriod?.end)) ?? confirmed(stop);
/** @param {Fact} fact */
const isStop = ({ mayApply, isReplaced, type, status }) =>
  !mayApply && !isReplaced && (STOPS.includes(status) || (type === "MedicationStatement" && status === "completed"));

/** Sets the phases that follow from other entries or from the time `now`, and says why in a remark. @param {Fact[]} facts @param {number} now */
export function applyTimelines(facts, now) {
  const orders = facts.filter(isOrder);
  for (const fact of orders) noteCourse(fact, now);
  replaceOrders(orders, now);
  for (const said of timelinesOf(orders)) {
    const last = sortedBy(said.filter(isStop), stopped).at(-1);
    for (const fact of said)
      if (last && fact.mayApply && ends(last, fact)) fact.remark((w) => stopRemark(last, fact, w));
  }
}

/** Each drug's entries. Any shared code, name or link joins two of them. @param {Fact[]} facts */
export function timelinesOf(facts) {
  const orders = facts.filter(isOrder);
  const byAddress = addresses(orders);
  return connected(orders, (fact) => {
    const links = [...linksOf(fact, "priorPrescription"), ...linksOf(fact, "basedOn")];
    const linked = links.flatMap((it) => byAddress.get(it.address)?.fact ?? []).filter((it) => !isSwitch(fact, it));
    return [fact, ...linked, ...timelineKeys(fact)];
  });
}

/** The codes and names under which an entry joins a timeline. @param {Fact} fact */
export function timelineKeys({ codes, name, isUnnamed }) {
  const own = codes.filter((it) => isSpecific(it) && !(it.system === ATC && it.code.length < ATC_SUBSTANCE_CHARS));
  const names = [...own.map((it) => it.display ?? ""), isUnnamed ? "" : name];
  return [...own.map(token), ...names.map(substanceKey)].filter(Boolean);
}

/** Whether `stop` says that the drug is no longer taken, and is not older than the `open` entry. @param {Fact} stop @param {Fact} open */
export function ends(stop, open) {
  if (!isStop(stop)) return false;
  if (linksOf(open, "basedOn").some(({ address }) => stop.items.some((it) => it.name === address))) return true;
  const [end, taken] = [stopped(stop), confirmed(open)];
  return end && taken ? isBefore(taken, end) : stop.type === "MedicationStatement";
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
  if (end === undefined) return;
  const date = (/** @type {Wording} */ w) => w.date(day(instantOf(end)));
  if (isCompleted && end >= now) {
    [fact.plain.phase, fact.mayApply] = ["current", true];
    fact.remark((w) => w.say("the course runs until {0}", date(w)));
  } else if (fact.mayApply && end < now) fact.remark((w) => w.say("the course ended on {0}", date(w)));
}

/** An entry is replaced once every resource behind it is the `priorPrescription` of an order that has begun. @param {Fact[]} orders @param {number} now */
function replaceOrders(orders, now) {
  const byAddress = addresses(orders);
  /** @type {Map<Fact, Map<Origin, number>>} */
  const successors = new Map();
  const rank = (/** @type {Origin} */ it) => ROLES.indexOf(it.source.role);
  for (const [place, fact] of orders.entries()) {
    if ((courseStart(fact) ?? now) > now || VOID.includes(fact.status) || fact.resource.intent === "proposal") continue;
    for (const { origin, address } of linksOf(fact, "priorPrescription")) {
      const prior = byAddress.get(address);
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

/** @param {Fhir} identifier */
const tokenOf = (identifier) =>
  typeof identifier?.system === "string" && typeof identifier.value === "string"
    ? `${identifier.system}|${identifier.value}`
    : undefined;
/** @param {Fact} fact */
const ownOrigins = (fact) => fact.origins.filter((it) => it.item.type === fact.type);

/** Each order with its origin, by `Type/id` and by identifier. @param {Fact[]} orders */
const addresses = (orders) =>
  new Map(
    orders.flatMap((fact) =>
      ownOrigins(fact).flatMap((origin) => {
        const identifiers = items(origin.item.value.identifier).flatMap((it) => tokenOf(it) ?? []);
        return [...identifiers, origin.item.name].map((it) => [it, { fact, origin }]);
      }),
    ),
  );

/** The addresses in one field of each resource behind an entry. @param {Fact} fact @param {string} field */
const linksOf = (fact, field) =>
  ownOrigins(fact).flatMap((origin) =>
    items(origin.item.value[field])
      .flatMap((it) => string(it?.reference) ?? tokenOf(it?.identifier) ?? [])
      .map((address) => ({ origin, address })),
  );

/** An order can also replace one for a different drug. @param {Fact} one @param {Fact} other */
const isSwitch = (one, other) =>
  isListed(one.name) && isListed(other.name) && substanceKey(one.name) !== substanceKey(other.name);
