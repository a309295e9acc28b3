// Randomness that the holders of a data key can make again: each makes the same wraps and the same shares of it.

import { framed } from "../bytes.js";
import { hmac } from "./hash.js";

/** @import { Bytes } from "../bytes.js" */

/** The streams of a seed: for the ephemeral key of a seal, and for the coefficients of a split. */
export const SEALING = 0;
export const SPLITTING = 1;

const SIGMA = [0x61707865, 0x3320646e, 0x79622d32, 0x6b206574];
const BLOCK_BYTES = 64;
/** The words of each quarter round: columns, then diagonals. */
const QUARTERS = [
  [0, 4, 8, 12],
  [1, 5, 9, 13],
  [2, 6, 10, 14],
  [3, 7, 11, 15],
  [0, 5, 10, 15],
  [1, 6, 11, 12],
  [2, 7, 8, 13],
  [3, 4, 9, 14],
];

/** @param {Bytes} dataKey @param {(Bytes | string)[]} purpose everything that the seal is bound to */
export const seedOf = (dataKey, purpose) => hmac(dataKey, ["carecord-seed-v1", framed(purpose)]);

/** The first bytes of a stream of ChaCha20, which WebCrypto lacks. @param {Bytes} seed @param {number} number @param {number} length */
export function stream(seed, number, length) {
  const view = new DataView(seed.buffer, seed.byteOffset);
  const key = Array.from({ length: 8 }, (_, at) => view.getUint32(4 * at, true));
  const out = new DataView(new ArrayBuffer(Math.ceil(length / BLOCK_BYTES) * BLOCK_BYTES));
  for (let counter = 0; counter * BLOCK_BYTES < length; counter++) {
    for (const [at, word] of block([...SIGMA, ...key, counter, 0, number, 0]).entries()) {
      out.setUint32(counter * BLOCK_BYTES + 4 * at, word, true);
    }
  }
  return new Uint8Array(out.buffer, 0, length);
}

/** @param {number[]} input */
function block(input) {
  const x = Uint32Array.from(input);
  /** @param {number} sum @param {number} added @param {number} turned @param {number} bits */
  const mix = (sum, added, turned, bits) => {
    x[sum] += x[added];
    x[turned] ^= x[sum];
    x[turned] = (x[turned] << bits) | (x[turned] >>> (32 - bits));
  };
  for (let round = 0; round < 10; round++) {
    for (const [a, b, c, d] of QUARTERS) {
      mix(a, b, d, 16);
      mix(c, d, b, 12);
      mix(a, b, d, 8);
      mix(c, d, b, 7);
    }
  }
  return x.map((word, at) => word + input[at]);
}
