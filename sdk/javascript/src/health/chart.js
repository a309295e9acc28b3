// A patient's data keys, many at a time: sealed to a reader's key, or deleted (decision 27).

import { pieces } from "../bytes.js";
import { inShares, unwrap, wrap } from "../wrap.js";
import { accessing } from "./accessing.js";
import { all } from "./contracts.js";
import { fromShares, needed, storeSafely } from "./keepers.js";
import { unlessOlderPeer } from "./refusals.js";

/** @import { Submission } from "../submission.js" */
/** @import { Receiver } from "../wrap.js" */
/** @import { Caller } from "./caller.js" */
/** @import { Record } from "./model.js" */

/** Records that one `records:OpenMine` opens. */
const OPENED_MAX = 100;

/** @template T, K @param {T[]} all @param {(one: T) => K} key @returns {Map<K, T[]>} */
export function grouped(all, key) {
  const groups = new Map();
  for (const one of all) (groups.get(key(one)) ?? groups.set(key(one), []).get(key(one))).push(one);
  return groups;
}

/** Records that have the same keepers, together. @param {Record[]} records */
export const byKeepers = (records) => [...grouped(records, (record) => `${record.keepers}`).values()];

/** @param {Record[]} records */
export const idsOf = (records) => records.map((record) => record.id);

/** @param {Record} record */
export const ownerOf = (record) => record.owner;

/**
 * Goes on where it was broken off; answers the records to which the caller has no key.
 * @param {Caller} me @param {Record[]} records the caller's, whose keepers two peers agree on @param {Receiver} to
 */
export async function sealChart(me, records, to) {
  const groups = byKeepers(records).map((alike) => sealAlike(me, alike, to));
  // An error reports what was written, so no group may still be running when one is thrown.
  await Promise.allSettled(groups);
  return (await Promise.all(groups)).flat();
}

/** @param {Caller} me @param {Record[]} alike with the same keepers @param {Receiver} to */
async function sealAlike(me, alike, to) {
  const keyless = [];
  const found = await me.atVaults(
    alike[0].keepers,
    needed(alike[0]),
    undefined,
    async (vault) => new Set(await vault.findMany(idsOf(alike), to.kid)),
  );
  const lacking = alike.filter(({ id }) => found.some((there) => !there.has(id)));
  for (const batch of pieces(lacking, OPENED_MAX)) keyless.push(...(await sealBatch(me, batch, to)));
  return keyless;
}

/**
 * Seals to a reader those of the caller's records that they may read now; answers the records to which the caller has no key.
 * @param {Caller} me @param {string} reader @param {Set<string>} [only] these records
 */
export async function sealReadable(me, reader, only) {
  const [records, to] = await Promise.all([all(me.agreed.records.listMine), me.receiver(reader)]);
  // Asked second, so that it knows every record of the first list.
  const closed = new Set(idsOf(await all(me.agreed.records.listClosedTo, reader)));
  const readable = records.filter((it) => !closed.has(it.id) && !it.hidden && it.status === "active");
  return sealChart(me, only ? readable.filter((it) => only.has(it.id)) : readable, to);
}

/** At most one share of each wrap is left, which opens nothing; a vault that is away drops it when it is back. @param {Caller} me @param {Record[]} records @param {string} kid */
export async function deleteWraps(me, records, kid) {
  for (const alike of byKeepers(records)) {
    const { keepers } = alike[0];
    await me.atVaults(keepers, Math.max(keepers.length - 1, 1), undefined, (vault) =>
      vault.deleteMany(idsOf(alike), kid),
    );
  }
}

/** @param {Caller} me @param {Record[]} records with the same keepers @param {Receiver} to */
async function sealBatch(me, records, to) {
  const [{ keepers }, enough] = [records[0], needed(records[0])];
  const release = (/** @type {unknown} */ _, /** @type {Submission} */ submission) =>
    me.atVaults(keepers, enough, submission, (vault) => vault.releaseMany(submission.txId, me.kid));
  const { committed, fetched } =
    (await accessing(me, ["records:OpenMineToPass", idsOf(records)], release).catch(unlessOlderPeer)) ??
    (await accessing(me, ["records:OpenMine", idsOf(records)], release));
  const own = grouped((await fetched).flat(), (it) => it.record);
  const sealing = records.map(async (record) => {
    const dataKey = await fromShares(me, own.get(record.id)?.map((it) => it.wrap) ?? [], (whole, key) =>
      unwrap(whole, record, key),
    );
    return { record, shares: dataKey ? await inShares(await wrap(dataKey, record, to), dataKey, keepers.length) : [] };
  });
  const sealed = await Promise.all(sealing);
  const keptAt = (/** @type {number} */ place) =>
    sealed.flatMap(({ record, shares }) => (shares.length ? [{ record: record.id, wrap: shares[place] }] : []));
  await storeSafely(me, records, { committed, readers: [to.kid] }, (vault, place) => vault.storeMany(keptAt(place)));
  return sealed.filter(({ shares }) => !shares.length).map(({ record }) => record);
}
