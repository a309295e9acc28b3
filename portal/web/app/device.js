// What this browser keeps of a person, sealed under a key that it does not export. Unless the device is their own, it forgets them
// after ten minutes in which they do nothing.

import { decrypt, encrypt, textOf, utf8 } from "./sdk.js";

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
 * @property {boolean} stays
 * @property {Record<string, string>} patients the names that a clinician has read
 */

const IDLE_MS = 10 * 60_000;
const NOTHING = new Uint8Array();

/** @param {Kept} kept */
export async function keep(kept) {
  const key = await crypto.subtle.generateKey({ name: "AES-GCM", length: 256 }, false, ["encrypt", "decrypt"]);
  const sealed = await encrypt(key, new Uint8Array(12), NOTHING, utf8(JSON.stringify(kept)));
  await inStore((store) => store.put({ key, sealed }, "person"));
  touch();
  localStorage.setItem("signed-in", kept.certificate.slice(-80));
}

/** @returns {Promise<Kept | undefined>} */
export async function recall() {
  const found = await inStore((store) => store.get("person"));
  /** @type {Kept | undefined} */
  const kept = found && JSON.parse(textOf(await decrypt(found.key, new Uint8Array(12), NOTHING, found.sealed)));
  if (kept && !isIdle(kept)) return kept;
  await forget();
  return undefined;
}

export async function forget() {
  await inStore((store) => store.clear());
  localStorage.removeItem("signed-in");
}

export const touch = () => localStorage.setItem("touched", `${Date.now()}`);

/** @param {Kept} kept */
export const isIdle = (kept) =>
  !kept.stays && !(Math.abs(Date.now() - Number(localStorage.getItem("touched"))) < IDLE_MS);

/** @template T @param {(store: IDBObjectStore) => IDBRequest<T>} work @returns {Promise<T>} */
function inStore(work) {
  return new Promise((resolve, reject) => {
    const opening = indexedDB.open("carecord");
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
