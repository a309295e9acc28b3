// A sign-up in progress, which has to survive a reload. It contains the recovery phrase.
//
// Browsers write `sessionStorage` to files that keep deleted values, so it holds only a random key. The ciphertext is in Cache
// Storage, whose files are removed when the cache is deleted.

import { SIGN_UP_CACHE } from "../../device.js";
import { decryptJson, encryptJson, keyFrom } from "../../encrypted.js";
import { hex, makeWords, newDeviceToken, random } from "../../sdk.js";

/**
 * @typedef {object} Draft
 * @property {string[]} words
 * @property {string} token of the device, so that repeating the last step enrols it once
 * @property {number} saved milliseconds since 1970
 * @property {string} [phone] in E.164
 * @property {string} [country]
 * @property {string} [registration] set once a code was sent
 * @property {string} [reference] set once the code was confirmed
 * @property {boolean} [known] whether the number has an account already
 * @property {{ name?: string, birthDate?: string, role?: string, stays?: boolean }} [details]
 */

const [KEY, ENTRY] = ["sign-up", "/sign-up"];
/** A draft that was not changed for this long is discarded. */
const DRAFT_MS = 60 * 60_000;

/** This tab's draft, or a new one. @returns {Promise<Draft>} */
export async function loadDraft() {
  const stored = await inOrder(read).catch(() => undefined);
  if (stored && Math.abs(Date.now() - stored.saved) < DRAFT_MS) return stored;
  if (sessionStorage.getItem(KEY)) await discardDraft();
  return { words: await makeWords(), token: newDeviceToken(), saved: Date.now() };
}

/** @param {Draft} draft @param {Partial<Draft>} changes */
export const saveDraft = (draft, changes) =>
  inOrder(async () => {
    const secret = sessionStorage.getItem(KEY) ?? hex(random(32));
    sessionStorage.setItem(KEY, secret);
    const encrypted = await encryptJson(await keyFrom(secret), Object.assign(draft, changes, { saved: Date.now() }));
    await (await caches.open(SIGN_UP_CACHE)).put(ENTRY, new Response(encrypted));
  });

export const discardDraft = () =>
  inOrder(() => {
    sessionStorage.removeItem(KEY);
    return caches.delete(SIGN_UP_CACHE);
  });

/** @returns {Promise<Draft | undefined>} */
async function read() {
  const [secret, entry] = [sessionStorage.getItem(KEY), await caches.match(ENTRY, { cacheName: SIGN_UP_CACHE })];
  return secret && entry ? decryptJson(await keyFrom(secret), new Uint8Array(await entry.arrayBuffer())) : undefined;
}

/** @template T @param {() => Promise<T>} work @returns {Promise<T>} */
const inOrder = async (work) => await navigator.locks.request(KEY, work);
