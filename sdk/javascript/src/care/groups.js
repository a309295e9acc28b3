// Groups of things that share a key, directly or through others (union-find).

import { ensure, groupBy } from "./values.js";

/** The groups and their members keep the order of `things`. @template T @param {T[]} things @param {(thing: T) => unknown[]} keysOf */
export function connected(things, keysOf) {
  const leaders = new Map(things.map((it) => [it, it]));
  const leader = (/** @type {T} */ thing) => {
    let found = thing;
    while (leaders.get(found) !== found) {
      leaders.set(found, leaders.get(leaders.get(found) ?? found) ?? found);
      found = leaders.get(found) ?? found;
    }
    return found;
  };
  /** @type {Map<unknown, T>} */
  const first = new Map();
  for (const thing of things)
    for (const key of keysOf(thing)) leaders.set(leader(thing), leader(ensure(first, key, () => thing)));
  return [...groupBy(things, leader).values()];
}
