// SHA-256, and what is built on it.

import { joined } from "../bytes.js";

/** @import { Bytes } from "../bytes.js" */

/** @param {(Bytes | string)[]} parts @returns {Promise<Bytes>} */
export const sha256 = async (parts) => new Uint8Array(await crypto.subtle.digest("SHA-256", joined(parts)));

/** @param {Bytes} secret @param {(Bytes | string)[]} parts @returns {Promise<Bytes>} */
export async function hmac(secret, parts) {
  const key = await crypto.subtle.importKey("raw", secret, { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
  return new Uint8Array(await crypto.subtle.sign("HMAC", key, joined(parts)));
}

/**
 * HKDF (RFC 5869): extracts once, and answers what expands.
 * @param {Bytes} secret @param {Bytes} [salt]
 * @returns {Promise<(info: (Bytes | string)[], length: number) => Promise<Bytes>>}
 */
export async function hkdf(secret, salt = new Uint8Array()) {
  const key = await crypto.subtle.importKey("raw", secret, "HKDF", false, ["deriveBits"]);
  return async (info, length) => {
    const how = { name: "HKDF", hash: "SHA-256", salt, info: joined(info) };
    return new Uint8Array(await crypto.subtle.deriveBits(how, key, 8 * length));
  };
}
