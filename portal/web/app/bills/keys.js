// The key to a patient's account with an insurer is in each claim's record. Opening a record takes a transaction, and a
// record can be erased, so her devices share the keys that they have found.

import { privately } from "../../../../sdk/javascript/src/claims/keys.js";
import { openRecord } from "../../../../sdk/javascript/src/claims/record.js";
import { grouped } from "../../../../sdk/javascript/src/health/chart.js";
import { attempt } from "../../../../sdk/javascript/src/wire/patience.js";
import { readPrivate, updatePrivate } from "../private-store.js";

/** @import { ClaimRecord } from "../../../../sdk/javascript/src/claims/record.js" */
/** @import { Claim } from "../model.js" */
/** @import { Person } from "../sdk.js" */
/** @import { Session } from "../session.js" */

const STORE = "claim-keys";
/** Of one insurer's claims, the newest few are searched for the key. */
const RECORDS_MAX = 3;

/** By the commitment to the lines. @type {Map<string, ClaimRecord>} */
const opened = new Map();

/** @param {Person} there @param {Claim} claim */
export async function recordOf(there, claim) {
  const record = opened.get(claim.lines) ?? (await openRecord(there, claim, "PATRQT"));
  opened.set(claim.lines, record);
  return record;
}

/** @param {Person} there @param {string[]} keys */
const withKeys = (there, keys) => privately({ keys: keys.length ? [{ patient: there.id, keys }] : [] });

/** Call options with her keys on one channel. @param {Session} me @param {Person} there @param {Claim[]} claims that have a record, the newest first */
export async function ownKeys(me, there, claims) {
  const { channel } = there.gateway.transport;
  /** By insurer. @type {Record<string, string>} */
  const keys = (await attempt(() => readPrivate(me, STORE)))?.[channel] ?? {};
  for (const [insurer, theirs] of grouped(claims, (it) => it.insurer)) {
    const key = !keys[insurer] && (await findKey(there, theirs));
    if (!key) continue;
    keys[insurer] = key;
    await attempt(() => updatePrivate(me, STORE, (stored) => ({ ...stored, [channel]: keys })));
  }
  return withKeys(there, Object.values(keys));
}

/** A key counts only if the contract accepts it. @param {Person} there @param {Claim[]} claims */
async function findKey(there, claims) {
  for (const claim of claims.slice(0, RECORDS_MAX)) {
    const key = (await attempt(() => recordOf(there, claim)))?.key;
    if (key && (await attempt(() => there.contracts.claims.explanation(claim.id, withKeys(there, [key]))))) return key;
  }
  return undefined;
}
