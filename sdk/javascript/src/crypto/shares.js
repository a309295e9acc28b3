// Shamir's secret sharing over the field of AES, byte by byte: any two shares give the secret, one tells nothing.

import { notAuthentic } from "../error.js";
import { SPLITTING, stream } from "./seed.js";

/** @import { Bytes } from "../bytes.js" */
/** @typedef {{ number: number, bytes: Bytes }} Share */

export const NEEDED = 2;

/** The same seed gives the same shares. @param {Bytes} secret @param {number} count @param {Bytes} seed @returns {Share[]} */
export function split(secret, count, seed) {
  const slopes = stream(seed, SPLITTING, secret.length);
  return Array.from({ length: count }, (_, place) => ({
    number: place + 1,
    bytes: secret.map((byte, at) => multiply(slopes[at], place + 1) ^ byte),
  }));
}

/** Wrong shares give another secret; what it opens tells. @param {Share} one @param {Share} other */
export function join(one, other) {
  if (!one.number || !other.number || one.number === other.number || one.bytes.length !== other.bytes.length) {
    throw notAuthentic("a share");
  }
  const apart = inverse(one.number ^ other.number);
  const [ofOne, ofOther] = [multiply(other.number, apart), multiply(one.number, apart)];
  return one.bytes.map((byte, at) => multiply(byte, ofOne) ^ multiply(other.bytes[at], ofOther));
}

/** Takes the same steps for all values. @param {number} a @param {number} b */
function multiply(a, b) {
  let product = 0;
  for (let bit = 0, doubled = a; bit < 8; bit++) {
    product ^= doubled & -((b >> bit) & 1);
    doubled = (doubled << 1) ^ (0x11b & -(doubled >> 7));
  }
  return product;
}

/** The 254th power. @param {number} a */
function inverse(a) {
  let power = a;
  for (let step = 0; step < 6; step++) power = multiply(multiply(power, power), a);
  return multiply(power, power);
}
