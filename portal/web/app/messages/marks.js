// Which of a patient's records a user has dealt with: messages that they have read, and records that are not messages.
// A read message has its own mark. All records before the first unseen one also share a checksum, which keeps the value small.
// If an old record becomes visible later, the checksum no longer matches, and only the individual marks count.

/** @typedef {{ id: string, created: number }} Item */
/** @typedef {{ before: number, sum: number, ids: string[] }} Marks `sum` covers the records created before `before` */

const ID_DIGITS = 12;
/** Beyond this, the marks of the patient who was listed longest ago are forgotten. */
const MARKED_PATIENTS_MAX = 4000;
/** Fits into one value of the private store. */
const MARKS_BYTES_MAX = 500 << 10;

const shortId = (/** @type {Item} */ { id }) => id.slice(0, ID_DIGITS);

/** @param {Item[]} items @param {number} before */
const checksum = (items, before) =>
  items
    .filter((it) => it.created < before)
    .reduce((sum, it) => (sum + 1 + Number.parseInt(shortId(it), 16)) % 16 ** ID_DIGITS, 0);

/** @template {Item} T @param {Marks | undefined} marks @param {T[]} items all of the patient's that are visible */
export function unmarked(marks, items) {
  const before = marks && marks.sum === checksum(items, marks.before) ? marks.before : 0;
  const ids = new Set(marks?.ids);
  return items.filter((it) => it.created >= before && !ids.has(shortId(it)));
}

/**
 * @param {Marks | undefined} marks @param {Item[]} items all of the patient's that are visible
 * @param {Item[]} read messages @param {Item[]} others records that turned out not to be messages
 * @returns {Marks}
 */
export function withMarks(marks, items, read, others) {
  const done = new Set([...read, ...others].map((it) => it.id));
  const end = items.reduce((end, it) => Math.max(end, it.created + 1), 0);
  const before = unmarked(marks, items)
    .filter((it) => !done.has(it.id))
    .reduce((first, it) => Math.min(first, it.created), end);
  return { before, sum: checksum(items, before), ids: [...new Set([...(marks?.ids ?? []), ...read.map(shortId)])] };
}

/** Drops the oldest marks until all fit. That can make a message unread again, but never read. @param {Map<string, Marks>} byPatient */
export function bounded(byPatient) {
  const kept = [...byPatient].slice(-MARKED_PATIENTS_MAX);
  for (let each = Math.max(1, ...kept.map(([, it]) => it.ids.length)); ; each >>= 1) {
    const all = Object.fromEntries(kept.map(([patient, it]) => [patient, { ...it, ids: it.ids.slice(-each) }]));
    if (each === 1 || JSON.stringify(all).length <= MARKS_BYTES_MAX) return all;
  }
}
