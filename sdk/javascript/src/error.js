// The one error that this package throws. `carecord explain CODE` tells more about each code.

/**
 * @typedef {object} Details
 * @property {string} [class] its kind, as gRPC names it: `NOT_FOUND`
 * @property {string} [hint] what the caller can do
 * @property {string} [pointer] where in the input, as a JSON pointer
 * @property {string} [txId] the transaction that it tells of
 * @property {boolean} [retryable] whether the same call may succeed later, and has had no effect
 * @property {boolean} [unsure] whether a transaction was sent of which nobody said what became of it
 * @property {number} [comeAgainMs] when to come again, if a crowded peer said so
 */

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
  }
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
