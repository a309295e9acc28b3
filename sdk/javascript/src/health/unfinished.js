// What interrupted calls of this process have left for their repeats: the ids and keys that they had drawn at random.

import { CarecordError } from "../error.js";

/** The oldest one makes room. */
const UNFINISHED_MAX = 1000;

/** @type {{ digest: string, plan: unknown }[]} */
const unfinished = [];

/**
 * Runs `work` with the plan of an interrupted call with this digest, or with a new one. The plan is kept if the call fails and it
 * or an earlier one may have had an effect, unless a contract has refused the repeat.
 * @template P, T
 * @param {string} digest @param {() => P} makePlan @param {(plan: P, isRepeat: boolean) => Promise<T>} work
 */
export async function withPlan(digest, makePlan, work) {
  const at = unfinished.findIndex((it) => it.digest === digest);
  const isRepeat = at >= 0;
  const plan = isRepeat ? /** @type {P} */ (unfinished.splice(at, 1)[0].plan) : makePlan();
  try {
    return await work(plan, isRepeat);
  } catch (error) {
    if (error instanceof CarecordError && (error.effect !== "none" || (isRepeat && !error.code.startsWith("CR-CC-")))) {
      if (unfinished.push({ digest, plan }) > UNFINISHED_MAX) unfinished.shift();
    }
    throw error;
  }
}
