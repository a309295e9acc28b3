// Tells a peer that has nothing to report from one that has stopped answering or receiving blocks.
//
// Silence alone is no reason to leave a peer. A new stream starts at the last event, so its peer would read every block since then
// again, and the cost of a listener would grow with the time since its last event.

import { setTimeout as sleep } from "node:timers/promises";

/** @typedef {() => Promise<number>} Height asks one peer for the height of the channel */

/** The pause between two checks of a stream's peer. */
export const CHECK_MS = 15_000;
/** How long a peer may take to tell its height. */
const ANSWER_MS = 3_000;

/**
 * Resolves when the stream's peer does not answer, or lacks blocks that another peer had at the check before. It also resolves when
 * `signal` is aborted. Until then it keeps the program alive.
 * @param {Height} own @param {Height[]} others of which each check asks one @param {AbortSignal} signal @param {number} checkMs
 * @returns {Promise<void>}
 */
export async function untilStale(own, others, signal, checkMs) {
  let expected = 0;
  for (let turn = 0; ; turn++) {
    await sleep(checkMs, undefined, { signal }).catch(() => {});
    if (signal.aborted) return;
    const height = await inTime(own);
    if (height === undefined || height < expected) return;
    if (others.length > 0) expected = (await inTime(others[turn % others.length])) ?? 0;
  }
}

/** @param {Height} height @returns {Promise<number | undefined>} */
function inTime(height) {
  const late = sleep(ANSWER_MS, undefined, { ref: false });
  return Promise.race([height().catch(() => undefined), late]);
}
