// AES-GCM.

import { notAuthentic } from "../error.js";

/** @import { Bytes } from "../bytes.js" */

export const NONCE_BYTES = 12;
export const TAG_BYTES = 16;

/** @param {Bytes} secret */
export const aesKey = (secret) => crypto.subtle.importKey("raw", secret, "AES-GCM", false, ["encrypt", "decrypt"]);

/** @param {CryptoKey} key @param {Bytes} iv @param {Bytes} additionalData @param {Bytes} plaintext @returns {Promise<Bytes>} */
export const encrypt = async (key, iv, additionalData, plaintext) =>
  new Uint8Array(await crypto.subtle.encrypt({ name: "AES-GCM", iv, additionalData }, key, plaintext));

/** @param {CryptoKey} key @param {Bytes} iv @param {Bytes} additionalData @param {Bytes} sealed @returns {Promise<Bytes>} */
export async function decrypt(key, iv, additionalData, sealed) {
  try {
    return new Uint8Array(await crypto.subtle.decrypt({ name: "AES-GCM", iv, additionalData }, key, sealed));
  } catch {
    throw notAuthentic("what is sealed");
  }
}
