// Consent: a patient permits or ends, and the reader's keys follow. What is broken off can be repeated.

import { CarecordError, hasCode } from "../error.js";
import { attempt, started } from "../wire/patience.js";
import { wrap } from "../wrap.js";
import { deleteWraps, sealReadable } from "./chart.js";
import { all } from "./contracts.js";
import { accessToShare, storeWraps } from "./keepers.js";
import { priorityOf } from "./priority.js";
import { ABSENT, STATE } from "./refusals.js";
import { declareOnce, grantOnce, referOnce } from "./repeats.js";
import { review } from "./review.js";
import { inScope } from "./terms.js";

/** @import { Caller } from "./caller.js" */
/** @import { Grant, NewGrant, Referral } from "./model.js" */
/** @typedef {{ channel: string, members: string[] }} Circle */

export class Consent {
  #me;

  /** @param {Caller} me */
  constructor(me) {
    this.#me = me;
  }

  /** An operation on the caller's own channel. @template T @param {(me: Caller) => Promise<T>} work */
  #own(work) {
    return this.#me.operationFor(this.#me.id, work);
  }

  /**
   * Writes a grant; if it is to one person, what it covers is wrapped to them, apart from the records in `keyless`.
   * The same consent given twice is one grant, which ends at the later of the two ends.
   * A permit by name lifts a block on that person. `liftedBlock` is then true, and a program must tell the patient.
   * @param {Omit<NewGrant, "id"> & { id?: string }} grant
   */
  give = (grant) => this.#own(async (me) => followed(me, await grantOnce(me, grant)));

  /** Grants what was asked for. @param {string} request */
  approve = (request) =>
    this.#own(async (me) => {
      const grant = await me.contracts.consent.approve(request).catch(async (error) => {
        const grants = hasCode(error, ABSENT) ? await all(me.contracts.consent.listMine) : [];
        return grants.find((it) => it.id === request && !it.revoked) ?? Promise.reject(error);
      });
      return followed(me, grant);
    });

  /** Ends a grant, and takes back the keys that no other one covers. @param {Grant} grant */
  revoke({ id, grantee }) {
    return this.#own(async (me) => {
      await me.contracts.consent.revoke(id).catch((error) => hasCode(error, STATE) || Promise.reject(error));
      if ("subject" in grantee) await takeKeysBack(me, grantee.subject);
    });
  }

  /**
   * Revokes a permit and its referrals through another member, while all peers of the caller's organisation are down.
   * The vaults delete the reader's key shares by themselves.
   * @param {string} id
   */
  revokeWithoutHome(id) {
    return this.#me.operation(async (me) => (await me.throughOtherMember()).contracts.consent.revokeWithoutHome(id));
  }

  /**
   * Ends all of a person's access, in every circle too: their permits, their right to write and their messages.
   * @param {string} reader @param {Circle[]} [circles] the caller's, if the transport does not know them
   */
  endAccess(reader, circles) {
    return this.#own(async (me) => {
      const ended = await me.contracts.consent.endAccess(reader);
      await takeKeysBack(me, reader);
      if (me.gateway.home) await revokeInCircles(me, reader, circles ?? me.gateway.transport.circles?.() ?? []);
      return ended;
    });
  }

  /** Wraps to a reader the keys of all that they may read now; answers the records to which the caller has none. @param {string} reader */
  handKeysOn(reader) {
    return this.#own((me) => sealReadable(me, reader));
  }

  /** @param {string} reader */
  takeKeysBack(reader) {
    return this.#own((me) => takeKeysBack(me, reader));
  }

  /**
   * Refers a patient on, under a grant that allows it; the specialist accepts by `contracts.consent.acceptReferral`.
   * `keyless` are the records to which the caller has no key.
   * @param {Grant} grant the caller's @param {string} to @param {import("./priority.js").Priority} [priority] only the two sides can read it
   */
  refer({ id, purposes, until, scope, patient }, to, priority) {
    return this.#me.operationFor(patient, async (me) => {
      const referral = await referOnce(me, { grant: id, to, verbs: ["read"], purposes, until, scope }, priority);
      return { ...referral, keyless: await handOnCovered(me, referral.grant, to, purposes[0]) };
    });
  }

  /**
   * Wraps a ward's keys to the person whom their guardian has just permitted. Returns the records to which the caller has no key.
   * @param {Grant} grant @param {string} reader
   */
  handKeysOnFor = (grant, reader) =>
    this.#me.operationFor(grant.patient, (me) => handOnCovered(me, grant, reader, "PATRQT"));

  /** The priority that `refer` was given. The receiver can read it before accepting. @param {Referral} referral */
  priorityOf = (referral) => priorityOf(this.#me, referral);

  /** Gives oneself four hours, which an auditor reviews; the ledger gets SHA-256(salt ‖ reason). @param {string} patient @param {string} reason */
  breakGlass(patient, reason) {
    return declareOnce(this.#me, patient, reason);
  }

  /**
   * Records an auditor's verdict on a break-glass access. An unjustified one ends the authorisation on all channels.
   * @param {string} id @param {"justified" | "unjustified"} outcome
   */
  review = (id, outcome) => this.#me.operation((me) => review(me, id, outcome));
}

/** @param {Caller} me @param {Grant} grant */
async function followed(me, grant) {
  const { grantee, effect } = grant;
  if (!("subject" in grantee) || effect !== "permit") return { ...grant, keyless: [], liftedBlock: false };
  const [grants, keyless] = [started(all(me.contracts.consent.listMine)), await sealReadable(me, grantee.subject)];
  const isLifted = (/** @type {Grant} */ it) => isBlockOn(it, grantee.subject) && it.revoked === grant.created;
  return { ...grant, keyless, liftedBlock: (await grants).some(isLifted) };
}

/** Whether a grant is the denial by which a patient has ended a person's access. @param {Grant} grant @param {string} person */
export const isBlockOn = ({ effect, from, grantee }, person) =>
  effect === "deny" && from === 0 && "subject" in grantee && grantee.subject === person;

/** @param {Caller} me @param {string} reader */
async function takeKeysBack(me, reader) {
  const closed = started(all(me.agreed.records.listClosedTo, reader));
  const { encryptionKey } = await me.contracts.identity.get(reader);
  if (encryptionKey) await deleteWraps(me, await closed, encryptionKey.registration.kid);
}

/**
 * An ending on a home channel blocks the reader in circles at once, but those still list the permits.
 * A circle that cannot be read is skipped.
 * @param {Caller} me @param {string} reader @param {Circle[]} circles
 */
async function revokeInCircles(me, reader, circles) {
  for (const { channel, members } of circles) {
    const grants = await attempt(() => all(me.inCircle(channel, members).contracts.consent.listMine));
    for (const { id, grantee, effect, revoked } of grants ?? [])
      if (effect === "permit" && !revoked && "subject" in grantee && grantee.subject === reader)
        await me.contracts.consent.revokeInCircles(id);
  }
}

/** Returns the records to which the caller has no key: they must not keep the others from the receiver. @param {Caller} me @param {Grant} grant @param {string} to @param {import("./model.js").Purpose} purpose the caller's */
async function handOnCovered(me, grant, to, purpose) {
  const [receiver, records] = await Promise.all([me.receiver(to), all(me.contracts.records.listForMe, purpose)]);
  const unlessKeyless = (/** @type {unknown} */ error) =>
    error instanceof CarecordError && error.code === "CR-VLT-031" && error.class === "NOT_FOUND"
      ? undefined
      : Promise.reject(error);
  const [keyless, referral] = [/** @type {typeof records} */ ([]), grant.parent ? grant.id : undefined];
  for (const record of records.filter((it) => it.owner === grant.patient && inScope(grant, it))) {
    const opened = await accessToShare(me, record.id, purpose, referral).catch(unlessKeyless);
    if (opened) await storeWraps(me, opened, [await wrap(opened.dataKey, opened.record, receiver)], referral);
    else keyless.push(record);
  }
  return keyless;
}
