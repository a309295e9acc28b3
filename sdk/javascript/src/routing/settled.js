// Repeats a list over several channels while moves of patients change it.

import { unreachable } from "../error.js";
import { call, parsed } from "../health/contracts.js";
import { unlessWrongChannel } from "../health/refusals.js";
import { pause } from "../wire/patience.js";

/** @import { Gateway } from "../gateway.js" */

/** How often a list is read at most. */
const PASSES_MAX = 5;
/** The pause before a peer that is behind is asked again. */
const LAG_PAUSE_MS = 400;
/** The token before the first move: the SHA-256 of nothing. */
const NO_MOVES = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

/** A token that changes whenever a move ends. @param {Gateway} main @returns {Promise<string>} */
export const lastMove = (main) => main.evaluate(call("moves:LastEnded", [])).then(parsed);

/**
 * A patient who moves between two requests would be in both answers or in neither.
 * This returns the first pass during which no move ended, or which has as many entries as the pass before.
 * @template {{ items: unknown[], moved?: boolean }} T @param {() => Promise<T>} pass
 */
export async function settled(pass) {
  for (let [passes, earlier] = [0, -1]; passes < PASSES_MAX; passes++) {
    const answer = await pass();
    if (!answer.moved || answer.items.length === earlier) return answer;
    earlier = answer.items.length;
  }
  throw unreachable("patients of this list are being moved");
}

/**
 * Waits until a home channel's peer has committed the move `last`. Until then it lists a patient who has left, or omits a new one.
 * @param {string} last @param {Gateway} main @param {Gateway} home
 */
export async function caughtUp(last, main, home) {
  if (last === NO_MOVES) return;
  for (const recent = [last]; recent.length <= PASSES_MAX; await pause(LAG_PAUSE_MS)) {
    // A peer of an earlier release refuses the question.
    const theirs = (await lastMove(home).catch(unlessWrongChannel)) ?? last;
    if (!recent.includes(theirs)) recent.push(await lastMove(main));
    if (recent.includes(theirs)) return;
  }
  throw unreachable("patients of this list are being moved");
}
