// Records: sealed and stored, listed, opened and verified, hidden, erased.

import { checkCard } from "../card.js";
import { isOffice } from "../custody.js";
import { hasCode, invalid } from "../error.js";
import { attempt } from "../wire/patience.js";
import { openMany } from "./batches.js";
import { mendCard, storeCard, withCards } from "./cards.js";
import { deleteWraps, sealChart } from "./chart.js";
import { decrypted } from "./contents.js";
import { all } from "./contracts.js";
import { deliver, deliverAside } from "./delivery.js";
import { reclaimKeys, reclaimLinked, withEmergencyShares } from "./emergency.js";
import { accessToRead, accessToShare, handOut, ifPermitted } from "./keepers.js";
import { readableHere } from "./listing.js";
import { orLost } from "./losses.js";
import { withReading } from "./reading.js";
import { ABSENT, STATE, unlessAbsent } from "./refusals.js";
import { storeRecord } from "./storing.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { Card } from "../card.js" */
/** @import { Caller } from "./caller.js" */
/** @import { Purpose, Record } from "./model.js" */

/** A content is held in memory whole, and more than once. */
export const CONTENT_BYTES_MAX = 32 << 20;

export class Records {
  #me;

  /** @param {Caller} me */
  constructor(me) {
    this.#me = me;
  }

  /**
   * Stores a record, its data key wrapped to everyone who may read it now.
   * After an error with an effect, the same call in this process finishes that record; with the same `id` it does so anywhere.
   * @param {Bytes} content @param {{ patient?: string, card?: Card, tags?: string[], id?: string }} [about] the patient is the caller unless named
   * @returns {Promise<Record>}
   */
  async add(content, { patient = this.#me.id, card, tags = [], id } = {}) {
    if (content.length > CONTENT_BYTES_MAX)
      throw invalid(`a record takes at most ${CONTENT_BYTES_MAX} bytes here`, "`carecord record add` takes more");
    if (card) checkCard(card);
    return this.#me.forPatient(patient, (me) => storeRecord(me, content, { id, patient, tags, card }));
  }

  /** The caller's own, as patient, with their cards. Keys that their readers lack are delivered. */
  mine = async () => {
    const records = await all(this.#me.contracts.records.listMine);
    await reclaimLinked(this.#me);
    await deliverAside(this.#me, records, "PATRQT");
    return this.withCards(records, "PATRQT");
  };

  /**
   * Those of others that the caller may open. Their cards cost each patient an entry in the trail: see `withCards`.
   * Missing keys of those that the caller wrote are delivered.
   * @param {Purpose} purpose
   */
  forMe = async (purpose) => {
    const records = await all(this.#me.contracts.records.listForMe, purpose);
    await deliverAside(this.#me, records, purpose);
    return records;
  };

  /** The same for some patients only. Their channels have to answer. @param {string[]} patients @param {Purpose} purpose */
  ofPatients = async (patients, purpose) => {
    const here = (/** @type {Caller} */ me, /** @type {string[]} */ some) => readableHere(me, some, purpose);
    const records =
      patients.length === 1
        ? await this.#me.forPatient(patients[0], (me) => here(me, patients))
        : (await this.#me.perChannel(patients, (id) => id, here)).flat();
    await deliverAside(this.#me, records, purpose);
    return records;
  };

  /**
   * Delivers the keys that readers and custodians lack: of the caller's own records for PATRQT, else of those that the caller wrote
   * and may open for `purpose`. Returns the ids of the caller's own records to which the caller has no key.
   * @param {Purpose} [purpose]
   */
  deliverKeys(purpose = "PATRQT") {
    return this.#me.operation(async (me) => {
      const { listMine, listForMe } = me.contracts.records;
      const records = await (purpose === "PATRQT" ? all(listMine) : all(listForMe, purpose));
      if (purpose === "PATRQT") await reclaimLinked(me);
      return deliver(me, records, purpose);
    });
  }

  /** Fetches the keys of records that came from a linked account. Returns true if there was such an account. */
  reclaimLinked = () => reclaimLinked(this.#me);

  /** Fetches the keys of a ward's earlier records for their guardian. Returns the ids of those that stay closed. @param {string} ward */
  reclaimKeys = (ward) => this.#me.operation((caller) => caller.forPatient(ward, (me) => reclaimKeys(me, ward)));

  /** @param {Record[]} records @param {Purpose} purpose */
  withCards = (records, purpose) => withCards(this.#me, records, purpose);

  /** Gives a record its first card, as its patient or as its author who may open it; another one only as its patient. @param {string} id @param {Card} card @param {Purpose} purpose */
  async setCard(id, card, purpose) {
    checkCard(card);
    await this.#me.operation((caller) =>
      caller.forObject("record", id, async (me) => storeCard(me, await accessToShare(me, id, purpose), card)),
    );
  }

  /** Asks the ledger for access; fetches, decrypts and verifies. For ETREAT two custodians give the key. @param {string} id @param {Purpose} purpose */
  async open(id, purpose) {
    return withReading(await this.#me.forObject("record", id, (me) => new Records(me).#openHere(id, purpose)));
  }

  /** @param {string} id @param {Purpose} purpose */
  async #openHere(id, purpose) {
    if (purpose === "ETREAT") return this.#inEmergency(id);
    const { record, dataKey, committed, sealed } = await this.#mended(id, purpose);
    const content = await decrypted(dataKey, record, await sealed);
    return { record, content, txId: committed.txId };
  }

  /**
   * Opens listed records with one transaction for up to 500 of a patient, and yields a result for each, patient by patient.
   * Each record is decided as by `open`, and has its own entry in the audit log. One that is denied, has no key or is damaged
   * yields `{ id, error }` and does not affect the others.
   * @param {Record[]} records @param {Purpose} purpose
   */
  openMany(records, purpose) {
    return openMany(this.#me, records, purpose, (me, id) => new Records(me).#openHere(id, purpose));
  }

  /** From now on only its patient opens it, whatever was granted. @param {Record} record */
  hide(record) {
    return this.#me.operationFor(this.#me.id, async (me) => {
      const readers = await readersOf(me, record);
      await setHidden(me, record, true);
      for (const { key } of readers) await deleteWraps(me, [record], key.registration.kid);
    });
  }

  /** Lets the grants decide again. @param {Record} record */
  unhide(record) {
    return this.#me.operationFor(this.#me.id, async (me) => {
      await setHidden(me, record, false);
      const agreed = await me.agreed.records.get(record.id, "PATRQT");
      for (const { subject } of await readersOf(me, record)) await sealChart(me, [agreed], await me.receiver(subject));
    });
  }

  /** Ends it for good, unless a law or an order keeps it; answers the receipts of the vaults that are there, also for one that is erased already. @param {string} id */
  erase(id) {
    const erase = async (/** @type {Caller} */ me) => {
      const committed = await me.noted("records:Erase", id).catch(async (error) => {
        const left = hasCode(error, ABSENT) ? await me.agreed.records.tombstone(id).catch(unlessAbsent) : undefined;
        return left?.owner === me.id ? undefined : Promise.reject(error);
      });
      const orgs = Object.keys(me.gateway.transport.peers);
      return (await me.atVaults(orgs, 1, committed, (vault) => vault.deleteMany([id]))).flat();
    };
    return this.#me.operation((me) => me.forObject("record", id, erase));
  }

  /** A patient who opens a record stores again what a keeper has missed; a failure leaves it to the next time. @param {string} id @param {Purpose} purpose */
  async #mended(id, purpose) {
    const opened = await accessToRead(this.#me, id, purpose);
    const mend = async (/** @type {Caller} */ me) => {
      const record = await me.agreed.records.get(id, purpose);
      if (record.dataKey !== opened.record.dataKey) return;
      await handOut(me, { ...opened, record }, await me.agreed.consent.recipientsOf(id));
      await mendCard(me, record);
    };
    if (opened.isLacking && opened.record.owner === this.#me.id)
      await attempt(() => this.#me.aside().forPatient(this.#me.id, mend));
    return opened;
  }

  /** @param {string} id */
  async #inEmergency(id) {
    const me = this.#me;
    const { record, content, committed } = await ifPermitted(me, id, "ETREAT", undefined, (record, submission) =>
      withEmergencyShares(me, record, submission).catch(orLost(me, record)),
    );
    return { record, content, txId: committed.txId };
  }
}

/** @param {Caller} me @param {Record} record */
const readersOf = async (me, { id, owner }) =>
  (await me.agreed.consent.recipientsOf(id)).filter(({ subject }) => subject !== owner && !isOffice(subject));

/** Changes the ledger, unless it says so already. @param {Caller} me @param {Record} record @param {boolean} hidden */
async function setHidden(me, { id }, hidden) {
  const { hide, unhide, get } = me.contracts.records;
  await (hidden ? hide : unhide)(id).catch(async (error) => {
    if (!hasCode(error, STATE) || (await get(id, "PATRQT")).hidden !== hidden) throw error;
  });
}
