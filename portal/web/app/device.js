// What a person's own device stores of them. Any other device stores nothing: see `tabs.js`.
//
// The data is encrypted under a key that the browser does not export. The key is in IndexedDB, whose files keep deleted values for a
// while. So the ciphertext is in Cache Storage, whose files are removed when the cache is deleted.

import { decrypt, encrypt, joined, NONCE_BYTES, random, textOf, utf8 } from "./sdk.js";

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
 * @property {boolean} stays whether this is their own device
 * @property {Record<string, { name: string, record: string }>} [names] of patients, each with the record that it was read from
 */

const [DATABASE, CACHE, ENTRY] = ["carecord", "device", "/device"];
const NOTHING = new Uint8Array();

/** @param {Kept} kept */
export const keep = (kept) =>
  alone(async () => {
    const key = (await inStore((store) => store.get("key"))) ?? (await newKey());
    const nonce = random(NONCE_BYTES);
    const sealed = await encrypt(key, nonce, NOTHING, utf8(JSON.stringify(kept)));
    await (await caches.open(CACHE)).put(ENTRY, new Response(joined([nonce, sealed])));
  });

/** @returns {Promise<Kept | undefined>} */
export async function recall() {
  const stored = await caches.match(ENTRY, { cacheName: CACHE });
  if (!stored) return migrated();
  const [key, bytes] = [await inStore((store) => store.get("key")), new Uint8Array(await stored.arrayBuffer())];
  return key && opened(key, bytes.subarray(0, NONCE_BYTES), bytes.subarray(NONCE_BYTES));
}

export const forget = () =>
  alone(async () => {
    await caches.delete(CACHE);
    await new Promise((resolve, reject) =>
      Object.assign(indexedDB.deleteDatabase(DATABASE), { onsuccess: resolve, onerror: reject }),
    );
  });

/** Earlier versions kept key and ciphertext side by side, on every device. @returns {Promise<Kept | undefined>} */
async function migrated() {
  const old = await inStore((store) => store.get("person"));
  if (!old) return undefined;
  const { patients: _, ...kept } = await opened(old.key, new Uint8Array(NONCE_BYTES), old.sealed);
  await forget();
  localStorage.removeItem("touched");
  if (!kept.stays) return undefined;
  await keep(kept);
  return kept;
}

/** @param {CryptoKey} key @param {import("./sdk.js").Bytes} nonce @param {import("./sdk.js").Bytes} sealed */
const opened = async (key, nonce, sealed) => JSON.parse(textOf(await decrypt(key, nonce, NOTHING, sealed)));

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
