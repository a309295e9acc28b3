// Records: sealed and stored, listed, opened and verified, hidden, erased.

import { random, randomId } from "../bytes.js";
import { checkCard } from "../card.js";
import { joinReleased } from "../custody.js";
import { hasCode, invalid, untrusted } from "../error.js";
import { commitment, DATA_KEY_BYTES, FORMAT, open, seal } from "../seal.js";
import { attempt, patiently } from "../wire/patience.js";
import { mendCard, storeCard, withCards } from "./cards.js";
import { deleteWraps, sealChart } from "./chart.js";
import { all } from "./contracts.js";
import { access, accessToShare, handOut, needed, pairs, permitted } from "./keepers.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { Card } from "../card.js" */
/** @import { Caller } from "./caller.js" */
/** @import { Access } from "./keepers.js" */
/** @import { Purpose, Record } from "./model.js" */

/** A content is held in memory whole, and more than once. */
export const CONTENT_BYTES_MAX = 32 << 20;

/** So that what was broken off can be repeated. @param {unknown} error */
const unlessSoAlready = (error) => hasCode(error, "CR-CC-050") || Promise.reject(error);

export class Records {
  #me;

  /** @param {Caller} me */
  constructor(me) {
    this.#me = me;
  }

  /**
   * Stores a record, its data key wrapped to everyone who may read it now.
   * @param {Bytes} content @param {{ patient?: string, card?: Card, tags?: string[] }} [about] the patient is the caller unless named
   * @returns {Promise<Record>}
   */
  async add(content, { patient = this.#me.id, card, tags = [] } = {}) {
    const me = this.#me;
    if (content.length > CONTENT_BYTES_MAX)
      throw invalid(`a record takes at most ${CONTENT_BYTES_MAX} bytes here`, "`carecord record add` takes more");
    if (card) checkCard(card);
    const recipients = await me.agreed.consent.recipients(patient, tags);
    const [dataKey, binding] = [random(DATA_KEY_BYTES), { id: randomId(), version: 1 }];
    const sealed = await seal(dataKey, binding, content);
    const cid = await patiently(me.gateway.patienceMs, () => me.vault(me.org).put(sealed, binding));
    const stored = { cid, size: sealed.length, suite: FORMAT, commitment: await commitment(dataKey, content) };
    const committed = await me.noted("records:Add", { ...stored, id: binding.id, patient, dataKey: randomId(), tags });
    /** @type {Access} */
    const written = { record: committed.answer, dataKey, committed };
    try {
      await Promise.all([handOut(me, written, recipients), card && storeCard(me, written, card)]);
    } catch (error) {
      // Nobody could open it, ever.
      await attempt(() => me.contracts.records.retract(binding.id));
      throw error;
    }
    return written.record;
  }

  /** The caller's own, as patient, with their cards. */
  mine = async () => this.withCards(await all(this.#me.contracts.records.listMine), "PATRQT");

  /** Those of others that the caller may open. Their cards cost each patient an entry in the trail: see `withCards`. @param {Purpose} purpose */
  forMe = (purpose) => all(this.#me.contracts.records.listForMe, purpose);

  /** @param {Record[]} records @param {Purpose} purpose */
  withCards = (records, purpose) => withCards(this.#me, records, purpose);

  /** Gives a record its first card, as its patient or as its author who may open it; another one only as its patient. @param {string} id @param {Card} card @param {Purpose} purpose */
  async setCard(id, card, purpose) {
    checkCard(card);
    await storeCard(this.#me, await accessToShare(this.#me, id, purpose), card);
  }

  /** Asks the ledger for access; fetches, decrypts and verifies. For ETREAT two custodians give the key. @param {string} id @param {Purpose} purpose */
  async open(id, purpose) {
    const { record, dataKey, committed } = await (purpose === "ETREAT"
      ? this.#inEmergency(id)
      : this.#mended(id, purpose));
    const content = await open(dataKey, record, await this.#sealed(record));
    if ((await commitment(dataKey, content)) !== record.commitment)
      throw untrusted("the content is not the one committed on the ledger");
    return { record, content, txId: committed.txId };
  }

  /** From now on only its patient opens it, whatever was granted. @param {Record} record */
  async hide(record) {
    const readers = await this.#readers(record);
    await this.#me.contracts.records.hide(record.id).catch(unlessSoAlready);
    for (const { key } of readers) await deleteWraps(this.#me, [record], key.registration.kid);
  }

  /** Lets the grants decide again. @param {Record} record */
  async unhide(record) {
    const me = this.#me;
    await me.contracts.records.unhide(record.id).catch(unlessSoAlready);
    const agreed = await me.agreed.records.get(record.id, "PATRQT");
    for (const { subject } of await this.#readers(record)) await sealChart(me, [agreed], await me.receiver(subject));
  }

  /** Ends it for good, unless a law or an order keeps it; answers the receipts of the vaults that are there. @param {string} id */
  async erase(id) {
    const me = this.#me;
    const committed = await me.noted("records:Erase", id);
    return (
      await me.atVaults(Object.keys(me.gateway.transport.peers), 1, committed, (vault) => vault.deleteMany([id]))
    ).flat();
  }

  /** @param {Record} record */
  #readers = async (record) =>
    (await this.#me.agreed.consent.recipientsOf(record.id)).filter(({ subject }) => subject !== record.owner);

  /** A patient who opens a record stores again what a keeper has missed; a failure leaves it to the next time. @param {string} id @param {Purpose} purpose */
  async #mended(id, purpose) {
    const [me, opened] = [this.#me, await access(this.#me, id, purpose)];
    const mend = async () => {
      const record = await me.agreed.records.get(id, purpose);
      if (record.dataKey !== opened.record.dataKey) return;
      await handOut(me, { ...opened, record }, await me.agreed.consent.recipientsOf(id));
      await mendCard(me, record);
    };
    if (opened.isLacking && opened.record.owner === me.id) await attempt(mend);
    return opened;
  }

  /** @param {string} id @returns {Promise<Access>} */
  async #inEmergency(id) {
    const me = this.#me;
    const { record, committed } = await permitted(me, id, "ETREAT");
    const shares = await me.atVaults(record.keepers, needed(record), committed, (vault) =>
      vault.release("ReleaseShare", id, me.kid, committed.txId),
    );
    for (const two of pairs(shares)) {
      const dataKey = await attempt(() => joinReleased(two, record, me.keys[0], committed.txId));
      if (dataKey) return { record, dataKey, committed };
    }
    throw untrusted("the custodians' shares do not belong together");
  }

  /** From the vault of who wrote it, or from one that has a copy. @param {Record} record */
  #sealed({ org, cid }) {
    const me = this.#me;
    return patiently(me.gateway.patienceMs, () =>
      me
        .vault(org)
        .get(cid)
        .catch(async (error) => {
          for (const other of Object.keys(me.gateway.transport.peers).filter((it) => it !== org)) {
            const copy = await attempt(() => me.vault(other).get(cid));
            if (copy) return copy;
          }
          throw error;
        }),
    );
  }
}
