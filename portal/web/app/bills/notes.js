// The patient's own notes of what she has paid the hospital directly.

import { readPrivate, updatePrivate } from "../private-store.js";

/** @import { Session } from "../session.js" */
/** @typedef {{ claim: string, paid?: number }} Note in minor units */

const STORE = "claim-statements";
const NOTES_MAX = 5000;

/** @param {unknown} stored @returns {Note[]} */
const listed = (stored) => (Array.isArray(stored) ? stored : []);

/** @param {Session} me */
export const paymentNotes = async (me) => listed(await readPrivate(me, STORE));

/** @param {Session} me @param {string} claim @param {number} paid */
export const notePayment = (me, claim, paid) =>
  updatePrivate(me, STORE, (stored) =>
    [{ claim, paid }, ...listed(stored).filter((it) => it.claim !== claim)].slice(0, NOTES_MAX),
  );
