// The same consent, given twice, is one grant; the same referral is one referral (decision 46).
// Their ids follow from the terms, a counter and a secret of the giver's. So a repeat finds what the first call made, and two calls
// at once cannot both be committed. The Rust SDK derives the same ids.

import { hex } from "../bytes.js";
import { hmac } from "../crypto/hash.js";
import { CarecordError, hasCode } from "../error.js";
import { mainOf } from "../routing/names.js";
import { all } from "./contracts.js";
import { withPriority } from "./priority.js";
import { TAKEN, unlessAbsent } from "./refusals.js";
import { termsOf } from "./terms.js";

/** @import { Caller } from "./caller.js" */
/** @import { Grant, NewGrant, NewReferral } from "./model.js" */

const IDS = "carecord-consent-ids-v1";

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

/** @param {Caller} me @param {Omit<NewGrant, "id">} wish @returns {Promise<Grant>} */
async function grantByTerms(me, wish) {
  const grants = new Map((await all(me.contracts.consent.listMine)).map((it) => [it.id, it]));
  const idFor = await ids(me, `${me.id} ${wish.from ?? ""} ${termsOf(wish)}`);
  const earlier = [];
  let id = await idFor(0);
  for (let grant = grants.get(id); grant; grant = grants.get(id)) id = await idFor(earlier.push(grant));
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
async function ids(me, subject) {
  const key = await me.secret(IDS);
  return async (/** @type {number} */ number) =>
    hex((await hmac(key, [`${mainOf(me.gateway.transport.channel)} ${number} ${subject}`])).subarray(0, 16));
}
