// Storing a record, in an order that no interruption can spoil (decision 46):
// upload and endorse, store the readers' and the custodians' shares as pending, commit, ask who may read now, store their shares.
// A grant that was committed before the record is in that answer. One that is committed later finds the record and hands its key on.

import { random, randomId } from "../bytes.js";
import { sealCard } from "../card.js";
import { contentId } from "../content.js";
import { hasCode, untrusted } from "../error.js";
import { commitment, DATA_KEY_BYTES, FORMAT, seal } from "../seal.js";
import { attempt, patiently, pause, started } from "../wire/patience.js";
import { inShares } from "../wrap.js";
import { agreedUnlessOlder } from "./agreed.js";
import { checkMessage, storeSealedCard } from "./cards.js";
import { call, parsed } from "./contracts.js";
import { access, custodySharesFor, handOut, needed, wrapsFor } from "./keepers.js";
import { TAKEN, unlessAbsent } from "./refusals.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { Card } from "../card.js" */
/** @import { Vault } from "../vault.js" */
/** @import { Caller } from "./caller.js" */
/** @import { Custodian, Recipient, Record } from "./model.js" */
/** @typedef {{ id: string, dataKey: Bytes, content: Bytes, patient: string, tags: string[], card?: Card }} Draft */
/** @typedef {{ readers: Recipient[], custodians: Custodian[] }} Receivers */

/** Wraps of one version that a vault takes before it is committed. One of them is its break-glass share. */
const PENDING_WRAPS_MAX = 32;
/** The pauses before a vault is offered pending shares again: its peer may not know a new author yet. */
const PENDING_PAUSES_MS = [200, 200];

/**
 * Stores a record, or finishes the one that an earlier call with this id, or the same call in this process, was interrupted with.
 * @param {Caller} caller @param {Bytes} content @param {{ id?: string, patient: string, tags: string[], card?: Card }} about
 */
export function storeRecord(caller, content, about) {
  const makePlan = () => ({ id: about.id ?? randomId(), dataKey: random(DATA_KEY_BYTES) });
  return caller.resumable("record", [JSON.stringify(about), content], makePlan, async (me, plan, isRepeat) => {
    const draft = { ...about, ...plan, content };
    if (!isRepeat && !about.id) return addNew(me, draft);
    // If the id is taken only now, the earlier transaction was still on its way.
    const orResumed = async (/** @type {unknown} */ error) =>
      (hasCode(error, TAKEN) && (await resumed(me, draft))) || Promise.reject(error);
    return (await resumed(me, draft)) ?? addNew(me, draft).catch(orResumed);
  });
}

/** @param {Caller} me @param {Draft} draft @returns {Promise<Record>} */
async function addNew(me, { id, dataKey, content, patient, tags, card }) {
  const readers = started(me.agreed.consent.recipients(patient, tags));
  const custodians = started(custodiansFor(me, patient, tags, id));
  await checkMessage(me, patient, card);
  const draft = { dataKey, content, card, readers: await readers, custodians: await custodians };
  return storeVersion(me, { id, version: 1 }, draft, ["records:Add", { patient, tags }]);
}

/** None if either peer is of an older release: the shares then follow the commit. @param {Caller} me @param {[patient: string, tags: string[], id: string]} args @returns {Promise<Custodian[]>} */
async function custodiansFor(me, ...args) {
  const answer = await agreedUnlessOlder(me.gateway, call("consent:CustodiansFor", args));
  return answer ? parsed(answer) : [];
}

/**
 * @param {Caller} me @param {{ id: string, version: number }} binding
 * @param {Pick<Draft, "dataKey" | "content" | "card"> & Receivers} draft
 * @param {[string, object]} commit the function, and the fields that only it takes @returns {Promise<Record>}
 */
export async function storeVersion(me, binding, { dataKey, content, card, readers, custodians }, [name, fields]) {
  const { id } = binding;
  const [sealed, sealedCard] = [
    await seal(dataKey, binding, content),
    card && (await sealCard(dataKey, binding, card)),
  ];
  const vault = me.vault(me.gateway.home?.hospital ?? me.org);
  const upload = started(patiently(me.gateway.patienceMs, () => vault.put(sealed, binding)));
  const cid = await contentId(sealed);
  const stored = { cid, size: sealed.length, suite: FORMAT, commitment: await commitment(dataKey, content) };
  let pendingAt = 0;
  const add = call(name, [{ ...stored, id, dataKey: randomId(), ...fields }]);
  const committed = await me.gateway.submit(add, async (endorsed) => {
    await upload;
    pendingAt = await storePending(me, { record: parsed(endorsed), dataKey }, { readers, custodians }, sealedCard);
  });
  /** @type {Record} */
  const record = parsed(committed.result);
  try {
    await handOutNow(me, { record, dataKey, committed }, readers);
    if (sealedCard && pendingAt < record.keepers.length) await storeSealedCard(me, record, sealedCard, committed);
  } catch (error) {
    // Vaults of an older release take no key before the commit, so nobody could ever open it.
    if (pendingAt < needed(record) && binding.version === 1) await attempt(() => me.contracts.records.retract(id));
    throw error;
  }
  return record;
}

/**
 * Gives each keeper of an endorsed record its shares for the first readers and for break-glass access, and the card; returns how many took them.
 * @param {Caller} me @param {{ record: Record, dataKey: Bytes }} endorsed @param {Receivers} receivers @param {Bytes} [card] sealed
 */
async function storePending(me, { record, dataKey }, { readers, custodians }, card) {
  const { keepers } = record;
  await checkEndorsedKeepers(me, record);
  const rank = (/** @type {Recipient} */ { subject }) => [me.id, record.owner].lastIndexOf(subject);
  const first = [...readers].sort((one, other) => rank(other) - rank(one)).slice(0, PENDING_WRAPS_MAX - 1);
  const wraps = await wrapsFor(me, { record, dataKey }, first);
  const shares = await Promise.all(wraps.map((it) => inShares(it, dataKey, keepers.length)));
  const custody = await custodySharesFor(me, { record, dataKey }, custodians);
  const offer = async (/** @type {Vault} */ vault, /** @type {number} */ place) => {
    const kept = [...shares.map((it) => it[place]), ...custody.filter((it) => it.share === place + 1)];
    const store = () => vault.storePending(record, kept, card);
    for (const ms of PENDING_PAUSES_MS) {
      const isStored = await store().catch((error) =>
        hasCode(error, "CR-VLT-031") ? undefined : Promise.reject(error),
      );
      if (isStored !== undefined) return isStored;
      await pause(ms);
    }
    return store();
  };
  return (await me.atVaults(keepers, needed(record), undefined, offer)).filter(Boolean).length;
}

/** Only the gateway vouches for these keepers. It must not get enough shares into one vault to open a wrap. @param {Caller} me @param {Record} record */
export async function checkEndorsedKeepers(me, { keepers }) {
  const distinct = keepers.length === 1 ? (await me.agreed.identity.orgs()).length : new Set(keepers).size;
  if (distinct !== keepers.length) throw untrusted("a peer names too few keepers of the record");
}

/** To everyone who may read the committed record now, and to `more`. @param {Caller} me @param {Parameters<typeof handOut>[1]} written @param {Recipient[]} more */
async function handOutNow(me, written, more) {
  const withMore = (/** @type {Recipient[]} */ now) => [
    ...new Map([...more, ...now].map((it) => [it.subject, it])).values(),
  ];
  await handOut(me, written, me.agreed.consent.recipientsOf(written.record.id).then(withMore));
}

/** The record that an earlier call with this draft has committed, with its key handed out. @param {Caller} me @param {Draft} draft */
async function resumed(me, draft) {
  const { id, content, patient, tags } = draft;
  const record = await me.agreed.records.authored(id).catch(unlessAbsent);
  if (!record) return undefined;
  const size = (await seal(random(DATA_KEY_BYTES), record, content)).length;
  const [is, ought] = [
    [record.owner, record.author, record.tags, record.version, record.status, record.size],
    [patient, me.id, tags, 1, "active", size],
  ];
  if (JSON.stringify(is) !== JSON.stringify(ought)) return undefined;
  const fits = async (/** @type {Bytes} */ key) => (await commitment(key, content)) === record.commitment;
  const dataKey = (await fits(draft.dataKey)) ? draft.dataKey : await ownKeyTo(me, record);
  // The patient's client delivers what is missing.
  if (!dataKey) return record;
  if (!(await fits(dataKey))) return undefined;
  await handOutNow(me, { record, dataKey }, await me.agreed.consent.recipients(patient, tags));
  return record;
}

/** The data key of a record, if its writer may read it. @param {Caller} me @param {Record} record */
async function ownKeyTo(me, { id, owner }) {
  const purpose = owner === me.id ? "PATRQT" : "TREAT";
  const { decision } = await me.contracts.consent.check(id, purpose);
  return decision === "permit" ? (await access(me, id, purpose)).dataKey : undefined;
}
