// Opens records in batches, and holds their contents in memory so that moving between pages opens nothing twice.

import { versionOf } from "./cache.js";

/** @import { Purpose } from "../model.js" */
/** @import { Bytes, CarecordError, Listed } from "../sdk.js" */
/** @import { Session } from "../session.js" */
/** @typedef {{ content?: Bytes, error?: CarecordError }} Opened */

/** After this time somebody else's record is opened again, which the patient's access log shows. */
const HELD_MS = 10 * 60_000;
/** As long as an emergency lasts, because the vaults limit how many emergency keys they release. */
const EMERGENCY_HELD_MS = 4 * 3_600_000;

/** @type {Map<string, Promise<Opened>>} */
const held = new Map();

/**
 * @param {Session} me @param {Listed[]} records which the ledger has just listed as open to the caller @param {Purpose} [purpose]
 * @returns {Promise<Map<string, Opened>>} by record id
 */
export async function contentsOf(me, records, purpose = me.purpose) {
  const keyOf = (/** @type {Listed} */ record) => `${me.id}/${purpose}/${versionOf(record)}`;
  const unknown = records.filter((it) => !held.has(keyOf(it)));
  const opening = openAll(me, unknown, purpose);
  for (const record of unknown) {
    const [opened, drop] = [opening.then((all) => all.get(record.id) ?? {}), () => held.delete(keyOf(record))];
    held.set(keyOf(record), opened);
    opened.then(({ content }) => content || drop(), drop);
    if (record.owner !== me.id) setTimeout(drop, purpose === "ETREAT" ? EMERGENCY_HELD_MS : HELD_MS);
  }
  const results = await Promise.all(records.map((it) => held.get(keyOf(it))));
  return new Map(records.map(({ id }, at) => [id, results[at] ?? {}]));
}

/** @param {Session} me @param {Listed[]} records @param {Purpose} purpose */
async function openAll(me, records, purpose) {
  /** @type {Map<string, Opened>} */
  const all = new Map();
  for await (const result of me.person.records.openMany(records, purpose))
    all.set(result.id, result.error ? { error: result.error } : { content: result.reading ?? result.content });
  return all;
}
