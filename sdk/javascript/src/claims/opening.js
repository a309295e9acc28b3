// What the ledger has of a claim are commitments to exact texts; codes stand in those as tags (decision 10).

import { hex, unhex } from "../bytes.js";
import { hmac, sha256 } from "../crypto/hash.js";

/** @import { Bytes } from "../bytes.js" */

const KINDS = { schedule: 1, claim: 2, authorisation: 6, member: 7 };

/** @param {keyof typeof KINDS} kind @param {object | string} value with its fields in the contracts' order, or its text */
export async function commitment(kind, value) {
  const text = typeof value === "string" ? value : JSON.stringify(value);
  return hex(await sha256(["carecord-claims-v1", Uint8Array.of(0, KINDS[kind]), text]));
}

/** @param {string} key a plan's, in hexadecimal @param {string} code `system|code` */
export const tagOf = async (key, code) => idOf(await hmac(unhex(key), ["carecord-claim-tag-v1\0", code]));

/** The tag of a record that is claimed from this insurer. @param {string} insurer */
export const recordTag = async (insurer) => idOf(await sha256(["carecord-claimed-from-v1", insurer]));

/** @param {Bytes} hash */
export const idOf = (hash) => hex(hash.subarray(0, 16));
