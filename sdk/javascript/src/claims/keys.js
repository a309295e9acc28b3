// The keys and blinded values that clients derive for a member (decision 55). Shared vectors hold them equal to Rust's.

import { hex, unhex, utf8 } from "../bytes.js";
import { hmac, sha256 } from "../crypto/hash.js";
import { seal } from "../seal.js";
import { idOf } from "./opening.js";

/** @import { Bytes } from "../bytes.js" */

const PADDED_BYTES = 128;

/** @param {Bytes} secret @param {string[]} parts */
const derive = (secret, ...parts) => hmac(secret, [parts.join("\0")]);

/** Opens a member's account. @param {string} secret a plan's or a clerk's key, in hex @param {string} channel @param {string} patient */
export const memberKey = async (secret, channel, patient) =>
  hex(await derive(unhex(secret), "carecord-member-key-v1", channel, patient));

/** Links all accounts with this member number. @param {string} secret @param {string} memberNumber */
export const groupKey = async (secret, memberNumber) =>
  hex(await derive(unhex(secret), "carecord-member-group-v1", memberNumber));

/** @param {string} tagKey @param {string} channel @param {string} patient */
export const memberSecret = async (tagKey, channel, patient) =>
  idOf(await derive(unhex(tagKey), "carecord-member-secret-v1", channel, patient));

/** @param {string} tagKey @param {string} provider its MSP id @param {string} number the provider's claim number */
export const numberTag = async (tagKey, provider, number) =>
  hex(await derive(unhex(tagKey), "carecord-claim-number-v1", provider, number));

/** The contract derives the same salt, and so finds the request. @param {string} key the member's @param {string} id the request's */
export const authorisationSalt = async (key, id) => idOf(await derive(utf8(key), "carecord-authorisation-salt-v1", id));

/** Codes that only the holders of the plan file can read. They are padded, so that their length tells nothing. @param {string} tagKey @param {string} about the id that they belong to @param {string[]} codes */
export async function sealCodes(tagKey, about, codes) {
  const text = utf8(JSON.stringify(codes));
  const padded = new Uint8Array(Math.ceil(text.length / PADDED_BYTES) * PADDED_BYTES).fill(0x20);
  padded.set(text);
  const key = await sha256(["carecord-claim-codes-v1", unhex(tagKey), about]);
  return hex(await seal(key, { id: about, version: 1 }, padded));
}

/** Call options with transient data. Texts are sent as they are, and other values as JSON. @param {Record<string, unknown>} fields @param {string[]} [endorsers] */
export function privately(fields, endorsers) {
  const given = Object.entries(fields).filter(([, value]) => value !== undefined);
  const texts = given.map(([name, value]) => [name, typeof value === "string" ? value : JSON.stringify(value)]);
  return { transient: /** @type {Record<string, string>} */ (Object.fromEntries(texts)), endorsers };
}
