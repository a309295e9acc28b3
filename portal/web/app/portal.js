// The portal that these pages came from.

import { patiently } from "../../../sdk/javascript/src/wire/patience.js";
import { fetched } from "../../../sdk/javascript/src/wire/web.js";
import { Portal, textOf } from "./sdk.js";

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

/**
 * Reports that the device is in use. The request is not signed, so it need not wait for `portal()`.
 * @param {import("./device.js").DeviceId} device @returns {Promise<{ secret: string, certificate: string }>}
 */
export async function resumeDevice({ account, token }) {
  const ask = () => fetched("/api/devices/resume", { method: "POST", body: JSON.stringify({ account, token }) });
  return JSON.parse(textOf(await patiently(PATIENCE_MS, ask, (error) => Boolean(error.comeAgainMs))));
}
