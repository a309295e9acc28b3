// A P-256 key as PKCS#8. Firefox takes none without its public point, and WebCrypto computes none.

import { bigEndian, bigint, joined, unhex } from "../bytes.js";

/** @import { Bytes } from "../bytes.js" */
/** @typedef {[bigint, bigint, bigint]} Point projective */

const P = 0xffffffff00000001000000000000000000000000ffffffffffffffffffffffffn;
const B3 = 3n * 0x5ac635d8aa3a93e7b3ebbd55769886bc651d06b0cc53b0f63bce3c3e27d2604bn;
/** @type {Point} */
const BASE = [
  0x6b17d1f2e12c4247f8bce6e563a440f277037d812deb33a0f4a13945d898c296n,
  0x4fe342e2fe1a7f9b8ee7eb4a7c0f9e162bce33576b315ececbb6406837bf51f5n,
  1n,
];
const ALGORITHM = "301306072a8648ce3d020106082a8648ce3d030107";

/** @param {Bytes} secret 32 bytes @returns {{ pkcs8: Bytes, spki: Bytes }} */
export function p256(secret) {
  const [x, y, z] = multiple(bigint(secret));
  const scale = power(z, P - 2n);
  const point = joined([unhex("03420004"), bigEndian(reduced(x * scale), 32), bigEndian(reduced(y * scale), 32)]);
  return {
    pkcs8: joined([unhex(`308187020100${ALGORITHM}046d306b0201010420`), secret, unhex("a144"), point]),
    spki: joined([unhex(`3059${ALGORITHM}`), point]),
  };
}

/** Doubles and adds for every bit. @param {bigint} scalar */
function multiple(scalar) {
  /** @type {Point} */
  let sum = [0n, 1n, 0n];
  for (let bit = 255n; bit >= 0n; bit--) {
    sum = add(sum, sum);
    sum = [sum, add(sum, BASE)][Number((scalar >> bit) & 1n)];
  }
  return sum;
}

/** The complete law of Renes, Costello and Batina (2016), with a = -3. @param {Point} one @param {Point} other @returns {Point} */
function add([x1, y1, z1], [x2, y2, z2]) {
  const [xx, yy, zz] = [x1 * x2, y1 * y2, z1 * z2];
  const [xy, yz, xz] = [x1 * y2 + x2 * y1, y1 * z2 + y2 * z1, x1 * z2 + x2 * z1];
  const shift = B3 * zz - 3n * xz;
  const [u, v] = [B3 * xz - 3n * xx - 9n * zz, 3n * (xx - zz)];
  return [
    reduced(xy * (yy - shift) - yz * u),
    reduced(v * u + (yy + shift) * (yy - shift)),
    reduced(yz * (yy + shift) + xy * v),
  ];
}

/** @param {bigint} base @param {bigint} exponent */
const power = (base, exponent) =>
  [...exponent.toString(2)].reduce((result, bit) => reduced(result * result * (bit === "1" ? base : 1n)), 1n);

/** @param {bigint} value */
const reduced = (value) => ((value % P) + P) % P;
