// What an order for a test or a procedure is checked against: prohibitions, and what was done recently.

import { specificTokens, token } from "./concept.js";
import { saysFailure } from "./series.js";
import { BEGINNING_WORDS_MAX, DONE, RECENT_DAYS } from "./tables.js";
import { ensure, sortedBy, texts, words } from "./values.js";
import { DAY_S, day } from "./when.js";
import { PLAIN } from "./wording.js";

/** @import { Fact } from "./facts.js" */
/** @import { Finding } from "./model.js" */
/** @import { Wording } from "./wording.js" */
/** @typedef {{ at: number, fact: Fact }} Done */

/** @param {Fact} fact */
export const forbids = (fact) => fact.resource.doNotPerform === true;
/** @param {Fact} fact */
const placesOf = (fact) => new Set(fact.plain.sources.map((it) => PLAIN.author(it)));

/** A test that gave no value is a reason to repeat it. @param {Fact} fact */
const isDone = (fact) =>
  !fact.isReplaced &&
  DONE.includes(fact.status) &&
  (fact.topic === "Procedure" ||
    (fact.topic === "Result" && !saysFailure(fact) && fact.resource.dataAbsentReason === undefined));

/** The last that was done shortly before `ordered`, and not for this order. @param {Done[]} list the oldest first @param {Fact} order @param {number} ordered */
function lastRecent(list, order, ordered) {
  let [low, high] = [0, list.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (list[middle].at <= ordered) low = middle + 1;
    else high = middle;
  }
  for (let place = low - 1; place >= 0 && ordered - list[place].at <= RECENT_DAYS * DAY_S; place--) {
    const basedOn = texts(list[place].fact.resource, "basedOn.reference");
    if (!order.items.some((it) => basedOn.includes(it.name))) return [list[place]];
  }
  return [];
}

export class Services {
  /** The newest prohibition for each code and each name. @type {Map<string, Fact>} */
  #forbidden = new Map();
  /** By code and by organisation. @type {Map<string, Map<string, Done[]>>} */
  #done = new Map();

  /** @param {Fact[]} facts the newest first */
  constructor(facts) {
    for (const fact of facts.toReversed()) {
      if (fact.topic === "Flag" && forbids(fact) && fact.mayApply) {
        const names = fact.isUnnamed
          ? []
          : [
              words(fact.name)
                .join(" ")
                .replace(/^(no( |$))+/, ""),
            ];
        for (const key of [...specificTokens(fact.codes), ...names]) this.#forbidden.set(key, fact);
      }
      if (!fact.when || !isDone(fact)) continue;
      for (const code of specificTokens(fact.codes)) {
        const byPlace = ensure(this.#done, code, () => new Map());
        for (const place of placesOf(fact)) ensure(byPlace, place, () => []).push({ at: fact.when[0], fact });
      }
    }
  }

  /** The prohibition that has the order's code or its whole name. @param {Fact} order */
  forbidding(order) {
    return this.#prohibition(order, [...specificTokens(order.codes), words(order.name).join(" ")]);
  }

  /** The same, or one that has the beginning of its name, as "MRI" has of "MRI brain". @param {Fact} order */
  mayForbid(order) {
    const name = words(order.name);
    const beginnings = name.slice(0, BEGINNING_WORDS_MAX).map((_, last) => name.slice(0, last + 1).join(" "));
    return this.forbidding(order) ?? this.#prohibition(order, beginnings.reverse());
  }

  /** @param {Fact} order @param {string[]} keys */
  #prohibition(order, keys) {
    return forbids(order) ? undefined : keys.map((it) => (it ? this.#forbidden.get(it) : undefined)).find(Boolean);
  }

  /** The last test that the order repeats. A hospital that has placed the order knows its own tests. @param {Fact} order @param {number} ordered seconds since 1970 */
  repeated(order, ordered) {
    const own = placesOf(order);
    const lists = order.codes.flatMap((it) => sortedBy(this.#done.get(token(it)) ?? [], ([place]) => place));
    const recent = lists.flatMap(([place, list]) => (own.has(place) ? [] : lastRecent(list, order, ordered)));
    return sortedBy(recent, (it) => it.at).at(-1)?.fact;
  }
}

/** @param {Fact} order @param {Fact} done @returns {Finding} */
export function repetition(order, done) {
  const text = (/** @type {Wording} */ w) =>
    w.say("{0} was done on {1} {2}", w.entry(done).name, w.date(day(done.bestDate)), done.whence(w));
  return { kind: "repeatedTest", severity: "moderate", text, items: [...order.items, done.items[0]] };
}
