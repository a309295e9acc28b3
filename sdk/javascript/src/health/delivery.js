// Finding and delivering missing keys: who may read a record is compared with who has a key share in its vaults (decision 46).
// The comparison asks one peer and changes nothing. A delivery takes the usual ways, on which two organisations must agree.

import { NEEDED } from "../crypto/shares.js";
import { CarecordError } from "../error.js";
import { attempt } from "../wire/patience.js";
import { mendCard } from "./cards.js";
import { byKeepers, idsOf, ownerOf, sealReadable } from "./chart.js";
import { all } from "./contracts.js";
import { accessToShare, handOut, needed } from "./keepers.js";
import { unlessAbsent } from "./refusals.js";
import { verified } from "./registration.js";
import { inScope } from "./terms.js";

/** @import { Holder } from "../vault.js" */
/** @import { Caller } from "./caller.js" */
/** @import { Purpose, Recipient, Record } from "./model.js" */
/** @typedef {{ org: string, holders: Holder[] }[]} Held who has a share of one record's key, at each of its keepers that answered */
/**
 * @typedef {object} Missing
 * @property {Map<string, Set<string>>} byReader the caller's own records to which each reader lacks a key
 * @property {Record[]} toRepair records whose shares are all stored again
 * @property {string[]} keyless the caller's own records to which the caller has no key
 */

/** The patients whose records an author looks after in one pass: those for whom it wrote last. */
const PATIENTS_MAX = 20;
/** Records that a pass beside a list opens one by one; the next pass goes on. */
const REPAIRS_MAX = 100;

/** Delivers beside a list. It is no part of the caller's operation, and a failure leaves it to the next list. @param {Caller} me @param {Record[]} records @param {Purpose} purpose */
export const deliverAside = (me, records, purpose) => attempt(() => deliver(me.aside(), records, purpose, REPAIRS_MAX));

/**
 * Returns the caller's own records to which the caller has no key.
 * @param {Caller} me @param {Record[]} records that the caller may open for `purpose` @param {Purpose} purpose
 */
export async function deliver(me, records, purpose, repairsMax = Number.POSITIVE_INFINITY) {
  const own = lookedAfter(me, records);
  return (await me.perChannel(own, ownerOf, (there, some) => deliverHere(there, some, purpose, repairsMax))).flat();
}

/** @param {Caller} me @param {Record[]} records of one channel @param {Purpose} purpose @param {number} repairsMax */
async function deliverHere(me, records, purpose, repairsMax) {
  const { byReader, toRepair, keyless } = await missing(me, records);
  for (const [reader, ids] of byReader) await sealReadable(me, reader, ids);
  /** @type {unknown} */
  let failure;
  for (const { id } of toRepair.slice(0, repairsMax)) {
    await repair(me, id, purpose).catch((error) => {
      if (error instanceof CarecordError && error.transient) throw error;
      // One record must not keep the others from their readers.
      failure = error;
    });
  }
  return failure ? Promise.reject(failure) : keyless;
}

/** @param {Caller} me @param {string} id @param {Purpose} purpose */
async function repair(me, id, purpose) {
  const opened = await accessToShare(me, id, purpose);
  await handOut(me, opened, await me.agreed.consent.recipientsOf(id));
  if (opened.isLacking && opened.record.owner === me.id) await mendCard(me, opened.record);
}

/** The records whose keys the caller may store. @param {Caller} me @param {Record[]} records */
function lookedAfter(me, records) {
  const own = records.filter((it) => it.status === "active" && !it.hidden && [it.owner, it.author].includes(me.id));
  own.sort((one, other) => other.created - one.created);
  const patients = [...new Set(own.map((it) => it.owner))].slice(0, PATIENTS_MAX);
  return own.filter((it) => patients.includes(it.owner));
}

/** @param {Caller} me @param {Record[]} records @returns {Promise<Missing>} */
async function missing(me, records) {
  /** @type {Missing} */
  const found = { byReader: new Map(), toRepair: [], keyless: [] };
  const [held, expected] = await Promise.all([holdersOf(me, records), expectations(me, records)]);
  for (const record of records) {
    const [here, isOwn] = [held.get(record.id) ?? [], record.owner === me.id];
    const ownShares = here.filter(({ holders }) => holders.some((it) => it.id === me.id)).length;
    if (ownShares < needed(record)) {
      if (isOwn) found.keyless.push(record.id);
    } else if (ownShares < here.length || lacksCustodian(here, await expected.custodians(record))) {
      found.toRepair.push(record);
    } else {
      const readers = await lacking(me, await expected.readers(record), here);
      if (isOwn) for (const it of readers) found.byReader.set(it, (found.byReader.get(it) ?? new Set()).add(record.id));
      // An author does not see the grants, so a similar record's readers are only a guess.
      else if (readers.length && (await lacking(me, await readersOf(me, record), here)).length)
        found.toRepair.push(record);
    }
  }
  return found;
}

/** @param {Caller} me @param {Record[]} records @returns {Promise<Map<string, Held>>} */
export async function holdersOf(me, records) {
  const asking = byKeepers(records).map(async (alike) => {
    const answers = await me.atVaults(alike[0].keepers, needed(alike[0]), undefined, async (vault) => ({
      org: vault.org,
      byRecord: await vault.holders(idsOf(alike)),
    }));
    const heldOf = (/** @type {string} */ id) =>
      answers.map(({ org, byRecord }) => ({ org, holders: byRecord.get(id) ?? [] }));
    return alike.map(({ id }) => /** @type {[string, Held]} */ ([id, heldOf(id)]));
  });
  return new Map((await Promise.all(asking)).flat());
}

/** Who should have a key. The ledger is asked once for all records that its rules cannot tell apart. @param {Caller} me @param {Record[]} records */
async function expectations(me, records) {
  const grants = records.some((it) => it.owner === me.id) ? await all(me.contracts.consent.listMine) : [];
  const live = grants.filter((it) => !it.revoked);
  return {
    readers: onceFor(
      (record) => [
        record.owner,
        record.author,
        record.version > 1,
        record.tags,
        live.map((grant) => inScope(grant, record)),
      ],
      (record) => readersOf(me, record),
    ),
    custodians: onceFor(
      (record) => [record.owner, record.keepers],
      async ({ id }) => (await me.contracts.consent.custodians(id).catch(unlessAbsent)) ?? [],
    ),
  };
}

/** @template T @param {(record: Record) => unknown} kindOf @param {(record: Record) => Promise<T>} ask @returns {(record: Record) => Promise<T>} */
function onceFor(kindOf, ask) {
  const known = new Map();
  return (record) => {
    const kind = JSON.stringify(kindOf(record));
    if (!known.has(kind)) known.set(kind, ask(record));
    return known.get(kind);
  };
}

/** Nobody if the caller may not write to the record any more. @param {Caller} me @param {Record} record */
const readersOf = async (me, { id }) => (await me.contracts.consent.recipientsOf(id).catch(unlessAbsent)) ?? [];

/** Those readers, other than the caller, who lack a share and have a usable key. @param {Caller} me @param {Recipient[]} readers @param {Held} held */
async function lacking(me, readers, held) {
  const ids = [];
  for (const { subject, key } of readers) {
    if (subject === me.id || held.every(({ holders }) => has(holders, key))) continue;
    if (await attempt(() => verified(me.gateway.transport.channel, subject, key))) ids.push(subject);
  }
  return ids;
}

/** @param {Held} held @param {{ org: string, key: Recipient["key"] }[]} custodians */
const lacksCustodian = (held, custodians) =>
  custodians.length >= NEEDED &&
  custodians.some(({ org, key }) => held.some((at) => at.org === org && !has(at.holders, key)));

/** @param {Holder[]} holders @param {Recipient["key"]} key */
const has = (holders, key) => holders.some((it) => it.kid === key.registration.kid);
