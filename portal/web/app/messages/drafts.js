// Unsent messages. They are stored encrypted at the portal, and in memory for as long as that has not succeeded.

import { readPrivate, updatePrivate } from "../private-store.js";

/** @import { Session } from "../session.js" */
/** @typedef {{ subject: string, text: string }} Draft */

const STORE = "message-drafts";
/** Beyond this, the draft that was changed longest ago is discarded. */
const DRAFTS_MAX = 20;
/** How long typing must pause before drafts are stored. */
const TYPING_MS = 1000;

/** @type {Map<string, Draft>} */
const unsaved = new Map();
let timer = 0;

/** @param {Session} me @param {string} key @returns {Promise<Draft | undefined>} */
export const draftOf = async (me, key) =>
  unsaved.get(key) ?? (await readPrivate(me, STORE).catch(() => undefined))?.[key];

/** An empty draft is deleted. @param {Session} me @param {string} key @param {Draft} draft */
export function setDraft(me, key, draft) {
  unsaved.set(key, draft);
  clearTimeout(timer);
  timer = window.setTimeout(() => saveDrafts(me), TYPING_MS);
}

/** After a failure the drafts stay in memory, and the next call tries again. @param {Session} me */
export async function saveDrafts(me) {
  const saving = new Map(unsaved);
  if (!saving.size) return;
  const merged = (/** @type {Record<string, Draft>} */ old = {}) => {
    const drafts = [...Object.entries(old).filter(([key]) => !saving.has(key)), ...saving];
    return Object.fromEntries(drafts.filter(([, it]) => it.text || it.subject).slice(-DRAFTS_MAX));
  };
  if (!(await updatePrivate(me, STORE, merged).catch(() => undefined))) return;
  for (const [key, draft] of saving) if (unsaved.get(key) === draft) unsaved.delete(key);
}
