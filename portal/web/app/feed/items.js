// The one rule of the feed (decision 116): a task stays until its source stops listing it, and news until it has been seen.
// A source that cannot be read is named, and the feed is then never empty.

import { noveltyOf } from "./marks.js";

/** @import { IconName } from "../icons.js" */
/** @import { Health } from "../health/load.js" */
/** @import { Mark, Seen } from "./marks.js" */
/** @typedef {{ label: string, isMain?: boolean } & ({ href: string } | { run(): unknown, question?: string })} Action */
/** @typedef {{ title(names: string[]): string, href: string }} Group items with the same group share one row */
/**
 * @typedef {object} Item
 * @property {string} id
 * @property {IconName} icon
 * @property {string} title
 * @property {string} [href] Opening this page marks news as seen.
 * @property {(string | false | undefined)[]} [details]
 * @property {string} [menu] The menu entry whose badge counts it. Home's is empty.
 * @property {Group} [group]
 * @property {Action[]} [actions]
 * @property {boolean} [isUrgent]
 * @property {string} [state] Only news has one. It is news again when this changes.
 * @property {string} [storedAs] See `Mark`.
 */
/**
 * @typedef {object} Reading
 * @property {Health} health
 * @property {Seen} seen
 * @property {() => void} markIncomplete A source calls this if it could read only a part.
 */
/** @typedef {{ name: string, href: string, read(reading: Reading): Promise<Item[]> }} Source */
/** @typedef {{ tasks: Item[], news: Item[], unread: Source[] }} Feed */

/** @param {Item} item @returns {Mark} */
export const markOf = ({ id, state = "", storedAs }) => ({ id, state, storedAs });

/** @param {Source[]} sources @param {Health} health @param {Seen} seen @returns {Promise<Feed>} */
export async function collect(sources, health, seen) {
  /** @type {Set<Source>} */
  const unread = new Set();
  const read = async (/** @type {Source} */ source) => {
    try {
      return await source.read({ health, seen, markIncomplete: () => unread.add(source) });
    } catch {
      unread.add(source);
      return [];
    }
  };
  const items = (await Promise.all(sources.map(read))).flat();
  items.sort((a, b) => Number(b.isUrgent ?? false) - Number(a.isUrgent ?? false));
  return {
    tasks: items.filter((item) => item.state === undefined),
    news: items.filter((item) => item.state !== undefined && noveltyOf(seen, markOf(item)) !== "seen"),
    unread: sources.filter((source) => unread.has(source)),
  };
}

/** One item for each row. @param {Item[]} items @returns {Item[]} */
export function rowsOf(items) {
  const rows = [];
  for (const members of Map.groupBy(items, (item) => item.group ?? item).values()) {
    const [first] = members;
    if (!first.group) {
      rows.push(first);
      continue;
    }
    const names = [...new Set(members.map((item) => item.title))];
    rows.push({ ...first, title: first.group.title(names), href: first.group.href, details: names });
  }
  return rows;
}

/** The number of rows for each menu entry. @param {Feed} feed @returns {Map<string, number>} */
export function badgesOf({ tasks, news }) {
  const counts = new Map();
  for (const { menu } of [...rowsOf(tasks), ...rowsOf(news)])
    if (menu !== undefined) counts.set(menu, (counts.get(menu) ?? 0) + 1);
  return counts;
}
