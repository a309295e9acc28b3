// The portal that these pages came from.

import { Portal } from "./sdk.js";

/** For how long a lost connection is waited for. */
export const PATIENCE_MS = 30_000;

/** @type {Promise<Portal> | undefined} */
let reached;

export function portal() {
  reached ??= Portal.at(location.origin, PATIENCE_MS).catch((error) => {
    reached = undefined;
    throw error;
  });
  return reached;
}
