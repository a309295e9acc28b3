// An access and the vault requests that rest on it travel side by side (decision 77).

import { hasCode } from "../error.js";
import { started } from "../wire/patience.js";
import { call, parsed } from "./contracts.js";

/** @import { Submission } from "../submission.js" */
/** @import { Caller } from "./caller.js" */

/** How often an access is made, if a revocation or a new version overtakes each one. The vaults refuse such an access. */
const TRIES = 3;

/**
 * Repeats an access that the vaults refuse, if it has been overtaken. The ledger then decides anew.
 * @template T @param {() => Promise<T>} access @param {() => Promise<boolean>} isOvertaken
 */
export async function unlessOvertaken(access, isOvertaken) {
  for (let tries = 1; ; tries++) {
    try {
      return await access();
    } catch (error) {
      if (tries === TRIES || !hasCode(error, "CR-VLT-031") || !(await isOvertaken())) throw error;
    }
  }
}

/**
 * Submits an access and starts `fetch` with its endorsed answer. It resolves when the access is valid, and `fetched` may still
 * be running then. After a conflict, `fetch` runs again for the new transaction.
 * @template T
 * @param {Caller} me on the patient's channel @param {[string, ...unknown[]]} access the function and its arguments
 * @param {(answer: ReturnType<typeof parsed>, submission: Submission) => Promise<T>} fetch
 * @param {() => Promise<void>} [endorsed] can stop the access before it is submitted
 */
export async function accessing(me, [name, ...args], fetch, endorsed) {
  /** @type {Promise<T>[]} */
  const tries = [];
  const committed = await me.gateway.submit(call(name, args), endorsed, (result, submission) => {
    tries.push(started(fetch(parsed(result), submission)));
  });
  return { committed, fetched: tries[tries.length - 1] };
}
