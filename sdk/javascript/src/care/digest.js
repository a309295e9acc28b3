// SHA-256 for resource ids. A chart needs thousands of short hashes, for which WebCrypto's asynchronous calls are too slow.

/** @type {number[]} */
const PRIMES = [];
for (let number = 2; PRIMES.length < 64; number++) if (PRIMES.every((it) => number % it)) PRIMES.push(number);
const INITIAL = Int32Array.from(PRIMES.slice(0, 8), (it) => (Math.sqrt(it) % 1) * 2 ** 32);
const ROUNDS = Int32Array.from(PRIMES, (it) => (Math.cbrt(it) % 1) * 2 ** 32);
const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));

const [state, block, scratch] = [new Int32Array(8), new Int32Array(64), new Uint8Array(1024)];
const encoder = new TextEncoder();

/** @param {number} value @param {number} bits */
const rotated = (value, bits) => (value >>> bits) | (value << (32 - bits));

/** Adds the first 16 words of `block` to `state`, and clears the block. */
function compress() {
  for (let at = 16; at < 64; at++) {
    const far = block[at - 15],
      near = block[at - 2];
    block[at] =
      block[at - 16] +
      (rotated(far, 7) ^ rotated(far, 18) ^ (far >>> 3)) +
      block[at - 7] +
      (rotated(near, 17) ^ rotated(near, 19) ^ (near >>> 10));
  }
  let { 0: a, 1: b, 2: c, 3: d, 4: e, 5: f, 6: g, 7: h } = state;
  for (let at = 0; at < 64; at++) {
    const first =
      (h + (rotated(e, 6) ^ rotated(e, 11) ^ rotated(e, 25)) + ((e & f) ^ (~e & g)) + ROUNDS[at] + block[at]) | 0;
    const second = ((rotated(a, 2) ^ rotated(a, 13) ^ rotated(a, 22)) + ((a & b) ^ (a & c) ^ (b & c))) | 0;
    h = g;
    g = f;
    f = e;
    e = (d + first) | 0;
    d = c;
    c = b;
    b = a;
    a = (first + second) | 0;
  }
  const sums = [a, b, c, d, e, f, g, h];
  for (let at = 0; at < 8; at++) state[at] += sums[at];
  block.fill(0);
}

/** Pads a message of `length` bytes, whose last bytes are in `block`. @param {number} length */
function finish(length) {
  block[(length & 63) >> 2] |= 0x80 << (24 - 8 * (length & 3));
  if ((length & 63) >= 56) compress();
  block[14] = length >>> 29;
  block[15] = length << 3;
  compress();
}

/** The first hex digits of the hash of a text's hash. @param {string} text @param {number} digits an even number */
export function digest(text, digits = 64) {
  const bytes = 3 * text.length <= scratch.length ? scratch : encoder.encode(text);
  const length = bytes === scratch ? encoder.encodeInto(text, scratch).written : bytes.length;
  state.set(INITIAL);
  for (let at = 0; at < length; at++) {
    block[(at & 63) >> 2] |= bytes[at] << (24 - 8 * (at & 3));
    if ((at & 63) === 63) compress();
  }
  finish(length);
  block.set(state);
  state.set(INITIAL);
  finish(32);
  let hex = "";
  for (let at = 0; 2 * at < digits; at++) hex += HEX[(state[at >> 2] >>> (24 - 8 * (at & 3))) & 255];
  return hex;
}
