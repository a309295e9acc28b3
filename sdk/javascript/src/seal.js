// A record's content under its data key: format 1, AES-256-GCM in the STREAM construction, bound to record and version.

import { bigEndian, framed, hex, joined, pieces, random } from "./bytes.js";
import { aesKey, decrypt, encrypt, TAG_BYTES } from "./crypto/aes.js";
import { hmac } from "./crypto/hash.js";
import { notAuthentic } from "./error.js";

/** @import { Bytes } from "./bytes.js" */
/** @typedef {{ id: string, version: number }} Binding what a sealed thing belongs to; a record will do */

export const FORMAT = 1;
export const DATA_KEY_BYTES = 32;
const SEGMENT_BYTES = 64 << 10;
const PREFIX_BYTES = 7;

/** @param {Binding} binding */
export const associatedData = ({ id, version }) => joined(["carecord-record-v1", framed([id]), bigEndian(version, 8)]);

/** @param {Bytes} dataKey must serve no other content @param {Binding} binding @param {Bytes} content */
export async function seal(dataKey, binding, content) {
  const prefix = random(PREFIX_BYTES);
  const segments = content.length ? pieces(content, SEGMENT_BYTES) : [content];
  return joined([Uint8Array.of(FORMAT), prefix, await each(encrypt, dataKey, binding, prefix, segments)]);
}

/** @param {Bytes} dataKey @param {Binding} binding @param {Bytes} sealed */
export async function open(dataKey, binding, sealed) {
  const [prefix, body] = [sealed.subarray(1, 1 + PREFIX_BYTES), sealed.subarray(1 + PREFIX_BYTES)];
  if (sealed[0] !== FORMAT || body.length < TAG_BYTES) throw notAuthentic("the content");
  return each(decrypt, dataKey, binding, prefix, pieces(body, SEGMENT_BYTES + TAG_BYTES));
}

/** What the ledger holds of a content; without the data key nobody finds it by trying. @param {Bytes} dataKey @param {Bytes} content */
export const commitment = async (dataKey, content) =>
  hex(await hmac(await hmac(dataKey, ["carecord-commitment-v1"]), [content]));

/** @param {typeof encrypt} work @param {Bytes} dataKey @param {Binding} binding @param {Bytes} prefix @param {Bytes[]} segments */
async function each(work, dataKey, binding, prefix, segments) {
  const [key, data] = [await aesKey(dataKey), associatedData(binding)];
  /** @param {number} at */
  const nonce = (at) => joined([prefix, bigEndian(at, 4), Uint8Array.of(Number(at === segments.length - 1))]);
  return joined(await Promise.all(segments.map((segment, at) => work(key, nonce(at), data, segment))));
}
