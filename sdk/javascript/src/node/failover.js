// Calls to an organisation's peers in turn. A probe tells an unresponsive peer from a slow call (decision 25).

import { isOutOfService } from "../error.js";

/** How long a call waits before its peer is probed. It is short, because a leader election and a vault's wait can follow. */
const BEFORE_PROBE_MS = 150;
/** How long the probe may take. */
const PROBE_MS = 500;

/**
 * The first answer of any peer. The next one is asked as soon as the one before is unreachable or unresponsive.
 * A late answer still counts.
 * @template P, T
 * @param {P[]} peers at least one @param {(peer: P) => Promise<T>} call @param {(peer: P) => Promise<unknown>} probe
 * @param {(peer: P) => void} passOver is told of each peer that failed or was overtaken
 * @returns {Promise<T>}
 */
export async function inTurn([peer, ...others], call, probe, passOver) {
  const answer = call(peer);
  if (!others.length) return answer;
  const isAnswered = answer.then(
    () => true,
    (error) => !isOutOfService(error),
  );
  for (let wait = BEFORE_PROBE_MS; ; wait = PROBE_MS) {
    const answered = await within(wait, isAnswered);
    if (answered) return answer;
    if (answered === false) break;
    const responds = probe(peer).then(
      () => true,
      () => false,
    );
    if (!(await within(PROBE_MS, Promise.race([responds, isAnswered])))) break;
  }
  passOver(peer);
  const next = inTurn(others, call, probe, passOver);
  return Promise.race([orElse(answer, next), orElse(next, answer)]);
}

/** @template T @param {Promise<T>} first @param {Promise<T>} second */
const orElse = (first, second) => first.catch((error) => (isOutOfService(error) ? second : Promise.reject(error)));

/** The value, or nothing if it is late. @param {number} ms @param {Promise<boolean>} value @returns {Promise<boolean | undefined>} */
const within = (ms, value) =>
  new Promise((resolve) => {
    const timer = setTimeout(() => resolve(undefined), ms);
    value.then(resolve).finally(() => clearTimeout(timer));
  });
