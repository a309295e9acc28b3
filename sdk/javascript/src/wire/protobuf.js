// Protocol buffers by field number. The messages are those of `proto/`; who uses one names it.

import { joined, textOf } from "../bytes.js";
import { CarecordError } from "../error.js";

/** @import { Bytes } from "../bytes.js" */
/** @typedef {Bytes | string | number} Value numbers are whole and not negative */

const [VARINT, FIXED64, SIZED, FIXED32] = [0, 1, 2, 5];

/** @param {Record<number, Value | Value[] | undefined>} fields */
export function encode(fields) {
  const parts = Object.entries(fields).flatMap(([number, values]) =>
    [values ?? []].flat().flatMap((value) => {
      if (typeof value === "number") return [varint(8 * Number(number) + VARINT), varint(value)];
      const bytes = typeof value === "string" ? joined([value]) : value;
      return [varint(8 * Number(number) + SIZED), varint(bytes.length), bytes];
    }),
  );
  return joined(parts);
}

/** A message that was received; an absent field has its type's default. */
export class Message {
  /** @type {Map<number, (Bytes | number)[]>} */
  #fields = new Map();

  /** @param {Bytes} [bytes] */
  constructor(bytes = new Uint8Array()) {
    let at = 0;
    const number = () => {
      for (let value = 0, weight = 1; at < bytes.length; weight *= 128) {
        value += (bytes[at] & 127) * weight;
        if (bytes[at++] < 128) return value;
      }
      throw malformed();
    };
    while (at < bytes.length) {
      const key = number();
      const [field, type] = [Math.floor(key / 8), key % 8];
      const values = this.#fields.get(field) ?? [];
      this.#fields.set(field, values);
      if (type === VARINT) {
        values.push(number());
        continue;
      }
      const length = type === SIZED ? number() : { [FIXED64]: 8, [FIXED32]: 4 }[type];
      if (length === undefined || at + length > bytes.length) throw malformed();
      values.push(bytes.subarray(at, at + length));
      at += length;
    }
  }

  /** @param {number} field */
  all = (field) => (this.#fields.get(field) ?? []).filter((value) => typeof value !== "number");

  /** @param {number} field */
  bytes = (field) => this.all(field).at(-1) ?? new Uint8Array();

  /** @param {number} field */
  text = (field) => textOf(this.bytes(field));

  /** @param {number} field */
  number = (field) => this.#fields.get(field)?.findLast((value) => typeof value === "number") ?? 0;

  /** A message inside a message inside ... @param {number[]} path @returns {Message} */
  at = (...path) => path.reduce((message, field) => new Message(message.bytes(field)), /** @type {Message} */ (this));

  /** @param {number} field @returns {Message[]} */
  messages = (field) => this.all(field).map((bytes) => new Message(bytes));
}

export const malformed = () => new CarecordError("CR-GW-002", "a peer's answer cannot be read", { class: "INTERNAL" });

/** @param {number} value */
function varint(value) {
  const bytes = [];
  let rest = value;
  for (; rest >= 128; rest = Math.floor(rest / 128)) bytes.push(128 + (rest % 128));
  return Uint8Array.of(...bytes, rest);
}
