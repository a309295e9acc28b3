// An access and the vault requests that rest on it travel side by side (decision 77).

import { started } from "../wire/patience.js";
import { call, parsed } from "./contracts.js";

/** @import { Submission } from "../submission.js" */
/** @import { Caller } from "./caller.js" */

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
