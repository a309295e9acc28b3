// A data key, sealed to one reader of one content, and kept in shares at the record's keepers (decision 14).

import { bigEndian, hex, joined } from "./bytes.js";
import { sha256 } from "./crypto/hash.js";
import * as hpke from "./crypto/hpke.js";
import { SEALING, seedOf, stream } from "./crypto/seed.js";
import * as shares from "./crypto/shares.js";
import { associatedData } from "./seal.js";

/** @import { Bytes } from "./bytes.js" */
/** @import { EncryptionKey } from "./crypto/x25519.js" */
/** @import { Binding } from "./seal.js" */
/** @typedef {{ id: string, kid: string, public: Bytes }} Receiver whose signature of this key was verified */
/** @typedef {Binding & { dataKey: string }} Keyed a version with the id of its data key; a record will do */
/**
 * @typedef {object} Wrap
 * @property {string} dataKeyId
 * @property {string} recipientId
 * @property {string} recipientKid
 * @property {Bytes} enc
 * @property {Bytes} ciphertext
 * @property {number} share which share of the ciphertext this is, from 1; 0: the whole
 */

export const SUITE = 1;

/** The id of an encryption key. @param {Bytes} key */
export const kidOf = async (key) => hex((await sha256(["carecord-kid-v1", bigEndian(SUITE, 4), key])).subarray(0, 16));

/** @param {Bytes} dataKey @param {Keyed} record @param {Receiver} to @returns {Promise<Wrap>} */
export async function wrap(dataKey, record, to) {
  const [info, aad] = [infoOf(to.kid), associatedData(record)];
  const sealed = await hpke.seal(
    dataKey,
    to.public,
    info,
    aad,
    stream(await seedOf(dataKey, [info, aad]), SEALING, 32),
  );
  return { ...sealed, dataKeyId: record.dataKey, recipientId: to.id, recipientKid: to.kid, share: 0 };
}

/** @param {Wrap} whole @param {Binding} binding @param {EncryptionKey} own */
export const unwrap = (whole, binding, own) =>
  hpke.open(whole, own, infoOf(whole.recipientKid), associatedData(binding));

/** The beginning of the data key, from that of its wrap. @param {Wrap} begun @param {EncryptionKey} own */
export const unwrapBeginning = (begun, own) => hpke.openBeginning(begun, own, infoOf(begun.recipientKid));

/** What each keeper gets: a share, or the whole if it is the only one. @param {Wrap} whole @param {Bytes} dataKey @param {number} keepers */
export async function inShares(whole, dataKey, keepers) {
  if (keepers < shares.NEEDED) return [whole];
  const all = shares.split(whole.ciphertext, keepers, await seedOf(dataKey, [whole.enc]));
  return all.map(({ number, bytes }) => ({ ...whole, share: number, ciphertext: bytes }));
}

/** @param {Wrap} one @param {Wrap} other @returns {Wrap} */
export function join(one, other) {
  const [first, second] = [one, other].map(({ share, ciphertext }) => ({ number: share, bytes: ciphertext }));
  return { ...one, share: 0, ciphertext: shares.join(first, second) };
}

/** @param {string} kid */
const infoOf = (kid) => joined(["carecord-wrap-v1", kid]);
