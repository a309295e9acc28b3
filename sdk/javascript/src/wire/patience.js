// Waiting: for a failure to pass, and for several nodes of which some may be away.

import { after, CarecordError, untrusted } from "../error.js";

const PAUSES_MS = [25, 1000];
/** Once enough have answered, the others are waited for so long. */
const LAST_PATIENCE_MS = 1000;
/** A browser opens six connections to a host. */
const CALLS_AT_ONCE = 6;

/** @param {number} ms @returns {Promise<void>} */
export const pause = (ms) => new Promise((done) => setTimeout(done, ms));

/**
 * Repeats a call while that may help. The last error tells the effect of all tries.
 * @template T
 * @param {number} patienceMs @param {() => Promise<T>} call
 * @param {(error: CarecordError) => boolean} [mayRepeat] for an idempotent call, more than the retryable errors
 * @returns {Promise<T>}
 */
export async function patiently(patienceMs, call, mayRepeat = (error) => error.retryable) {
  const end = performance.now() + patienceMs;
  /** @type {CarecordError | undefined} */
  let earlier;
  for (let wait = PAUSES_MS[0]; ; wait = Math.min(2 * wait, PAUSES_MS[1])) {
    try {
      return await call();
    } catch (error) {
      if (!(error instanceof CarecordError)) throw error;
      earlier = earlier ? after(error, earlier) : error;
      const until = Math.max(wait, error.comeAgainMs ?? 0);
      if (!mayRepeat(error) || performance.now() + until > end) throw error;
      await pause(until);
    }
  }
}

/**
 * The answers of the calls that succeed, if `needed` do.
 * @template T
 * @param {Promise<T>[]} calls @param {number} needed @returns {Promise<T[]>}
 */
export function enough(calls, needed) {
  return new Promise((resolve, reject) => {
    /** @type {T[]} */
    const answers = [];
    /** @type {unknown} */
    let failure = untrusted("too few organisations are known");
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    let timer;
    const end = () => {
      clearTimeout(timer);
      return answers.length >= needed ? resolve([...answers]) : reject(failure);
    };
    const heard = calls.map(async (call) => {
      try {
        if (answers.push(await call) === needed) timer = setTimeout(end, LAST_PATIENCE_MS);
      } catch (error) {
        failure = error;
      }
    });
    Promise.all(heard).then(end);
  });
}

/** For work that is awaited later, or never if an earlier step fails. @template T @param {Promise<T>} work */
export function started(work) {
  work.catch(() => {});
  return work;
}

/** What a call answers, or nothing. @template T @param {() => Promise<T>} call @returns {Promise<T | undefined>} */
export async function attempt(call) {
  try {
    return await call();
  } catch {
    return undefined;
  }
}

/**
 * The results of `work` for all items, in their order. No further item is started after a failure.
 * @template T, R @param {T[]} items @param {(item: T, at: number) => Promise<R>} work @returns {Promise<R[]>}
 */
export async function limited(items, work) {
  /** @type {R[]} */
  const results = [];
  let next = 0;
  const worker = async () => {
    for (let at = next++; at < items.length; at = next++) results[at] = await work(items[at], at);
  };
  try {
    await Promise.all(Array.from({ length: CALLS_AT_ONCE }, worker));
  } finally {
    next = items.length;
  }
  return results;
}
