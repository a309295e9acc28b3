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

/** @import { Bytes } from "../bytes.js" */
/** @import { Caller } from "./caller.js" */
/** @import { Grant, NewGrant, NewReferral } from "./model.js" */

const IDS = "carecord-consent-ids-v1";
const SECRET_BYTES = 32;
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
  const find = (/** @type {string} */ id) => me.contracts.consent.getReferral(id).catch(unlessAbsent);
  const firstUnended = async (/** @type {Bytes} */ secret) => {
    const idFor = ids(me, `${wish.grant} ${wish.until} ${terms}`, secret);
    for (let number = 0; ; number++) {
      const plain = await idFor(number);
      const id = receiver ? await withPriority(plain, priority, me.keys[0], receiver.public) : plain;
      const earlier = await find(id);
      if (earlier?.status !== "ended") return { id, earlier };
    }
  };
  const series = await Promise.all((await idSecrets(me)).map(firstUnended));
  const [{ id }] = series;
  const orFound = async (/** @type {unknown} */ error) =>
    (hasCode(error, TAKEN) && (await find(id))) || Promise.reject(error);
  return series.find((it) => it.earlier)?.earlier ?? me.contracts.consent.refer({ ...wish, id }).catch(orFound);
}

/** Declares an emergency, unless the caller's with this reason is still running. @param {Caller} me @param {string} patient @param {string} reason */
export async function declareOnce(me, patient, reason) {
  const secrets = await idSecrets(me);
  const saltOf = (/** @type {string} */ id, secret = secrets[0]) => ids(me, `salt ${id}`, secret)(0);
  const declare = async (/** @type {string} */ id) => {
    const salt = await saltOf(id);
    const emergency = { id, patient, reason: hex(await sha256([salt, reason])), full: true };
    return { grant: await me.contracts.consent.breakGlass(emergency), salt };
  };
  const seriesOf = (/** @type {Bytes} */ secret) => {
    const idFor = ids(me, `emergency ${patient} true ${reason}`, secret);
    return Promise.all(Array.from({ length: DECLARATIONS_MAX }, (_, number) => idFor(number)));
  };
  const findRunning = async () => {
    const grants = await me.forPatient(patient, (there) => all(there.contracts.consent.listForMe));
    for (const secret of secrets) {
      const series = await seriesOf(secret);
      const grant = grants.find((it) => it.patient === patient && series.includes(it.id));
      if (grant) return { grant, salt: await saltOf(grant.id, secret) };
    }
    return undefined;
  };
  // An id from before a key rotation collides with no new one. A failed look-up must not prevent the access.
  const earlier = secrets.length > 1 && (await findRunning().catch(() => undefined));
  if (earlier) return earlier;
  for (const id of await seriesOf(secrets[0])) {
    try {
      return await declare(id);
    } catch (error) {
      if (!hasCode(error, TAKEN) && !hasCode(error, LIMIT)) throw error;
      const running = await findRunning();
      if (running) return running;
      if (hasCode(error, LIMIT)) throw error;
    }
  }
  return declare(randomId());
}

/** @param {Caller} me @param {Omit<NewGrant, "id">} wish @returns {Promise<Grant>} */
async function grantByTerms(me, wish) {
  const grants = new Map((await all(me.contracts.consent.listMine)).map((it) => [it.id, it]));
  const series = await Promise.all(
    (await idSecrets(me)).map(async (secret) => {
      const idFor = ids(me, `${me.id} ${wish.from ?? ""} ${termsOf(wish)}`, secret);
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

/** The secret for new ids, then those from before each key rotation. @param {Caller} me */
async function idSecrets(me) {
  const secrets = await Promise.all(me.keys.map((key) => me.secret(IDS, key)));
  const { retired = new Uint8Array() } = me.keys[0];
  for (let at = 0; at < retired.length; at += SECRET_BYTES) secrets.push(retired.slice(at, at + SECRET_BYTES));
  return secrets;
}

/** The series of ids for one subject. @param {Caller} me @param {string} subject @param {Bytes} key */
function ids(me, subject, key) {
  return async (/** @type {number} */ number) =>
    hex((await hmac(key, [`${mainOf(me.gateway.transport.channel)} ${number} ${subject}`])).subarray(0, 16));
}
