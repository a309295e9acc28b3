// An encrypted copy of a patient's own records on their own device, so that the chart opens quickly the next time.
// The ledger's list always decides which records are shown. Signing out deletes the copy (see `device.js`).

import { aesKey, decrypt, encrypt, joined, NONCE_BYTES, random, sha256, textOf, utf8 } from "../sdk.js";

/** @import { Bytes, Listed } from "../sdk.js" */
/** @import { Session } from "../session.js" */
/** @typedef {Pick<Listed, "card" | "retitled"> & { content?: Bytes, revision?: string }} Cached `revision` is that of the titles */

const [CACHE, RECORDS] = ["chart", "/chart"];
/** Contents beyond this are fetched from the vaults each time. */
const CACHE_BYTES_MAX = 64 << 20;
const NEWLINE = 10;

/** Names one version of a record. @param {Listed} record */
export const versionOf = ({ id, commitment }) => `${id}/${commitment}`;

/** By `versionOf`. A copy that is absent, damaged or under an older key counts as empty. @param {Session} me @returns {Promise<Map<string, Cached>>} */
export async function readCache(me, entry = RECORDS) {
  try {
    const stored = me.kept.stays && (await caches.match(entry, { cacheName: CACHE }));
    if (!stored) return new Map();
    const sealed = new Uint8Array(await stored.arrayBuffer());
    return parsed(
      await decrypt(await keyOf(me), sealed.subarray(0, NONCE_BYTES), utf8(me.id), sealed.subarray(NONCE_BYTES)),
    );
  } catch {
    return new Map();
  }
}

/** Replaces the copy. A full disk only makes the next start slower. @param {Session} me @param {Map<string, Cached>} records */
export async function writeCache(me, records, entry = RECORDS) {
  if (!me.kept.stays) return;
  await navigator.locks.request("device", async () => {
    // Another tab may have signed out meanwhile.
    if (localStorage.getItem("signed-in") !== me.mark) return;
    const nonce = random(NONCE_BYTES);
    const sealed = await encrypt(await keyOf(me), nonce, utf8(me.id), serialised(records));
    await (await caches.open(CACHE))
      .put(entry, new Response(joined([nonce, sealed])))
      .catch(() => caches.delete(CACHE));
  });
}

/** @param {Session} me */
const keyOf = async (me) => aesKey(await sha256(["carecord-chart-cache-v1", me.kept.encryption[0]]));

/** One line of JSON with each record's metadata and size, and then the contents. @param {Map<string, Cached>} records */
function serialised(records) {
  /** @type {Bytes[]} */
  const contents = [];
  let total = 0;
  const index = Array.from(records, ([version, { content, ...about }]) => {
    if (!content || total + content.length > CACHE_BYTES_MAX) return [version, about];
    total += content.length;
    contents.push(content);
    return [version, about, content.length];
  });
  return joined([`${JSON.stringify(index)}\n`, ...contents]);
}

/** @param {Bytes} bytes */
function parsed(bytes) {
  /** @type {Map<string, Cached>} */
  const records = new Map();
  let at = bytes.indexOf(NEWLINE) + 1;
  for (const [version, about, size] of JSON.parse(textOf(bytes.subarray(0, at)))) {
    records.set(version, { ...about, content: size === undefined ? undefined : bytes.subarray(at, at + size) });
    at += size ?? 0;
  }
  return records;
}
