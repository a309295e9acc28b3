// The steps of a confirmation, for staff and for patients. Nothing here needs a page.

import { unhex } from "../../../../sdk/javascript/src/bytes.js";
import { hmac } from "../../../../sdk/javascript/src/crypto/hash.js";
import { open, seal } from "../../../../sdk/javascript/src/crypto/hpke.js";
import { unlessAbsent } from "../../../../sdk/javascript/src/health/refusals.js";
import {
  aesKey,
  all,
  base64url,
  decrypt,
  encrypt,
  hex,
  joined,
  NONCE_BYTES,
  random,
  randomId,
  sha256,
  unbase64,
  utf8,
} from "../sdk.js";
import { commitmentTo, packed, padded, recordIdOf, storeDetails, unpacked } from "./details.js";
import { confirmationsOf } from "./evidence.js";

/** @import { Grant } from "../model.js" */
/** @import { Bytes } from "../sdk.js" */
/** @import { Details, Salted } from "./details.js" */
/** @typedef {Pick<import("../session.js").Session, "person" | "ask">} User */

const CONTEXT = utf8("carecord-confirmation-v1");
const BIRTH_DATE_CONTEXT = utf8("carecord-confirmed-birth-date-v1");
/** An invitation's key encrypts one message only. */
const NONCE = new Uint8Array(NONCE_BYTES);
const HPKE_KEY_BYTES = 32;

/** The portal's reason is the message: "numberTaken", "accountTaken" or "wrongDate". */
export class Refused extends Error {
  triesLeft = 0;
}

/** @param {User} user @param {string} step @param {object} [body] */
export async function request(user, step, body = {}) {
  const answer = await user.ask(`confirmations/${step}`, body);
  if (answer?.refused) throw Object.assign(new Refused(answer.refused), { triesLeft: answer.triesLeft });
  return answer;
}

/** Synchronisation compares the date and the name with the EHR's, which catches a mistyped record number. @param {User} staff @param {Details} details */
async function birthDatesForSync(staff, { birthDate, name, recordNumber }) {
  const sealFor = async (/** @type {string} */ key) => {
    const { enc, ciphertext } = await seal(
      padded(utf8(birthDate + name)),
      unhex(key),
      BIRTH_DATE_CONTEXT,
      utf8(recordNumber),
      random(32),
    );
    return hex(joined([enc, ciphertext]));
  };
  return Promise.all((await request(staff, "sync-keys")).keys.map(sealFor));
}

/** @param {User} staff @param {Salted} details @param {Bytes} sealed */
const statementOf = async (staff, details, sealed) => ({
  number: details.recordNumber,
  commitment: await commitmentTo(details),
  sealed: base64url(sealed),
  birthDates: await birthDatesForSync(staff, details),
});

/** @param {string} secret from the QR code @param {string} birthDate */
async function invitationKeys(secret, birthDate) {
  const derived = (/** @type {string} */ label) => hmac(utf8(secret), [CONTEXT, label]);
  return {
    id: hex(await derived("id")).slice(0, 32),
    proof: hex(await derived(`proof ${birthDate}`)),
    key: await aesKey(await derived("key")),
  };
}

/** The secret goes into the QR code, and nowhere else. @param {User} staff @param {Details} details @returns {Promise<{ secret: string, until: number }>} */
export async function invite(staff, details) {
  const [secret, salted] = [base64url(random(16)), { ...details, salt: randomId() }];
  const { id, proof, key } = await invitationKeys(secret, details.birthDate);
  const statement = await statementOf(staff, salted, await encrypt(key, NONCE, CONTEXT, packed(salted)));
  const { until } = await request(staff, "invite", { id, check: hex(await sha256([proof])), statement });
  return { secret, until };
}

/** Returns the details, and the step that accepts them, which can be repeated. @param {User} patient @param {string} secret @param {string} birthDate */
export async function openInvitation(patient, secret, birthDate) {
  const { id, proof, key } = await invitationKeys(secret, birthDate);
  const { sealed } = await request(patient, "redeem", { id, proof });
  const details = unpacked(await decrypt(key, NONCE, CONTEXT, unbase64(sealed)));
  const accept = async () => {
    await request(patient, "redeem", { id, proof, accept: true });
    await storeDetails(patient.person, patient.person.id, details);
  };
  return { details, accept };
}

/**
 * Unless `isStored`, the caller may not write the patient's records, and the patient stores the details from `sealed`.
 * @param {User & { role?: string }} staff @param {string} patient @param {Details} details
 */
export async function confirmAtDesk(staff, patient, details) {
  const [receiver, salted] = [
    await staff.person.forPatient(patient, (it) => it.receiver(patient)),
    { ...details, salt: randomId() },
  ];
  const { enc, ciphertext } = await seal(packed(salted), receiver.public, CONTEXT, utf8(patient), random(32));
  const statement = await statementOf(staff, salted, joined([enc, ciphertext]));
  await request(staff, "confirm", { patient, statement });
  const isStored =
    staff.role !== "hospital-admin" &&
    (await storeDetails(staff.person, patient, salted).then(() => true, unlessAbsent));
  return { sealed: statement.sealed, isStored: Boolean(isStored) };
}

/**
 * What a desk has left for the patient, if the ledger has it as a hospital's current confirmation.
 * @param {User} patient @param {string} [handed] from the QR code of another hospital's desk
 */
export async function openFromDesk(patient, handed) {
  const { person } = patient;
  const sealed = handed ?? (await request(patient, "waiting")).sealed;
  if (!sealed) return undefined;
  const opening = person.keys.map(async (key) => {
    const bytes = unbase64(sealed);
    const parts = { enc: bytes.slice(0, HPKE_KEY_BYTES), ciphertext: bytes.slice(HPKE_KEY_BYTES) };
    return unpacked(await open(parts, key, CONTEXT, utf8(person.id)));
  });
  const details = await Promise.any(opening).catch(() => undefined);
  if (!details) return undefined;
  const commitment = await commitmentTo(details);
  const org = (await confirmationsOf(person, [person.id])).find((it) => it.commitment === commitment)?.org;
  const dismiss = async () => handed ?? request(patient, "collected");
  const accept = async () => {
    const stored = await person.contracts.records.authored(recordIdOf(commitment)).catch(unlessAbsent);
    if (!stored || stored.author === person.id) await storeDetails(person, person.id, details);
    await dismiss();
  };
  return org ? { org, details, accept, dismiss } : undefined;
}

/** The hospitals whose clinicians and EHR may add records. @param {User} patient */
export async function connectedHospitals({ person }) {
  const now = person.gateway.transport.now() / 1000;
  const isWriting = (/** @type {Grant} */ it) =>
    it.effect === "permit" && !it.revoked && now < it.until && it.verbs.includes("submit");
  const grants = (await all(person.contracts.consent.listMine)).filter(isWriting);
  return grants.flatMap(({ grantee }) => ("org" in grantee ? [grantee.org] : []));
}

/** Idempotent. @param {User} patient @param {string} org */
export async function connectHospital(patient, org) {
  if (!(await connectedHospitals(patient)).includes(org))
    await patient.person.contracts.records.grantWrite(randomId(), org);
}
