// Renaming a record changes nothing on the ledger, so a patient's devices tell each other through the private store.

import { readPrivate, updatePrivate } from "../private-store.js";
import { randomId } from "../sdk.js";

/** @import { Listed } from "../sdk.js" */
/** @import { Session } from "../session.js" */

const NAME = "titles-revision";
/** Lets the first page load first. */
const RECHECK_DELAY_MS = 5_000;

/** @type {WeakMap<Session, string | undefined>} */
const lastSeen = new WeakMap();

/** @param {Session} me */
export const announceRename = (me) => updatePrivate(me, NAME, () => randomId());

/** Changes with each rename, and the session then forgets its titles. @param {Session} me @returns {Promise<string | undefined>} */
export async function titlesRevision(me) {
  const revision = await readPrivate(me, NAME).catch(() => lastSeen.get(me));
  if (revision !== lastSeen.get(me)) me.forgetCards();
  lastSeen.set(me, revision);
  return revision;
}

/** Commands and SDKs announce no rename, so each session fetches the stored titles once, in the background. @param {Session} me @param {Listed[]} records */
export const recheckLater = (me, records) => setTimeout(() => me.withCards(records).catch(() => {}), RECHECK_DELAY_MS);
