// Parts of long lists: the entries since some time, and the records of some patients.

/** @import { Caller } from "./caller.js" */
/** @import { Page, Purpose, Record } from "./model.js" */

export const PAGE_ENTRIES = 100;
const [FIRST_ID, MIDDLE_ID, LAST_ID] = ["0", "8", "f"].map((digit) => digit.repeat(32));

/**
 * A list in the order of time that starts at `time`, in seconds since 1970.
 * @template T @param {number} time @param {(after: string, limit: number) => Promise<Page<T>>} list @returns {(after: string, limit: number) => Promise<Page<T>>}
 */
export const since = (time, list) => (after, limit) => list(after || `${Math.floor(time)}`.padStart(20, "0"), limit);

/** The list is sorted by patient, so a bookmark skips all others. @param {Caller} me @param {string[]} patients of one channel @param {Purpose} purpose */
export async function readableHere(me, patients, purpose) {
  if (patients.length === 1) return readableOfOne(me, patients[0], purpose);
  const wanted = new Set(patients);
  /** @type {Record[]} */
  const records = [];
  let after = "";
  for (const patient of [...wanted].sort()) {
    if (after < patient) after = `${patient}~${FIRST_ID}`;
    while (after.startsWith(patient)) {
      const { items, next } = await me.contracts.records.listForMe(purpose, after, PAGE_ENTRIES);
      records.push(...items.filter((it) => wanted.has(it.owner)));
      if (!next) return records;
      after = next;
    }
  }
  return records;
}

/** Record ids are random, so the two halves of a chart can be listed side by side. @param {Caller} me @param {string} patient @param {Purpose} purpose */
async function readableOfOne(me, patient, purpose) {
  const between = async (/** @type {string} */ start, /** @type {string} */ end) => {
    const records = [];
    for (let after = `${patient}~${start}`; after && after < `${patient}~${end}`;) {
      const { items, next } = await me.contracts.records.listForMe(purpose, after, PAGE_ENTRIES);
      records.push(...items.filter((it) => it.owner === patient && it.id <= end));
      after = next;
    }
    return records;
  };
  return (await Promise.all([between(FIRST_ID, MIDDLE_ID), between(MIDDLE_ID, LAST_ID)])).flat();
}

/** A patient's permits in force that name the caller. @param {Caller} me on the patient's channel @param {string} patient */
export async function grantsFrom(me, patient) {
  const grants = [];
  for (let after = patient; after.startsWith(patient);) {
    const { items, next } = await me.contracts.consent.listForMe(after, PAGE_ENTRIES);
    grants.push(...items.filter((it) => it.patient === patient));
    after = next;
  }
  return grants;
}
