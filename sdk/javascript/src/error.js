// The one error that this package throws. `carecord explain CODE` tells more about each code.

/**
 * What a call that failed has changed. `none`: nothing, and nothing can still change. `unknown`: a write was sent and not answered.
 * `partial`: at least one write has taken effect. Audit-log entries of reads, and uploads that no record names, do not count.
 * @typedef {"none" | "unknown" | "partial"} Effect
 */
/**
 * @typedef {object} Details
 * @property {string} [class] its kind, as gRPC names it: `NOT_FOUND`
 * @property {string} [hint] what the caller can do
 * @property {string} [pointer] where in the input, as a JSON pointer
 * @property {string} [txId] the transaction that it tells of
 * @property {boolean} [retryable] whether the same call may succeed later, and has had no effect
 * @property {boolean} [unsure] whether a transaction was sent of which nobody said what became of it
 * @property {number} [comeAgainMs] when to come again, if a crowded peer said so
 * @property {import("./routing/missing.js").MissingHome[]} [missingHomes] the home channels that did not answer
 */

/** From the weakest to the strongest. @type {Effect[]} */
const EFFECTS = ["none", "unknown", "partial"];

export class CarecordError extends Error {
  name = "CarecordError";

  /** @param {string} code @param {string} cause @param {Details} [details] */
  constructor(code, cause, details = {}) {
    super(cause);
    this.code = code;
    this.class = details.class ?? "UNKNOWN";
    this.hint = details.hint ?? `\`carecord explain ${code}\` says what to do`;
    this.pointer = details.pointer;
    this.txId = details.txId;
    this.retryable = details.retryable ?? false;
    this.unsure = details.unsure ?? false;
    this.comeAgainMs = details.comeAgainMs;
    this.missingHomes = details.missingHomes;
    /** Whether the cause may pass by itself, whatever the call has changed. Only an idempotent call may be repeated on this alone. */
    this.transient = this.retryable;
    /** @type {Effect} */
    this.effect = this.unsure ? "unknown" : "none";
  }
}

/**
 * Adds the effect of earlier writes to an error, and returns it.
 * @template E @param {E} error @param {{ effect: Effect, unsure?: boolean }} earlier
 */
export function after(error, { effect, unsure = false }) {
  if (!(error instanceof CarecordError) || effect === "none") return error;
  if (EFFECTS.indexOf(effect) > EFFECTS.indexOf(error.effect)) error.effect = effect;
  error.unsure ||= unsure;
  error.retryable = false;
  return error;
}

/** A value that the caller gave cannot be used. @param {string} cause @param {string} [hint] */
export const invalid = (cause, hint) => new CarecordError("CR-CLI-001", cause, { class: "INVALID_ARGUMENT", hint });

/** Nodes contradict each other, or a signature does not hold. @param {string} cause */
export const untrusted = (cause) => new CarecordError("CR-VLT-001", cause, { class: "DATA_LOSS" });

/** @param {string} what */
export const notAuthentic = (what) =>
  new CarecordError("CR-VLT-002", `${what} does not belong to this record, version and key, or was altered`, {
    class: "DATA_LOSS",
  });

/** @param {string} cause */
export const unreachable = (cause) =>
  new CarecordError("CR-GW-001", cause, { class: "UNAVAILABLE", retryable: true, hint: "check the connection" });

/** @param {unknown} error @param {string} code */
export const hasCode = (error, code) => error instanceof CarecordError && error.code === code;

/** Whether a peer is unreachable, or says that its own data keeps it from serving the call. @param {unknown} error */
export const isOutOfService = (error) => ["CR-GW-001", "CR-LED-002", "CR-VLT-020"].some((code) => hasCode(error, code));
