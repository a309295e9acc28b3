// Which of a patient's records a user has dealt with: messages that they have read, and records that are not messages.
// Older marks are merged into one point in time, so that the value stays small.

/** @typedef {{ id: string, created: number }} Item */
/** @typedef {{ before: number, ids: string[] }} Marks everything created before `before`, and these shortened ids */

/** Records keep their own mark for this long, because one can become visible later than a newer one. */
const RECENT_SECONDS = 7 * 86_400;
/** Only this many of the newest records count as recent. */
const RECENT_MAX = 200;
const ID_DIGITS = 12;

const shortId = (/** @type {Item} */ { id }) => id.slice(0, ID_DIGITS);

/** @param {Marks | undefined} marks @param {Item} item */
export const isMarked = (marks, item) =>
  marks !== undefined && (item.created < marks.before || marks.ids.includes(shortId(item)));

/** @param {Marks | undefined} marks @param {Item[]} items all that are visible @param {Item[]} done @param {number} now @returns {Marks} */
export function withMarks(marks, items, done, now) {
  const added = { before: marks?.before ?? 0, ids: [...new Set([...(marks?.ids ?? []), ...done.map(shortId)])] };
  const ordered = [...items].sort((a, b) => a.created - b.created);
  const recent = Math.max(now - RECENT_SECONDS, ordered.at(-RECENT_MAX)?.created ?? 0);
  const limit = Math.min(recent, ordered.find((it) => !isMarked(added, it))?.created ?? now);
  const merged = ordered.filter((it) => it.created < limit);
  const dropped = new Set(merged.map(shortId));
  return {
    before: Math.max(added.before, (merged.at(-1)?.created ?? -1) + 1),
    ids: added.ids.filter((id) => !dropped.has(id)),
  };
}
