// The little of ASN.1 that keys, signatures and certificate requests need.

import { bigEndian, bigint, joined } from "../bytes.js";
import { invalid } from "../error.js";

/** @import { Bytes } from "../bytes.js" */

export const [INTEGER, BIT_STRING, SEQUENCE] = [0x02, 0x03, 0x30];

/** @param {number} tag @param {Bytes[]} parts */
export function element(tag, parts) {
  const body = joined(parts);
  const length = shortest(BigInt(body.length));
  return joined([
    Uint8Array.of(tag),
    ...(body.length < 0x80 ? [] : [Uint8Array.of(0x80 | length.length)]),
    length,
    body,
  ]);
}

/** @param {bigint} value not negative */
export function integer(value) {
  const bytes = shortest(value);
  return element(INTEGER, bytes[0] & 0x80 ? [Uint8Array.of(0), bytes] : [bytes]);
}

/** The elements inside one, each with its tag and length. @param {Bytes} whole */
export function children(whole) {
  const found = [];
  for (let rest = body(whole); rest.length;) {
    const { end } = extent(rest);
    found.push(rest.subarray(0, end));
    rest = rest.subarray(end);
  }
  return found;
}

/** @param {Bytes} whole */
export function body(whole) {
  const { start, end } = extent(whole);
  return whole.subarray(start, end);
}

/** @param {Bytes} bytes */
function extent(bytes) {
  const start = 2 + (bytes[1] & 0x80 ? bytes[1] & 0x7f : 0);
  const end = start + (start === 2 ? bytes[1] : Number(bigint(bytes.subarray(2, start))));
  if (!(end <= bytes.length)) throw invalid("a key, signature or certificate is cut short");
  return { start, end };
}

/** @param {bigint} value */
const shortest = (value) => bigEndian(value, Math.ceil(value.toString(16).length / 2));
