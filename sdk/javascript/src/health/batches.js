// Opens many records of one patient with one transaction (decision 48).
// What a batch cannot settle is left to the calls for single records, which also serve peers of an older release.

import { CarecordError, untrusted } from "../error.js";
import { CONTENT_BYTES_PER_ANSWER, CONTENTS_PER_REQUEST } from "../vault.js";
import { attempt, limited, started } from "../wire/patience.js";
import { kidOf, unwrap } from "../wrap.js";
import { accessing } from "./accessing.js";
import { grouped, idsOf } from "./chart.js";
import { decrypted, sealedOf } from "./contents.js";
import { denied, fromShares, needed, noKey } from "./keepers.js";
import { lost, lostAmong, mayBeLoss } from "./losses.js";
import { withReading } from "./reading.js";
import { unlessOlderPeer } from "./refusals.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { Submission } from "../submission.js" */
/** @import { Wrap } from "../wrap.js" */
/** @import { Caller } from "./caller.js" */
/** @import { OpenResult, Purpose, Record } from "./model.js" */
/** @typedef {{ record: Record, content: Bytes, reading?: Bytes, txId: string }} Opened */
/**
 * The result for one record. `stored` is when its version was stored, in seconds since 1970.
 * @typedef {{ id: string } & (Opened & { stored: number, error?: undefined } | { error: CarecordError })} Result
 */
/** @typedef {(me: Caller, id: string) => Promise<Opened>} OpenOne */
/** @typedef {Map<string, Map<string, Wrap | undefined>>} Shares by vault and record; `undefined` where a vault has none for the reader */

/** Records that one `records:OpenMany` opens. */
const OPEN_MANY_MAX = 500;
/** Bytes of the records of one batch, which are in memory together. */
const BATCH_BYTES_MAX = 16 << 20;
const BATCHES_AT_ONCE = 4;
/** What an orderer says of a transaction that is larger than the channel allows. */
const TOO_LARGE = "exceeds maximum allowed";

/** @param {Caller} me @param {Record[]} records @param {Purpose} purpose @param {OpenOne} openOne @returns {AsyncGenerator<Result>} */
export async function* openMany(me, records, purpose, openOne) {
  const distinct = [...new Map(records.map((it) => [`${it.owner} ${it.id}`, it])).values()];
  const charts = [...grouped(distinct, (it) => it.owner).values()];
  /** @type {Promise<Result[]>[]} */
  const running = [];
  for (const batch of charts.flatMap((chart) => inParts(chart, OPEN_MANY_MAX, BATCH_BYTES_MAX))) {
    const results = me.forPatient(batch[0].owner, (there) => openBatch(there, batch, purpose, openOne));
    if (running.push(started(results)) === BATCHES_AT_ONCE) yield* (await running.shift()) ?? [];
  }
  for (const results of running) yield* await results;
}

/** @param {Caller} me @param {Record[]} batch @param {Purpose} purpose @param {OpenOne} openOne @returns {Promise<Result[]>} */
async function openBatch(me, batch, purpose, openOne) {
  const alone = async (/** @type {string} */ id) => {
    const opened = await openOne(me, id);
    return { ...opened, stored: await storedAt(me, opened.record, purpose) };
  };
  const fetch = (/** @type {OpenResult[]} */ results, /** @type {Submission} */ submission) =>
    fetchBatch(me, batch, results, submission, (id) => submission.valid.then(() => alone(id)));
  // Custodians release their shares for one record per transaction.
  const access =
    batch.length > 1 && purpose !== "ETREAT"
      ? await accessing(me, ["records:OpenMany", batch[0].owner, idsOf(batch), purpose], fetch).catch(unlessUnbatched)
      : undefined;
  return access?.fetched ?? limited(batch, ({ id }) => settled(id, alone(id), isOfVault));
}

/**
 * @param {Caller} me @param {Record[]} batch @param {OpenResult[]} results @param {Submission} submission
 * @param {(id: string) => Promise<Opened & { stored: number }>} alone
 */
async function fetchBatch(me, batch, results, submission, alone) {
  if (results.length !== batch.length || results.some((it, at) => it.record && it.record.id !== batch[at].id))
    throw untrusted("the peer answers about other records than were asked for");
  const permitted = results.flatMap((it) => it.record ?? []);
  const [shares, contents, kids] = await Promise.all([
    sharesOf(me, permitted, submission),
    smallContents(me, permitted),
    Promise.all(me.keys.map((key) => kidOf(key.public))),
  ]);
  const open = async (/** @type {OpenResult} */ { record, stored }) => {
    if (!record) throw denied(submission.txId);
    const dataKey = await keyOf(me, record, shares, kids);
    if (!dataKey) return alone(record.id);
    const sealed = contents.get(record.id) ?? (await sealedOf(me, record));
    return { record, content: await decrypted(dataKey, record, sealed), txId: submission.txId, stored };
  };
  // The ledger has answered, so whatever fails from here on concerns one record's vaults.
  const opened = await limited(results, (result, at) => settled(batch[at].id, open(result), () => true));
  const failed = results.flatMap(({ record }, at) => (record && mayBeLoss(opened[at].error) ? [record] : []));
  const losses = await lostAmong(me, failed);
  return opened.map((result) => (losses.has(result.id) ? { id: result.id, error: lost() } : result));
}

/**
 * Nothing if an endorser does not have the function, or the channel does not take a transaction of that size.
 * @param {Error} error
 */
const unlessUnbatched = (error) => (`${error.message}`.includes(TOO_LARGE) ? undefined : unlessOlderPeer(error));

/** @param {CarecordError} error */
const isOfVault = (error) => error.code.startsWith("CR-VLT-");

/**
 * An error that concerns only this record becomes its result. Any other is thrown.
 * @param {string} id @param {Promise<Opened & { stored: number }>} opening @param {(error: CarecordError) => boolean} isOfRecord
 * @returns {Promise<Result>}
 */
async function settled(id, opening, isOfRecord) {
  try {
    return { id, ...withReading(await opening) };
  } catch (error) {
    if (error instanceof CarecordError && isOfRecord(error)) return { id, error };
    throw error;
  }
}

/** Asks each key-share holder; one of three or more may stay silent. @param {Caller} me @param {Record[]} records @param {Submission} submission */
async function sharesOf(me, records, submission) {
  /** @type {Shares} */
  const shares = new Map();
  const orgs = [...new Set(records.flatMap((it) => it.keepers))];
  await attempt(() =>
    me.atVaults(orgs, orgs.length > 2 ? orgs.length - 1 : orgs.length, submission, async (vault) => {
      if (!shares.has(vault.org)) shares.set(vault.org, await vault.releaseEach(submission.txId, me.kid));
    }),
  );
  return shares;
}

/**
 * Nothing if the record is to be opened alone: too few vaults answered, or its patient can repair a missing share that way.
 * @param {Caller} me @param {Record} record @param {Shares} shares @param {string[]} kids of the caller's keys
 */
async function keyOf(me, record, shares, kids) {
  const answers = record.keepers.filter((org) => shares.get(org)?.has(record.id));
  // After a key recovery the vaults release what was wrapped to the lost key.
  const usable = answers
    .flatMap((org) => shares.get(org)?.get(record.id) ?? [])
    .filter((it) => kids.includes(it.recipientKid));
  const lacking = answers.length - usable.length;
  if (record.keepers.length - lacking < needed(record)) throw noKey();
  if (lacking && record.owner === me.id) return undefined;
  return fromShares(me, usable, (whole, key) => unwrap(whole, record, key));
}

/** The ciphertexts that their authors' vaults send many at a time, by record id. @param {Caller} me @param {Record[]} records */
async function smallContents(me, records) {
  const small = records.filter((it) => it.size <= CONTENT_BYTES_PER_ANSWER);
  const byVault = [...grouped(small, (it) => it.org).values()];
  const parts = byVault.flatMap((some) => inParts(some, CONTENTS_PER_REQUEST, CONTENT_BYTES_PER_ANSWER));
  const fetched = await limited(parts, async (part) => {
    const sent = await attempt(() =>
      me.vault(me.gateway.home?.hospital ?? part[0].org).getMany(part.map((it) => it.cid)),
    );
    return part.map(({ id }, at) => /** @type {const} */ ([id, sent?.[at]]));
  });
  return new Map(fetched.flat());
}

/** @param {Caller} me @param {Record} record @param {Purpose} purpose */
async function storedAt(me, { id, version, created }, purpose) {
  if (version === 1) return created;
  return (await me.contracts.records.history(id, purpose)).find((it) => it.version === version)?.at ?? created;
}

/** Parts of at most `countMax` records and `bytesMax` bytes. A larger record is a part of its own.
 * @param {Record[]} records @param {number} countMax @param {number} bytesMax */
function inParts(records, countMax, bytesMax) {
  /** @type {Record[][]} */
  const parts = [];
  let bytes = 0;
  for (const record of records) {
    const part = parts.at(-1);
    bytes += record.size;
    if (part && part.length < countMax && bytes <= bytesMax) {
      part.push(record);
    } else {
      parts.push([record]);
      bytes = record.size;
    }
  }
  return parts;
}
