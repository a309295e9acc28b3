// Entries that may be worth a look side by side. A comparison quotes its sources, and concludes nothing.

import { courseEnd } from "./course.js";
import { stopReason } from "./reactions.js";
import { QUOTED_MAX } from "./tables.js";
import { joined } from "./values.js";
import { day, instantOf } from "./when.js";

/** @import { Fact } from "./facts.js" */
/** @import { Item } from "./item.js" */
/** @import { Wording } from "./wording.js" */
/** Two rows that can be worded in any language. @typedef {{ rows: (wording: Wording) => [string, string], items: Item[] }} Pair */

/** @param {Fact[]} one @param {Fact[]} other @returns {Pair} */
export const compared = (one, other) => ({
  rows: (w) => [quoted(one, w), quoted(other, w)],
  items: [...one, ...other].flatMap((it) => it.items),
});

/** The first against the others. @param {Fact[]} facts */
export const comparedAmong = ([first, ...rest]) => compared([first], rest);

/** @param {Fact[]} facts @param {Wording} w */
export function quoted(facts, w) {
  const rows = facts.slice(0, QUOTED_MAX).map((it) => rowOf(it, w));
  const more = facts.length - rows.length;
  return joined([...rows, more > 0 && w.say("further entries: {0}", more)], "; ");
}

/** `Warfarin: stopped, Bleeding at HospitalAMSP (entry dated 2026-05-01)`. @param {Fact} fact @param {Wording} w */
function rowOf(fact, w) {
  const { name, status, dose = [], reactions = [] } = w.entry(fact);
  const risk = fact.detail("criticality", w);
  const said = [
    valuesOf(fact, w),
    status ?? w.say("listed"),
    risk && w.say("criticality {0}", risk),
    ...reactions,
    ...(fact.mayApply ? dose : []),
    fact.topic === "Allergy" ? fact.detail("note", w) : stopReason(fact, w),
  ];
  return joined([`${name}:`, joined(said, ", "), fact.whence(w), datesOf(fact, w)], " ");
}

/** @param {Fact} fact @param {Wording} w */
export function valuesOf(fact, w) {
  const { value, components = [] } = w.entry(fact);
  return joined([value, ...components.map((it) => it.value)], " / ");
}

/** FHIR does not say when an order was stopped, so this is the entry's own date. @param {Fact} fact @param {Wording} w */
function datesOf(fact, w) {
  if (!fact.bestDate) return "";
  const date = w.date(day(fact.bestDate));
  const end = fact.topic === "Medication" ? courseEnd(fact) : undefined;
  return end === undefined
    ? w.say("(entry dated {0})", date)
    : w.say("(entry dated {0}, end date {1})", date, w.date(day(instantOf(end))));
}
