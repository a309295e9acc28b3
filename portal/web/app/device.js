// What a person's own device stores of them. Any other device stores nothing: see `tabs.js`.
//
// The account's keys are encrypted under a secret that the portal releases only while the device is signed in. That ciphertext and
// the device's token are encrypted again, under a key that the browser does not export. This key is in IndexedDB, whose files keep
// deleted values for a while. So the ciphertext is in Cache Storage, whose files are removed when the cache is deleted.

import { decryptJson, encryptJson, keyFrom } from "./encrypted.js";
import { base64, joined, NONCE_BYTES, unbase64 } from "./sdk.js";

/** @typedef {{ account: string, token: string }} DeviceId `account` is the hash of the signing key */
/**
 * @typedef {object} Kept
 * @property {string} id
 * @property {string} name
 * @property {string} role
 * @property {string} mspId
 * @property {string} certificate PEM
 * @property {string} signing PKCS#8, base64
 * @property {string[]} encryption base64: the present key, then the one before
 * @property {string | null} [decisions] base64: the key under which a clerk decides by commands
 * @property {import("./sdk/claims.js").Paper[]} [plans] that a clerk or a clinician has loaded
 * @property {boolean} joined whether they signed up at the portal, which then renews their certificate
 * @property {DeviceId & { secret: string }} [device] absent after `portal open`, and in browsers that an earlier release signed in
 * @property {boolean} [hasUnsavedPhrase] as last seen, so that signing out can warn without the portal
 * @property {boolean} [usesToken] whether the consortium is known to have set up CARE
 * @property {boolean} stays whether this is their own device
 * @property {Record<string, { name: string, record: string }>} [names] of patients, each with the record that it was read from
 */

const [DATABASE, CACHE, ENTRY] = ["carecord", "device", "/device"];
export const SIGN_UP_CACHE = "sign-up";
/** Every cache that holds something of a user. */
const PRIVATE_CACHES = [CACHE, "chart", SIGN_UP_CACHE];

/** @param {Kept} kept */
export const keep = (kept) =>
  alone(async () => {
    const key = (await inStore((store) => store.get("key"))) ?? (await newKey());
    const encrypted = await encryptJson(key, await locked(kept));
    await (await caches.open(CACHE)).put(ENTRY, new Response(encrypted));
  });

/** @param {Kept} kept */
async function locked(kept) {
  if (!kept.device) return kept;
  const { secret, ...device } = kept.device;
  return { device, locked: base64(await encryptJson(await keyFrom(secret), kept)) };
}

/** @param {(device: DeviceId) => Promise<{ secret: string, certificate: string }>} unlock asks the portal @returns {Promise<Kept | undefined>} */
export async function recall(unlock) {
  const entry = await caches.match(ENTRY, { cacheName: CACHE });
  if (!entry) return migrated();
  const key = await inStore((store) => store.get("key"));
  const stored = key && (await decryptJson(key, new Uint8Array(await entry.arrayBuffer())));
  if (!stored?.locked) return stored;
  const { secret, certificate } = await unlock(stored.device);
  return { ...(await decryptJson(await keyFrom(secret), unbase64(stored.locked))), certificate };
}

export const forget = () =>
  alone(async () => {
    await Promise.all(PRIVATE_CACHES.map((name) => caches.delete(name)));
    await new Promise((resolve, reject) =>
      Object.assign(indexedDB.deleteDatabase(DATABASE), { onsuccess: resolve, onerror: reject }),
    );
  });

/** Earlier versions kept key and ciphertext side by side, on every device. @returns {Promise<Kept | undefined>} */
async function migrated() {
  const old = await inStore((store) => store.get("person"));
  if (!old) return undefined;
  const { patients: _, ...kept } = await decryptJson(old.key, joined([new Uint8Array(NONCE_BYTES), old.sealed]));
  await forget();
  localStorage.removeItem("touched");
  if (!kept.stays) return undefined;
  await keep(kept);
  return kept;
}

async function newKey() {
  const key = await crypto.subtle.generateKey({ name: "AES-GCM", length: 256 }, false, ["encrypt", "decrypt"]);
  await inStore((store) => store.put(key, "key"));
  return key;
}

/** One tab at a time changes the two stores. @param {() => Promise<void>} work */
const alone = (work) => navigator.locks.request("device", work);

/** @template T @param {(store: IDBObjectStore) => IDBRequest<T>} work @returns {Promise<T>} */
function inStore(work) {
  return new Promise((resolve, reject) => {
    const opening = indexedDB.open(DATABASE);
    opening.onupgradeneeded = () => opening.result.createObjectStore("device");
    opening.onerror = () => reject(opening.error);
    opening.onsuccess = () => {
      const transaction = opening.result.transaction("device", "readwrite");
      const request = work(transaction.objectStore("device"));
      transaction.oncomplete = () => resolve(request.result);
      transaction.onabort = () => reject(transaction.error);
      opening.result.close();
    };
  });
}
