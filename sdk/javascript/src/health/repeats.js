// The same consent, given twice, is one grant; the same referral is one referral (decision 46).
// Their ids follow from the terms, a counter and a secret of the giver's. So a repeat finds what the first call made, and two calls
// at once cannot both be committed. The Rust SDK derives the same ids.

import { hex, randomId } from "../bytes.js";
import { hmac, sha256 } from "../crypto/hash.js";
import { CarecordError, hasCode } from "../error.js";
import { mainOf } from "../routing/names.js";
import { all } from "./contracts.js";
import { withPriority } from "./priority.js";
import { LIMIT, TAKEN, unlessAbsent } from "./refusals.js";
import { termsOf } from "./terms.js";

/** @import { Caller } from "./caller.js" */
/** @import { Grant, NewGrant, NewReferral } from "./model.js" */

const IDS = "carecord-consent-ids-v1";
/** After so many emergencies with one patient and reason, the ids are random. */
const DECLARATIONS_MAX = 16;

/**
 * Writes a grant unless the caller has given the same consent and it still holds; extends that one if this one ends later.
 * With an id, it is that grant or none.
 * @param {Caller} me @param {Omit<NewGrant, "id"> & { id?: string }} wish @returns {Promise<Grant>}
 */
export function grantOnce(me, wish) {
  const { id } = wish;
  return (id ? me.contracts.consent.grant({ ...wish, id }) : grantByTerms(me, wish)).catch(async (error) => {
    if (!hasCode(error, TAKEN)) throw error;
    // The earlier transaction was still on its way.
    if (!id) return grantByTerms(me, wish);
    const written = (await all(me.contracts.consent.listMine)).find((it) => it.id === id);
    const isSamePeriod = written?.until === wish.until && (wish.from ?? written.from) === written.from;
    return isSamePeriod && holdsAs(me, written, wish) ? written : Promise.reject(error);
  });
}

/** Makes a referral, unless one of the caller's on the same terms has not ended. @param {Caller} me @param {Omit<NewReferral, "id">} wish @param {import("./priority.js").Priority} [priority] */
export async function referOnce(me, wish, priority) {
  const receiver = priority && (await me.receiver(wish.to));
  const terms = termsOf({ ...wish, grantee: { subject: wish.to } });
  const idFor = await ids(me, `${wish.grant} ${wish.until} ${terms}`);
  const find = (/** @type {string} */ id) => me.contracts.consent.getReferral(id).catch(unlessAbsent);
  for (let number = 0; ; number++) {
    const plain = await idFor(number);
    const id = receiver ? await withPriority(plain, priority, me.keys[0], receiver.public) : plain;
    const earlier = await find(id);
    if (earlier?.status === "ended") continue;
    const orFound = async (/** @type {unknown} */ error) =>
      (hasCode(error, TAKEN) && (await find(id))) || Promise.reject(error);
    return earlier ?? me.contracts.consent.refer({ ...wish, id }).catch(orFound);
  }
}

/** Declares an emergency, unless the caller's with this reason is still running. @param {Caller} me @param {string} patient @param {string} reason */
export async function declareOnce(me, patient, reason) {
  const saltOf = async (/** @type {string} */ id) => (await ids(me, `salt ${id}`))(0);
  const declare = async (/** @type {string} */ id) => {
    const salt = await saltOf(id);
    const emergency = { id, patient, reason: hex(await sha256([salt, reason])), full: true };
    return { grant: await me.contracts.consent.breakGlass(emergency), salt };
  };
  const idFor = await ids(me, `emergency ${patient} true ${reason}`);
  const series = await Promise.all(Array.from({ length: DECLARATIONS_MAX }, (_, number) => idFor(number)));
  for (const id of series) {
    try {
      return await declare(id);
    } catch (error) {
      if (!hasCode(error, TAKEN) && !hasCode(error, LIMIT)) throw error;
      const running = await me.forPatient(patient, (there) => all(there.contracts.consent.listForMe));
      const grant = running.find((it) => it.patient === patient && series.includes(it.id));
      if (grant) return { grant, salt: await saltOf(grant.id) };
      if (hasCode(error, LIMIT)) throw error;
    }
  }
  return declare(randomId());
}

/** @param {Caller} me @param {Omit<NewGrant, "id">} wish @returns {Promise<Grant>} */
async function grantByTerms(me, wish) {
  const grants = new Map((await all(me.contracts.consent.listMine)).map((it) => [it.id, it]));
  // A grant from before a key rotation has an id of the former key.
  const series = await Promise.all(
    me.keys.map(async (key) => {
      const idFor = await ids(me, `${me.id} ${wish.from ?? ""} ${termsOf(wish)}`, key);
      const given = [];
      let free = await idFor(0);
      for (let grant = grants.get(free); grant; grant = grants.get(free)) free = await idFor(given.push(grant));
      return { given, free };
    }),
  );
  const [id, earlier] = [series[0].free, series.flatMap((it) => it.given)];
  const same = earlier.filter((it) => holdsAs(me, it, wish) && it.until <= wish.until);
  const [longest] = same.sort((one, other) => other.until - one.until);
  if (longest?.until === wish.until) return longest;
  // A grant cannot be extended if it has ended meanwhile, or would last longer than a grant may.
  const unlessRefused = (/** @type {unknown} */ error) =>
    error instanceof CarecordError && error.code.startsWith("CR-CC-") ? undefined : Promise.reject(error);
  const extended =
    longest && (await me.contracts.consent.amend({ id: longest.id, until: wish.until }).catch(unlessRefused));
  return extended ?? me.contracts.consent.grant({ ...wish, id });
}

/** Whether a grant holds, and says what the wish says apart from its period. @param {Caller} me @param {Grant} grant @param {Omit<NewGrant, "id">} wish */
const holdsAs = (me, grant, wish) =>
  !grant.revoked && grant.until > me.gateway.transport.now() / 1000 && termsOf(grant) === termsOf(wish);

/** The series of ids for one subject. @param {Caller} me @param {string} subject */
async function ids(me, subject, own = me.keys[0]) {
  const key = await me.secret(IDS, own);
  return async (/** @type {number} */ number) =>
    hex((await hmac(key, [`${mainOf(me.gateway.transport.channel)} ${number} ${subject}`])).subarray(0, 16));
}
