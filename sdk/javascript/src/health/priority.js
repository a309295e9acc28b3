// A referral's receiver can read no record before accepting it, and the ledger has no field for a priority.
// So the referral's id ends with a MAC of the priority, under a key that only its two sides can derive.

import { hex } from "../bytes.js";
import { hkdf, hmac } from "../crypto/hash.js";

/** @import { EncryptionKey } from "../crypto/x25519.js" */
/** @import { Bytes } from "../bytes.js" */
/** @import { Caller } from "./caller.js" */
/** @import { Referral } from "./model.js" */
/** @typedef {"routine" | "urgent"} Priority */

/** @type {Priority[]} */
const PRIORITIES = ["routine", "urgent"];
const CONTEXT = "carecord-referral-priority-v1";
/** Digits of the id that stay as they are. */
const KEPT_DIGITS = 24;

/** @param {string} id @param {Priority} priority @param {EncryptionKey} own @param {Bytes} other the other side's public key */
export async function withPriority(id, priority, own, other) {
  const [start, expand] = [id.slice(0, KEPT_DIGITS), await hkdf(await own.agree(other))];
  return (start + hex(await hmac(await expand([CONTEXT], 32), [start, priority]))).slice(0, id.length);
}

/** Undefined if the sender gave none, or if the other side has rotated their key since. @param {Caller} me @param {Referral} referral */
export async function priorityOf(me, { from, to, grant: { id } }) {
  const other = await me.receiver(from === me.id ? to : from);
  for (const key of me.keys)
    for (const priority of PRIORITIES)
      if ((await withPriority(id, priority, key, other.public)) === id) return priority;
  return undefined;
}
