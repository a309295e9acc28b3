// An account's devices at a portal (decision 51).

import { hex, random } from "./bytes.js";
import { signingKey } from "./crypto/signature.js";
import { secretsOf } from "./words.js";

/** @import { Member, Portal } from "./portal.js" */
/** @import { Secrets } from "./words.js" */
/** @typedef {{ recovery: string } | { passkey: string }} Proof allows an enrolment, so a device must never store it */
/** @typedef {{ member: Member, secret?: string, passkeys?: number }} Enrolled the secret encrypts what the device stores */

const TOKEN_BYTES = 32;

export const newDeviceToken = () => hex(random(TOKEN_BYTES));

/** Cannot be computed from the account's keys, nor they from it. @param {string[]} words @param {string} [passphrase] @returns {Promise<Proof>} */
export async function recoveryProof(words, passphrase) {
  return { recovery: await (await secretsOf(words, passphrase)).recovery() };
}

/**
 * Adds a device to the account's list; `portal.asDevice(token)` then acts as that device. Idempotent for one token.
 * Staff who are not admitted get only `member`.
 * @param {Portal} portal @param {Pick<Secrets, "signing" | "spki">} keys @param {Proof} proof
 * @param {{ token: string, name: string, temporary?: boolean }} device the portal can read the name
 * @returns {Promise<Enrolled>}
 */
export async function enrolDevice(portal, { signing, spki }, proof, device) {
  return portal.ask("devices/enrol", { proof, device }, { spki, key: await signingKey(signing) });
}
