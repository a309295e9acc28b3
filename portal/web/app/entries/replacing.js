// The ledger retracts a replaced entry just as it does one that was entered in error.
// To tell them apart, the id of a replacement ends with the first half of the id that it replaces (decision 54).

import { randomId } from "../sdk.js";

/** @import { Listed } from "../sdk.js" */

const HALF = 16;

/** @param {string} [replaces] */
export const newEntryId = (replaces) => (replaces ? randomId().slice(0, HALF) + replaces.slice(0, HALF) : randomId());

/** @param {Listed} record a retracted one @param {Listed[]} chart */
export const isReplaced = ({ id, author }, chart) =>
  chart.some((it) => it.author === author && it.id !== id && it.id.endsWith(id.slice(0, HALF)));
