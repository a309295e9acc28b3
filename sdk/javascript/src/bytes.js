// Bytes, and their forms as text.

/** @typedef {Uint8Array<ArrayBuffer>} Bytes */

/** `String.fromCharCode` takes so many at once on every engine. */
const ARGUMENTS_MAX = 0x8000;
const [ENCODER, DECODER] = [new TextEncoder(), new TextDecoder()];

/** @param {string} text @returns {Bytes} */
export const utf8 = (text) => ENCODER.encode(text);

/** @param {Bytes} bytes */
export const textOf = (bytes) => DECODER.decode(bytes);

/** @param {Bytes} bytes */
export const hex = (bytes) => Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");

/** @param {string} digits @returns {Bytes} */
export const unhex = (digits) => Uint8Array.from(digits.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16));

/** @param {Bytes} bytes */
export const base64 = (bytes) =>
  btoa(
    pieces(bytes, ARGUMENTS_MAX)
      .map((piece) => String.fromCharCode(...piece))
      .join(""),
  );

/** @param {Bytes} bytes */
export const base64url = (bytes) => base64(bytes).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");

/** Of either alphabet. @param {string} text @returns {Bytes} */
export const unbase64 = (text) => latin1(atob(text.replaceAll("-", "+").replaceAll("_", "/")));

/** One byte for each character, as `atob` returns them. @param {string} letters @returns {Bytes} */
export function latin1(letters) {
  const bytes = new Uint8Array(letters.length);
  for (let at = 0; at < bytes.length; at++) bytes[at] = letters.charCodeAt(at);
  return bytes;
}

/** What a PEM file's first block holds. @param {string} pem */
export const unpem = (pem) => unbase64(pem.split("-----")[2]?.replace(/\s/g, "") ?? "");

/** @param {Bytes} one @param {Bytes} other */
export function same(one, other) {
  if (one.length !== other.length) return false;
  for (let at = 0; at < one.length; at++) if (one[at] !== other[at]) return false;
  return true;
}

/** @param {number} length @returns {Bytes} */
export const random = (length) => crypto.getRandomValues(new Uint8Array(length));

/** 128 fresh random bits, as the ledger names things. */
export const randomId = () => hex(random(16));

/** @param {number | bigint} value @param {number} length */
export const bigEndian = (value, length) => unhex(value.toString(16).padStart(2 * length, "0"));

/** @param {Bytes} bytes */
export const bigint = (bytes) => BigInt(`0x0${hex(bytes)}`);

/** Texts count as their UTF-8. @param {(Bytes | string)[]} parts @returns {Bytes} */
export function joined(parts) {
  const all = parts.map((part) => (typeof part === "string" ? utf8(part) : part));
  const whole = new Uint8Array(all.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of all) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}

/** Each part behind its length, so that no two lists encode alike. @param {(Bytes | string)[]} parts */
export const framed = (parts) =>
  joined(parts.map((part) => joined([part])).flatMap((part) => [bigEndian(part.length, 4), part]));

/**
 * Only the last one may be shorter.
 * @template {Bytes | unknown[]} T
 * @param {T} whole @param {number} length @returns {T[]}
 */
export const pieces = (whole, length) =>
  Array.from(
    { length: Math.ceil(whole.length / length) },
    (_, number) => /** @type {T} */ (whole.slice(number * length, (number + 1) * length)),
  );

/** A file's text, also as Windows saves it. @param {Bytes} bytes */
export const savedText = (bytes) =>
  new TextDecoder({ fffe: "utf-16le", feff: "utf-16be" }[hex(bytes.subarray(0, 2))]).decode(bytes);
