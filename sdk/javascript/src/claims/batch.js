// A batch reports each claim, and one claim's failure does not stop the others.

import { CarecordError } from "../error.js";

/** @import { ClaimEntry } from "../health/model.js" */
/** @typedef {{ item: string, error: CarecordError }} Failed `item` is a claim's id. For a failed review it is a member's or a plan's */
/** @template T @typedef {{ done: T[], failed: Failed[], held: Failed[] }} Batch held claims wait for an earlier step */

/** @template T @returns {Batch<T>} */
export const emptyBatch = () => ({ done: [], failed: [], held: [] });

/** Rethrows a programming error. @param {string} item @param {unknown} error @returns {Failed} */
export function failure(item, error) {
  if (error instanceof CarecordError) return { item, error };
  throw error;
}

/** The results, or else the first failure with its claim's id. @template T @param {Batch<T>} batch */
export function orThrow({ done, failed: [first] }) {
  if (!first) return done;
  first.error.message = `claim ${first.item}: ${first.error.message}`;
  throw first.error;
}

/** @param {unknown} error @param {string} pointer */
export const isAbout = (error, pointer) => error instanceof CarecordError && error.pointer === pointer;

/** The order in which claims are decided. @param {ClaimEntry} one @param {ClaimEntry} other */
export const byReceipt = (one, other) =>
  one.receivedMicros - other.receivedMicros || (one.claim.id < other.claim.id ? -1 : 1);
