// The key to which data keys are wrapped.

import { joined, unhex } from "../bytes.js";
import { invalid } from "../error.js";

/** @import { Bytes } from "../bytes.js" */
/**
 * All that is asked of it, so that it may lie in a device.
 * `retired` has the id secrets of the keys before the former one, 32 bytes each. They recognise repeats, and decrypt nothing.
 * @typedef {{ public: Bytes, agree(other: Bytes): Promise<Bytes>, retired?: Bytes }} EncryptionKey
 */

const PKCS8_PREFIX = unhex("302e020100300506032b656e04220420");
const BASE_POINT = Uint8Array.from({ length: 32 }, (_, at) => (at ? 0 : 9));

/** @param {Bytes} secret 32 bytes @returns {Promise<EncryptionKey>} */
export async function encryptionKey(secret) {
  const own = await crypto.subtle.importKey("pkcs8", joined([PKCS8_PREFIX, secret]), "X25519", false, ["deriveBits"]);
  /** @param {Bytes} other */
  const agree = async (other) => {
    try {
      const key = await crypto.subtle.importKey("raw", other, "X25519", false, []);
      return new Uint8Array(await crypto.subtle.deriveBits({ name: "X25519", public: key }, own, 256));
    } catch {
      throw invalid("not a usable X25519 key");
    }
  };
  return { public: await agree(BASE_POINT), agree };
}

/** A key in a device. @param {(other: Bytes) => Uint8Array | Promise<Uint8Array>} device @returns {Promise<EncryptionKey>} */
export async function encryptionKeyIn(device) {
  const agree = async (/** @type {Bytes} */ other) => {
    const secret = new Uint8Array(await device(other));
    if (secret.length !== 32 || !secret.some(Boolean)) throw invalid("the keys agree on no secret of X25519");
    return secret;
  };
  return { public: await agree(BASE_POINT), agree };
}
