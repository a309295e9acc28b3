// Consent: a patient permits or ends, and the reader's keys follow. What is broken off can be repeated.

import { hex, randomId } from "../bytes.js";
import { sha256 } from "../crypto/hash.js";
import { wrap } from "../wrap.js";
import { deleteWraps, idsOf, sealChart } from "./chart.js";
import { all } from "./contracts.js";
import { accessToShare, storeWraps } from "./keepers.js";

/** @import { Caller } from "./caller.js" */
/** @import { Grant, NewGrant, Record } from "./model.js" */

export class Consent {
  #me;

  /** @param {Caller} me */
  constructor(me) {
    this.#me = me;
  }

  /** Writes a grant; if it is to one person, what it covers is wrapped to them, apart from the records in `keyless`. @param {Omit<NewGrant, "id">} grant */
  give = async (grant) => this.#followed(await this.#me.contracts.consent.grant({ id: randomId(), ...grant }));

  /** Grants what was asked for. @param {string} request */
  approve = async (request) => this.#followed(await this.#me.contracts.consent.approve(request));

  /** Ends a grant, and takes back the keys that no other one covers. @param {Grant} grant */
  async revoke({ id, grantee }) {
    await this.#me.contracts.consent.revoke(id);
    if ("subject" in grantee) await this.takeKeysBack(grantee.subject);
  }

  /** Wraps to a reader the keys of all that they may read now; answers the records to which the caller has none. @param {string} reader */
  async handKeysOn(reader) {
    const me = this.#me;
    const [records, to] = await Promise.all([all(me.agreed.records.listMine), me.receiver(reader)]);
    // Asked second, so that it knows every record of the first list.
    const closed = new Set(idsOf(await all(me.agreed.records.listClosedTo, reader)));
    return sealChart(
      me,
      records.filter((it) => !closed.has(it.id) && !it.hidden && it.status === "active"),
      to,
    );
  }

  /** @param {string} reader */
  async takeKeysBack(reader) {
    const me = this.#me;
    const { encryptionKey } = await me.contracts.identity.get(reader);
    if (encryptionKey)
      await deleteWraps(me, await all(me.agreed.records.listClosedTo, reader), encryptionKey.registration.kid);
  }

  /** Refers a patient on, under a grant that allows it; the specialist accepts by `contracts.consent.acceptReferral`. @param {Grant} grant the caller's @param {string} to */
  async refer(grant, to) {
    const me = this.#me;
    const { id, purposes, until, scope, patient } = grant;
    const referral = await me.contracts.consent.refer({
      id: randomId(),
      grant: id,
      to,
      verbs: ["read"],
      purposes,
      until,
      scope,
    });
    const [receiver, records] = await Promise.all([me.receiver(to), all(me.contracts.records.listForMe, purposes[0])]);
    for (const { id } of records.filter((it) => it.owner === patient && inScope(referral.grant, it))) {
      const opened = await accessToShare(me, id, purposes[0]);
      await storeWraps(me, opened, [await wrap(opened.dataKey, opened.record, receiver)], referral.grant.id);
    }
    return referral;
  }

  /** Gives oneself four hours, which an auditor reviews; the ledger gets SHA-256(salt ‖ reason). @param {string} patient @param {string} reason */
  async breakGlass(patient, reason) {
    const salt = randomId();
    const emergency = { id: randomId(), patient, reason: hex(await sha256([salt, reason])), full: true };
    return { grant: await this.#me.contracts.consent.breakGlass(emergency), salt };
  }

  /** @param {Grant} grant */
  async #followed(grant) {
    const { grantee, effect } = grant;
    return {
      ...grant,
      keyless: "subject" in grantee && effect === "permit" ? await this.handKeysOn(grantee.subject) : [],
    };
  }
}

/** @param {Grant} grant @param {Record} record */
function inScope({ scope }, { id, tags, created }) {
  const tagged = (/** @type {string[]} */ some) => some.some((tag) => tags.includes(tag));
  return (
    (!scope.records.length || scope.records.includes(id)) &&
    (!scope.tags.length || tagged(scope.tags)) &&
    !scope.exceptRecords.includes(id) &&
    !tagged(scope.exceptTags) &&
    (scope.createdFrom ?? created) <= created &&
    created < (scope.createdUntil ?? Number.POSITIVE_INFINITY)
  );
}
