// The same answer from peers of two organisations.

import { CarecordError, unreachable } from "../error.js";

/** Whether a signature did not hold. @param {unknown} error */
export const isForged = (error) => error instanceof CarecordError && error.class === "DATA_LOSS";

/** @type {WeakMap<Error, unknown>} */
const refusals = new WeakMap();

/** The first organisation's refusal, if `error` reports that only the second one answered. @param {Error} error */
export const refusalBehind = (error) => refusals.get(error);

/**
 * One try. Both lists may be the same iterator: then any two of its organisations are asked.
 * @template T
 * @param {Iterable<string>} first @param {Iterable<string>} second candidates for each of the two answers
 * @param {(org: string) => Promise<T>} ask @param {(one: T, other: T) => boolean} isAlike
 * @param {string} [finalCode] of a refusal that counts even if the other peer answers
 */
export async function fromTwo(first, second, ask, isAlike, finalCode) {
  const [one, other] = await Promise.allSettled([fromAny(first, ask), fromAny(second, ask)]);
  if (one.status === "fulfilled" && other.status === "fulfilled" && isAlike(one.value, other.value)) return one.value;
  const isDecisive = (/** @type {CarecordError} */ error) =>
    error.retryable || isForged(error) || (finalCode && error.code === finalCode);
  if (one.status === "rejected" && (other.status === "rejected" || isDecisive(one.reason))) throw one.reason;
  if (other.status === "rejected" && isDecisive(other.reason)) throw other.reason;
  const difference = new CarecordError("CR-VLT-001", "peers of two organisations answer differently", {
    class: "ABORTED",
    retryable: true,
  });
  if (one.status === "rejected") refusals.set(difference, one.reason);
  throw difference;
}

/**
 * The answer of the first organisation that can be reached and whose signature holds.
 * @template T
 * @param {Iterable<string>} orgs @param {(org: string) => Promise<T>} ask
 */
async function fromAny(orgs, ask) {
  /** @type {CarecordError[]} */
  const failures = [];
  for (const org of orgs) {
    try {
      return await ask(org);
    } catch (error) {
      if (!(error instanceof CarecordError && (error.retryable || isForged(error)))) throw error;
      failures.push(error);
    }
  }
  throw (
    failures.find((it) => it.retryable) ??
    failures[0] ??
    unreachable("peers of two organisations have to confirm this, and only one can be reached")
  );
}
