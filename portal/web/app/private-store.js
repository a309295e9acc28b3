// Small JSON values that a user's devices share, such as read marks and drafts. The portal sees neither names nor values.

import { base64, hex, joined, random, textOf, unbase64, utf8 } from "../../../sdk/javascript/src/bytes.js";
import { TAG_BYTES } from "../../../sdk/javascript/src/crypto/aes.js";
import { hkdf, hmac } from "../../../sdk/javascript/src/crypto/hash.js";
import { invalid, unreachable, untrusted } from "../../../sdk/javascript/src/error.js";
import { attempt, pause } from "../../../sdk/javascript/src/wire/patience.js";
import { kidOf } from "../../../sdk/javascript/src/wrap.js";
import { aesKey, decrypt, encrypt, encryptionKey, NONCE_BYTES } from "./sdk.js";

/** @import { Session } from "./session.js" */
/** @typedef {ReturnType<typeof JSON.parse>} Value */
/** @typedef {Awaited<ReturnType<typeof keysFrom>>} Keys */
/** @typedef {{ kid: string, slot: string }} Place */

/** Encrypted values are padded to a power of two within these bounds. */
const VALUE_BYTES_MIN = 1 << 10;
const VALUE_BYTES_MAX = 512 << 10;
/** More than the values that the portal keeps for one user. */
const REKEYS_MAX = 4_000;
/** How often an update is tried while other devices change the same value. */
const ATTEMPTS_MAX = 20;
const RETRY_MS = 50;
const SPACE = 0x20;

/** The latest update under way for each name, so that one tab's updates keep their order. @type {WeakMap<Session, Map<string, Promise<unknown>>>} */
const updates = new WeakMap();

/** By the list of encryption keys that they are derived from. @type {WeakMap<string[], Promise<Keys>[]>} */
const derived = new WeakMap();

/** The value, or undefined if there is none. @param {Session} me @param {string} name @returns {Promise<Value>} */
export async function readPrivate(me, name) {
  await updates.get(me)?.get(name);
  return (await load(me, name)).value;
}

/**
 * Stores and returns what `change` makes of the value; undefined deletes it. If another device wrote meanwhile, `change` is
 * called again with the newer value.
 * @param {Session} me @param {string} name @param {(old: Value) => Value} change @returns {Promise<Value>}
 */
export function updatePrivate(me, name, change) {
  const latest = updates.get(me) ?? new Map();
  const update = Promise.resolve(latest.get(name)).then(() => swap(me, name, change));
  /** @type {Promise<unknown>} */
  const settled = update.catch(() => {}).then(() => latest.get(name) === settled && latest.delete(name));
  updates.set(me, latest.set(name, settled));
  return update;
}

/** @param {Session} me @param {string} name @param {(old: Value) => Value} change */
async function swap(me, name, change) {
  for (let count = 1; count <= ATTEMPTS_MAX; count++) {
    const { keys, place, version, value } = await load(me, name);
    const before = JSON.stringify(value);
    const next = await change(value);
    if (next === undefined ? !version : JSON.stringify(next) === before) return next;
    const sealed = next === undefined ? null : await seal(keys, name, next);
    if ((await me.ask("private/write", { place, version, value: sealed })).written) return next;
    await pause(Math.random() * count * RETRY_MS);
  }
  throw unreachable("other devices keep changing this value");
}

/** A damaged value counts as absent, so that it can be replaced. @param {Session} me @param {string} name */
async function load(me, name) {
  const [keys, ...earlier] = await Promise.all(keysOf(me));
  if (!keys) throw invalid("this account has no encryption key");
  const place = { kid: keys.kid, slot: await slotOf(keys, name) };
  for (let count = 0; count < REKEYS_MAX; count++) {
    const { value, version, outdated } = await me.ask("private/read", place);
    if (!outdated) return { keys, place, version, value: (await open(keys, place, value))?.value };
    // After a key rotation. Values whose key the user no longer has are discarded.
    const old = await open(
      earlier.find((it) => it.kid === outdated.kid),
      outdated,
      value,
    );
    const to = old && [await slotOf(keys, old.name), await seal(keys, old.name, old.value)];
    await me.ask("private/rekey", { from: outdated, kid: keys.kid, to });
  }
  throw untrusted("the portal does not accept re-encrypted values");
}

/** @param {Session} me */
function keysOf({ kept: { encryption } }) {
  const keys = derived.get(encryption) ?? encryption.map(keysFrom);
  derived.set(encryption, keys);
  return keys;
}

/** @param {string} encoded one of the user's encryption keys */
async function keysFrom(encoded) {
  const secret = unbase64(encoded);
  const expand = await hkdf(secret, utf8("carecord-private-store-v1"));
  return {
    kid: await kidOf((await encryptionKey(secret)).public),
    names: await expand(["names"], 32),
    values: await aesKey(await expand(["values"], 32)),
  };
}

/** @param {Keys} keys @param {string} name */
const slotOf = async (keys, name) => hex((await hmac(keys.names, [name])).subarray(0, 16));

/** The slot is authenticated, so the portal cannot return one patient's draft for another's. @param {Keys} keys @param {string} name @param {Value} value */
async function seal(keys, name, value) {
  const [plain, overhead] = [utf8(JSON.stringify({ name, value })), NONCE_BYTES + TAG_BYTES];
  const size = Math.max(VALUE_BYTES_MIN, 2 ** Math.ceil(Math.log2(plain.length + overhead)));
  if (size > VALUE_BYTES_MAX) throw invalid(`a private value has at most ${VALUE_BYTES_MAX >> 10} KiB`);
  const [padded, nonce] = [new Uint8Array(size - overhead).fill(SPACE), random(NONCE_BYTES)];
  padded.set(plain);
  return base64(joined([nonce, await encrypt(keys.values, nonce, utf8(await slotOf(keys, name)), padded)]));
}

/** @param {Keys | undefined} keys @param {Place} place @param {string | null} sealed @returns {Promise<{ name: string, value: Value } | undefined>} */
async function open(keys, { slot }, sealed) {
  if (!keys || !sealed) return undefined;
  const bytes = unbase64(sealed);
  const [nonce, body] = [bytes.subarray(0, NONCE_BYTES), bytes.subarray(NONCE_BYTES)];
  return attempt(async () => JSON.parse(textOf(await decrypt(keys.values, nonce, utf8(slot), body))));
}
