// RFC 8949, as far as certificates need it. Maps are `Map`s; a tag is passed over.

import { bigEndian, bigint, joined, utf8 } from "../bytes.js";

/** @import { Bytes } from "../bytes.js" */

const [UNSIGNED, NEGATIVE, BYTES, TEXT, LIST, MAP, TAG, SIMPLE] = [0, 1, 2, 3, 4, 5, 6, 7];
const [INDEFINITE, BREAK] = [31, 0xff];
const DEPTH_MAX = 16;

/** @param {unknown} value whole numbers, texts, bytes, lists, maps and objects @returns {Bytes} */
export function cbor(value) {
  if (typeof value === "number") return value < 0 ? head(NEGATIVE, -1 - value) : head(UNSIGNED, value);
  if (typeof value === "string") return joined([head(TEXT, utf8(value).length), value]);
  if (value instanceof Uint8Array) return joined([head(BYTES, value.length), new Uint8Array(value)]);
  if (Array.isArray(value)) return joined([head(LIST, value.length), ...value.map(cbor)]);
  const pairs = value instanceof Map ? [...value] : Object.entries(Object(value)).filter((it) => it[1] !== undefined);
  return joined([head(MAP, pairs.length), ...pairs.flat().map(cbor)]);
}

/** @param {number} tag @param {unknown} value */
export const tagged = (tag, value) => joined([head(TAG, tag), cbor(value)]);

/** One value, and nothing after it. @param {Bytes} bytes */
export function uncbor(bytes) {
  const reader = new Reader(bytes);
  const value = reader.value(DEPTH_MAX);
  if (reader.at < bytes.length) throw new RangeError("bytes follow the value");
  return value;
}

/** @param {number} kind @param {number} count */
function head(kind, count) {
  if (count < 24) return Uint8Array.of((kind << 5) | count);
  const step = [1, 2, 4, 8].findIndex((length) => count < 256 ** length);
  return joined([Uint8Array.of((kind << 5) | (24 + step)), bigEndian(count, 2 ** step)]);
}

class Reader {
  at = 0;

  /** @param {Bytes} bytes */
  constructor(bytes) {
    this.bytes = bytes;
  }

  /** @param {number} depth that is left @returns {unknown} */
  value(depth) {
    if (!depth) throw new RangeError("it is nested too deeply");
    const [first] = this.#take(1);
    const [kind, small] = [first >> 5, first & 31];
    if (small === INDEFINITE ? kind !== LIST && kind !== MAP : small > 27) throw new RangeError("no such value");
    const more = this.#take(small < 24 || small === INDEFINITE ? 0 : 2 ** (small - 24));
    const count = small === INDEFINITE ? undefined : more.length ? Number(bigint(more)) : small;
    if (kind === LIST) return this.#values(count, depth);
    if (kind === MAP) return mapOf(this.#values(count && 2 * count, depth));
    if (kind === TAG) return this.value(depth - 1);
    if (kind === SIMPLE) return more.length > 2 ? floatOf(more) : ({ 20: false, 21: true }[small] ?? null);
    if (kind === BYTES) return this.#take(Number(count));
    if (kind === TEXT) return new TextDecoder("utf-8", { fatal: true }).decode(this.#take(Number(count)));
    return kind === NEGATIVE ? -1 - Number(count) : count;
  }

  /** @param {number | undefined} count none: up to a break @param {number} depth */
  #values(count, depth) {
    const values = [];
    while (count === undefined ? this.bytes[this.at] !== BREAK : values.length < count)
      values.push(this.value(depth - 1));
    if (count === undefined) this.at++;
    return values;
  }

  /** @param {number} length */
  #take(length) {
    if (this.at + length > this.bytes.length) throw new RangeError("it is cut short");
    this.at += length;
    return this.bytes.slice(this.at - length, this.at);
  }
}

/** @param {unknown[]} values keys and values in turn */
function mapOf(values) {
  const map = new Map(values.flatMap((key, at) => (at % 2 ? [] : [[key, values[at + 1]]])));
  if (2 * map.size !== values.length) throw new RangeError("a key stands twice, or has no value");
  return map;
}

/** @param {Bytes} bytes */
const floatOf = (bytes) => new DataView(bytes.buffer)[bytes.length === 4 ? "getFloat32" : "getFloat64"](0);
