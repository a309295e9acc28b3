// Why a passport does not count, or cannot be made.

import { CarecordError } from "../error.js";

/** @param {string} code @param {string} kind @returns {(cause: string, step?: string) => CarecordError} */
const refusal = (code, kind) => (cause, step) =>
  new CarecordError(code, cause, { class: kind, pointer: step && `/${step}` });

export const unreadable = refusal("CR-PAS-001", "INVALID_ARGUMENT");
export const unknownIssuer = refusal("CR-PAS-002", "PERMISSION_DENIED");
export const altered = refusal("CR-PAS-003", "DATA_LOSS");
export const outOfTime = refusal("CR-PAS-004", "FAILED_PRECONDITION");
export const revoked = refusal("CR-PAS-005", "FAILED_PRECONDITION");
export const badTrust = refusal("CR-PAS-006", "INVALID_ARGUMENT");
export const uncertifiable = refusal("CR-PAS-007", "FAILED_PRECONDITION");

/** How far an issuer's clock may be ahead of a verifier's, in seconds. */
const CLOCK_SKEW = 300;

/** What a step of reading gives; whatever it stumbles over is the passport's fault. @template T @param {string} step @param {() => T} read */
export async function reading(step, read) {
  try {
    return await read();
  } catch (error) {
    throw error instanceof CarecordError ? error : unreadable(`its ${step} cannot be read`, step);
  }
}

/** @param {number} issued @param {number | undefined} expires @param {number} now all in seconds since 1970 */
export function checkTime(issued, expires, now) {
  if (issued > now + CLOCK_SKEW) throw outOfTime("it is not valid yet, or this clock is behind", "time");
  if (expires !== undefined && expires < Math.max(now, issued)) throw outOfTime("it has expired", "time");
}
