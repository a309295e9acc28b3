// HPKE (RFC 9180) in base mode: DHKEM(X25519, HKDF-SHA256), HKDF-SHA256, AES-256-GCM. One message for each seal.

import { bigEndian, joined, same, unhex } from "../bytes.js";
import { aesKey, decrypt, encrypt, NONCE_BYTES } from "./aes.js";
import { hkdf, hmac } from "./hash.js";
import { encryptionKey } from "./x25519.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { EncryptionKey } from "./x25519.js" */
/** @typedef {{ enc: Bytes, ciphertext: Bytes }} Sealed */

const KEM = joined(["HPKE-v1", "KEM", unhex("0020")]);
const SUITE = joined(["HPKE-v1", "HPKE", unhex("002000010002")]);
const NO_SALT = new Uint8Array(32);
const BASE_MODE = Uint8Array.of(0);
const NOTHING = new Uint8Array();

/** @type {{ info: Bytes, context: Promise<Bytes> } | undefined} */
let lastContext;

/**
 * @param {Bytes} secret @param {Bytes} receiver @param {Bytes} info @param {Bytes} aad
 * @param {Bytes} randomness 32 bytes that serve no other seal
 * @returns {Promise<Sealed>}
 */
export async function seal(secret, receiver, info, aad, randomness) {
  const expand = await labelled(KEM, "dkp_prk", randomness);
  const ephemeral = await encryptionKey(await expand("sk", NOTHING, 32));
  const { key, nonce } = await schedule(await ephemeral.agree(receiver), ephemeral.public, receiver, info);
  return { enc: ephemeral.public, ciphertext: await encrypt(key, nonce, aad, secret) };
}

/** @param {Sealed} sealed @param {EncryptionKey} own @param {Bytes} info @param {Bytes} aad */
export async function open({ enc, ciphertext }, own, info, aad) {
  const { key, nonce } = await schedule(await own.agree(enc), enc, own.public, info);
  return decrypt(key, nonce, aad, ciphertext);
}

/**
 * The beginning of a secret, from that of its ciphertext. Nothing vouches for it but what it opens.
 * @param {Sealed} begun @param {EncryptionKey} own @param {Bytes} info
 */
export async function openBeginning({ enc, ciphertext }, own, info) {
  const { key, nonce } = await schedule(await own.agree(enc), enc, own.public, info);
  return (await encrypt(key, nonce, NOTHING, ciphertext)).slice(0, ciphertext.length);
}

/** @param {Bytes} agreed @param {Bytes} enc @param {Bytes} receiver @param {Bytes} info */
async function schedule(agreed, enc, receiver, info) {
  const [expandAgreed, context] = await Promise.all([labelled(KEM, "eae_prk", agreed), contextOf(info)]);
  const shared = await expandAgreed("shared_secret", joined([enc, receiver]), 32);
  const expand = await labelled(SUITE, "secret", NOTHING, shared);
  const [key, nonce] = await Promise.all([expand("key", context, 32), expand("base_nonce", context, NONCE_BYTES)]);
  return { key: await aesKey(key), nonce };
}

/** All wraps to one reader have the same public context, so the last one is kept. @param {Bytes} info */
function contextOf(info) {
  if (!lastContext || !same(lastContext.info, info)) {
    const hashes = Promise.all([hmac(NO_SALT, [SUITE, "psk_id_hash"]), hmac(NO_SALT, [SUITE, "info_hash", info])]);
    lastContext = { info: joined([info]), context: hashes.then((both) => joined([BASE_MODE, ...both])) };
  }
  return lastContext.context;
}

/**
 * LabeledExtract; answers LabeledExpand.
 * @param {Bytes} suite @param {string} label @param {Bytes} secret @param {Bytes} [salt]
 * @returns {Promise<(label: string, info: Bytes, length: number) => Promise<Bytes>>}
 */
async function labelled(suite, label, secret, salt) {
  const expand = await hkdf(joined([suite, label, secret]), salt);
  return (label, info, length) => expand([bigEndian(length, 2), suite, label, info], length);
}
