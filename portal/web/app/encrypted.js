// JSON under AES-GCM: a random nonce, followed by the ciphertext.

import { aesKey, decrypt, encrypt, joined, NONCE_BYTES, random, textOf, unhex, utf8 } from "./sdk.js";

const NOTHING = new Uint8Array();

/** @param {string} secret 64 hexadecimal digits */
export const keyFrom = (secret) => aesKey(unhex(secret));

/** @param {CryptoKey} key @param {unknown} value */
export async function encryptJson(key, value) {
  const nonce = random(NONCE_BYTES);
  return joined([nonce, await encrypt(key, nonce, NOTHING, utf8(JSON.stringify(value)))]);
}

/** @param {CryptoKey} key @param {import("./sdk.js").Bytes} bytes */
export const decryptJson = async (key, bytes) =>
  JSON.parse(textOf(await decrypt(key, bytes.subarray(0, NONCE_BYTES), NOTHING, bytes.subarray(NONCE_BYTES))));
