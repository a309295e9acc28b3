// Twelve words that stand for 128 random bits (BIP-39), and the keys that follow from them (decision 13).

import { bigEndian, bigint, hex, random, utf8 } from "./bytes.js";
import { hkdf, sha256 } from "./crypto/hash.js";
import { p256 } from "./crypto/p256.js";
import { CarecordError } from "./error.js";
import { WORDLIST } from "./wordlist.js";

/** @import { Bytes } from "./bytes.js" */
/**
 * @typedef {object} Secrets
 * @property {Bytes} signing the key of the person's certificate, PKCS#8
 * @property {Bytes} spki its public part
 * @property {(generation: number) => Promise<Bytes>} encryption the first key is that of generation 0
 * @property {() => Promise<string>} [recovery] the token that enrols a device at a portal
 */

export const WORDS = 12;
const ENTROPY_BYTES = 16;
const PBKDF2_ROUNDS = 2048;

/** @param {Bytes} [entropy] @returns {Promise<string[]>} */
export async function makeWords(entropy = random(ENTROPY_BYTES)) {
  const bits = (bigint(entropy) << 4n) | BigInt((await sha256([entropy]))[0] >> 4);
  return Array.from({ length: WORDS }, (_, at) => WORDLIST[Number((bits >> BigInt(11 * (WORDS - 1 - at))) & 2047n)]);
}

/** More blanks or capitals than there should be do no harm; the error's pointer names the word. @param {string} text */
export async function readWords(text) {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length !== WORDS) throw wrong(`there are ${words.length} words, not ${WORDS}`, "/count");
  const unknown = words.findIndex((word) => !WORDLIST.includes(word));
  if (unknown >= 0) throw wrong(`word ${unknown + 1} is not in the list`, `/${unknown}`);
  const bits = words.reduce((bits, word) => (bits << 11n) | BigInt(WORDLIST.indexOf(word)), 0n);
  const again = await makeWords(bigEndian(bits >> 4n, ENTROPY_BYTES));
  if (again.at(-1) !== words.at(-1)) throw wrong("the words do not belong together", "/checksum");
  return words;
}

/** @param {string[]} words @param {string} [passphrase] @returns {Promise<Bytes>} */
export async function seedOfWords(words, passphrase = "") {
  const key = await crypto.subtle.importKey("raw", utf8(words.join(" ")), "PBKDF2", false, ["deriveBits"]);
  const salt = utf8(`mnemonic${passphrase.normalize("NFKD")}`);
  const how = { name: "PBKDF2", hash: "SHA-512", salt, iterations: PBKDF2_ROUNDS };
  return new Uint8Array(await crypto.subtle.deriveBits(how, key, 512));
}

/** @param {string[]} words @param {string} [passphrase] @returns {Promise<Required<Secrets>>} */
export async function secretsOf(words, passphrase) {
  const expand = await hkdf(await seedOfWords(words, passphrase));
  const { pkcs8, spki } = p256(await expand(["carecord/sig/p256/0"], 32));
  return {
    signing: pkcs8,
    spki,
    encryption: (generation) => expand([`carecord/enc/x25519/${generation}`], 32),
    recovery: async () => hex(await expand(["carecord/portal/recovery/0"], 32)),
  };
}

/** @param {string} cause @param {string} pointer */
const wrong = (cause, pointer) =>
  new CarecordError("CR-CLI-001", cause, { class: "INVALID_ARGUMENT", pointer, hint: "compare with the paper" });
