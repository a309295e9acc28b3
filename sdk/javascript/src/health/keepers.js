// A record's data key at its keepers: of each wrap, each of three vaults has one share, and any two open it.

import { NEEDED } from "../crypto/shares.js";
import { custodianId, sealShare } from "../custody.js";
import { CarecordError, hasCode, untrusted } from "../error.js";
import { attempt, patiently, started } from "../wire/patience.js";
import { inShares, join, kidOf, unwrap, wrap } from "../wrap.js";
import { accessing, unlessOvertaken } from "./accessing.js";
import { sealedOf } from "./contents.js";
import { call, parsed } from "./contracts.js";
import { orLost } from "./losses.js";
import { unlessOlderPeer } from "./refusals.js";
import { verified } from "./registration.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { EncryptionKey } from "../crypto/x25519.js" */
/** @import { Committed } from "../gateway.js" */
/** @import { Submission } from "../submission.js" */
/** @import { Vault } from "../vault.js" */
/** @import { Wrap } from "../wrap.js" */
/** @import { Caller } from "./caller.js" */
/** @import { Attempt, Custodian, Purpose, Recipient, Record } from "./model.js" */
/** @typedef {{ record: Record, dataKey: Bytes, committed: Committed }} Access a data key, and the transaction by which one has it */
/** @typedef {Omit<Access, "committed"> & { committed?: Committed }} Keyed the same without a transaction to wait for */
/** @typedef {{ referral?: string }} Passing says that a key is only passed on */

/** How many of a record's keepers open it. @param {Record} record */
export const needed = (record) => Math.min(record.keepers.length, NEEDED);

/**
 * Submits the attempt to open a record, and adds what `fetch` gets from the vaults meanwhile. A refusal is on the ledger, as a permit is.
 * @template T @param {Caller} me @param {string} id @param {Purpose} purpose @param {Passing | undefined} passing
 * @param {(record: Record, submission: Submission) => Promise<T>} fetch
 */
export function ifPermitted(me, id, purpose, passing, fetch) {
  /** @type {[string, ...unknown[]]} */
  const toRead = ["records:OpenAndGet", id, purpose];
  /** @type {typeof toRead} */
  const toPass = ["records:OpenToPass", id, purpose, passing?.referral];
  /** @type {Attempt | undefined} */
  let last;
  const unlessDenied = async (/** @type {Attempt} */ answer, /** @type {Submission} */ submission) => {
    last = answer;
    const { record } = answer;
    if (record?.id !== id) throw denied(submission.txId);
    return { record, ...(await fetch(record, submission)) };
  };
  const once = async () => {
    const passed = passing && (await accessing(me, toPass, unlessDenied).catch(unlessOlderPeer));
    const { committed, fetched } = passed ?? (await accessing(me, toRead, unlessDenied));
    return { ...(await fetched), committed };
  };
  return unlessOvertaken(once, () => isOvertaken(me, passing ? toPass : toRead, last));
}

/**
 * A vault gives no reason for a refusal. So this asks each holder's peer what it would decide now, which logs nothing.
 * @param {Caller} me @param {[string, ...unknown[]]} request @param {Attempt} [permit]
 */
async function isOvertaken(me, [name, ...args], permit) {
  if (!permit?.record) return false;
  const differs = async (/** @type {string} */ org) => {
    /** @type {Attempt} */
    const { access } = parsed(await me.gateway.evaluateAt(org, call(name, args)));
    return access.decision !== "permit" || access.epoch > permit.access.epoch || access.version > permit.access.version;
  };
  return (await Promise.all(permit.record.keepers.map((org) => differs(org).catch(() => false)))).includes(true);
}

/** The ledger denied an access. @param {string} txId */
export function denied(txId) {
  const hint = "ask the patient for consent; this attempt is on the ledger";
  return new CarecordError("CR-VLT-031", "no access to this record", { class: "PERMISSION_DENIED", txId, hint });
}

/** The ledger permits an access, and the vaults have no key for it. */
export function noKey() {
  const hint =
    "a keeper may be away; else the key is delivered when the record's patient or author next lists their records";
  return new CarecordError("CR-VLT-031", "too few vaults have a key to this record for this reader", {
    class: "NOT_FOUND",
    hint,
  });
}

/** `isLacking`: a keeper that is there has no share for the caller. @param {Caller} me @param {string} id @param {Purpose} purpose @param {Passing} [passing] @returns {Promise<Access & { isLacking: boolean }>} */
export const access = (me, id, purpose, passing) =>
  ifPermitted(me, id, purpose, passing, (record, submission) => releasedKey(me, record, submission));

/** The same, with the download of the ciphertext, which starts while the access commits. @param {Caller} me @param {string} id @param {Purpose} purpose */
export const accessToRead = (me, id, purpose) =>
  ifPermitted(me, id, purpose, undefined, async (record, submission) => ({
    sealed: started(sealedOf(me, record).catch(orLost(me, record))),
    ...(await releasedKey(me, record, submission).catch(orLost(me, record))),
  }));

/** @param {Caller} me @param {Record} record @param {Submission} submission */
async function releasedKey(me, record, submission) {
  let isLacking = false;
  const lacking = () => {
    isLacking = true;
    throw noKey();
  };
  // After a key recovery the vaults release what was wrapped to the lost key.
  const kids = await Promise.all(me.keys.map((key) => kidOf(key.public)));
  const shares = await me.atVaults(record.keepers, needed(record), submission, (vault) =>
    vault.release("ReleaseWrap", record.id, me.kid, submission.txId).then(
      (share) => (kids.includes(share.recipientKid) ? share : lacking()),
      (error) => (hasCode(error, "CR-VLT-031") ? lacking() : Promise.reject(error)),
    ),
  );
  const dataKey = await fromShares(me, shares, (whole, key) => unwrap(whole, record, key));
  if (!dataKey) throw untrusted("what the vaults released does not fit together");
  return { dataKey, isLacking };
}

/** The same for who hands the key on. @param {Caller} me @param {string} id @param {Purpose} purpose @param {string} [referral] */
export async function accessToShare(me, id, purpose, referral) {
  const opened = await access(me, id, purpose, { referral });
  await checkKeepers(me, opened.record, purpose);
  return opened;
}

/** More than one peer must name the vaults that get shares. @param {Caller} me @param {Record} record @param {Purpose} purpose */
export async function checkKeepers(me, { id, keepers }, purpose) {
  const agreed = await me.agreed.records.get(id, purpose);
  if (`${agreed.keepers}` !== `${keepers}`) throw untrusted("a peer names other keepers of the record than others do");
  const { home, router } = me.gateway;
  if (home && agreed.owner !== me.id) await router?.locator.checkOnlyOn(me.gateway.on(), home, id);
}

/**
 * What the first two shares that belong together open, with one of the caller's keys.
 * @template T
 * @param {Pick<Caller, "keys">} me @param {Wrap[]} shares @param {(whole: Wrap, key: EncryptionKey) => Promise<T>} open
 */
export async function fromShares(me, shares, open) {
  for (const [one, other] of [...pairs(shares), ...shares.filter((it) => !it.share).map((whole) => [whole])]) {
    for (const key of me.keys) {
      const opened = await attempt(() => open(other ? join(one, other) : one, key));
      if (opened) return opened;
    }
  }
  return undefined;
}

/** @param {Wrap[]} shares @returns {[Wrap, Wrap][]} */
export const pairs = (shares) =>
  shares.flatMap((one, at) => shares.slice(at + 1).map((other) => /** @type {[Wrap, Wrap]} */ ([one, other])));

/** A wrap for each reader whose key is usable. @param {Caller} me @param {Keyed} keyed @param {Recipient[]} recipients */
export async function wrapsFor(me, { record, dataKey }, recipients) {
  const { channel } = me.gateway.transport;
  // One reader's bad key must not keep a patient from having records; the patient's own must be good.
  const wrapping = recipients.map(({ subject, key }) => {
    const wrapped = async () => wrap(dataKey, record, await verified(channel, subject, key));
    return subject === record.owner ? wrapped() : attempt(wrapped);
  });
  return (await Promise.all(wrapping)).filter((it) => it !== undefined);
}

/** The break-glass shares of a key. @param {Caller} me @param {Keyed} keyed @param {Custodian[]} custodians */
export function custodySharesFor(me, { record, dataKey }, custodians) {
  const { channel } = me.gateway.transport;
  const sealing = (custodians.length < NEEDED ? [] : custodians).map(async ({ org, share, key }) =>
    sealShare(dataKey, record, share, await verified(channel, await custodianId(org), key)),
  );
  return Promise.all(sealing);
}

/** Wraps the key of a version that was just written to everyone who may read it, and to the custodians. @param {Caller} me @param {Keyed} written @param {Recipient[] | Promise<Recipient[]>} recipients */
export async function handOut(me, written, recipients) {
  const wraps = await Promise.all([
    Promise.resolve(recipients).then((readers) => wrapsFor(me, written, readers)),
    me.agreed.consent.custodians(written.record.id).then((custodians) => custodySharesFor(me, written, custodians)),
  ]);
  await storeWraps(me, { ...written, isNew: true }, wraps.flat());
}

/** Of a whole wrap each keeper gets a share; what is a share already goes to its keeper. @param {Caller} me @param {Keyed & { isNew?: boolean }} opened @param {Wrap[]} wraps @param {string} [referral] */
export async function storeWraps(me, { record, dataKey, committed, isNew }, wraps, referral) {
  const { id, keepers } = record;
  const shares = (
    await Promise.all(wraps.map((it) => (it.share ? [it] : inShares(it, dataKey, keepers.length))))
  ).flat();
  const keptAt = (/** @type {number} */ place) => shares.filter(({ share }) => !share || share === place + 1);
  const write = { committed, isNew, readers: wraps.map((it) => it.recipientKid) };
  await storeSafely(me, [record], write, (vault, place) => vault.putWraps(id, keptAt(place), referral));
}

/**
 * Stores key shares so that they survive the loss of any one vault (decision 83).
 * @param {Caller} me @param {Record[]} records with the same keepers
 * @param {{ committed?: Committed, isNew?: boolean, readers: string[] }} write `isNew` if only one vault may have the ciphertext so far, and the readers' key ids
 * @param {(vault: Vault, place: number) => Promise<void>} store
 */
export async function storeSafely(me, records, { committed, isNew = false, readers }, store) {
  const [{ keepers }, ids] = [records[0], records.map((it) => it.id)];
  const write = async () => {
    const confirmed = await me.atVaults(keepers, needed(records[0]), committed, (vault, place) =>
      store(vault, place).then(() => vault.org),
    );
    if (keepers.length === 1) return;
    const present = keepers.filter((it) => confirmed.includes(it));
    const absent = keepers.filter((it) => !confirmed.includes(it));
    const asked = present.length <= NEEDED ? present : present.slice(0, isNew ? 1 : 0);
    await Promise.all(asked.map((org, place) => me.vault(org).protect(ids, absent, isNew && place === 0, readers)));
  };
  await patiently(me.gateway.patienceMs, write, (error) => error.transient);
}
