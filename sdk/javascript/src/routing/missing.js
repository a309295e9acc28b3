// Home channels that did not answer a question which was put to several.

import { CarecordError } from "../error.js";
import { unlessOlderPeer } from "../health/refusals.js";

/** @import { Gateway } from "../gateway.js" */
/** @import { Home } from "../health/model.js" */
/** @typedef {{ channel: string, hospital: string, cause: string }} MissingHome `hospital` is an MSP id */

/** For how long one of several home channels is retried. The other answers wait meanwhile. */
const RETRY_MS = 3_000;

/**
 * The answer of one home channel. A failure is added to `missing`.
 * @template T @param {Gateway} gateway @param {Home} home @param {MissingHome[]} missing @param {(there: Gateway) => Promise<T>} ask
 */
export async function unlessMissing(gateway, home, missing, ask) {
  try {
    return await ask(Object.assign(gateway.on(home), { patienceMs: Math.min(gateway.patienceMs, RETRY_MS) }));
  } catch (error) {
    // An older peer has answered, and the caller may have another way to ask it.
    if (!(error instanceof CarecordError) || !(await unlessOlderPeer(error).catch(() => error))) throw error;
    missing.push({ channel: home.channel, hospital: home.hospital, cause: error.message });
    return undefined;
  }
}

/** @param {MissingHome[]} missingHomes */
export function incomplete(missingHomes) {
  const each = missingHomes.map((it) => `the home channel of ${it.hospital} did not answer (${it.cause})`);
  return new CarecordError("CR-GW-001", `the result is incomplete: ${each.join("; ")}`, {
    class: "UNAVAILABLE",
    retryable: true,
    hint: "repeat the call later",
    missingHomes,
  });
}
