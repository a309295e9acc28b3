// Repeats a list over several channels while moves of patients change it.

import { unreachable } from "../error.js";
import { call, parsed } from "../health/contracts.js";

/** @import { Gateway } from "../gateway.js" */

/** How often a list is read at most. */
const PASSES_MAX = 5;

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
