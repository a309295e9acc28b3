// The portal that these pages came from.

import { Portal } from "./sdk.js";

/** For how long a lost connection is waited for. */
export const PATIENCE_MS = 30_000;

/** The organisations' CA certificates. They are public, and outlast a sign-out. */
export const pins = {
  load: () => localStorage.getItem("trust-roots"),
  save: (/** @type {string} */ text) => localStorage.setItem("trust-roots", text),
  delete: () => localStorage.removeItem("trust-roots"),
};

/** @type {Promise<Portal> | undefined} */
let reached;

export function portal() {
  reached ??= Portal.at(location.origin, PATIENCE_MS, pins).catch((error) => {
    reached = undefined;
    throw error;
  });
  return reached;
}
