// What this browser is called, and whether it has the features that an account needs.

import { h } from "./dom.js";
import { callout } from "./parts.js";
import { encryptionKey, random, randomId } from "./sdk.js";
import { t } from "./texts.js";

/** The first match counts, because browsers also name those that they descend from. */
const BROWSERS = {
  Edge: /Edg/,
  Opera: /OPR/,
  "Samsung Internet": /SamsungBrowser/,
  Firefox: /Firefox|FxiOS/,
  Chrome: /Chrom|CriOS/,
  Safari: /Safari/,
};
const SYSTEMS = {
  iPhone: /iPhone/,
  iPad: /iPad/,
  Android: /Android/,
  Windows: /Windows/,
  Chromebook: /CrOS/,
  Mac: /Macintosh/,
  Linux: /Linux/,
};

/** Each test throws if its feature is missing or blocked. */
const FEATURES = {
  X25519: () => encryptionKey(random(32)),
  ECDSA: () => crypto.subtle.generateKey({ name: "ECDSA", namedCurve: "P-256" }, false, ["sign"]),
  IndexedDB: () =>
    new Promise((onsuccess, onerror) => Object.assign(indexedDB.deleteDatabase(randomId()), { onsuccess, onerror })),
  "Cache Storage": () => caches.keys(),
  "Web Locks": () => navigator.locks.query(),
  "Web Storage": () => {
    for (const storage of [localStorage, sessionStorage]) {
      storage.setItem("probe", "1");
      storage.removeItem("probe");
    }
  },
};

export function browserName() {
  const [browser, system] = [BROWSERS, SYSTEMS].map(
    (known) => Object.entries(known).find(([, pattern]) => pattern.test(navigator.userAgent))?.[0],
  );
  return browser && system ? t("{browser} on {system}", { browser, system }) : (browser ?? system ?? t("Web browser"));
}

/** An explanation if the portal cannot work in this browser. */
export async function browserProblem() {
  if (!isSecureContext)
    return callout(
      "warn",
      t("This connection is not secure. Open the portal at an address that starts with https://."),
    );
  const results = await Promise.allSettled(Object.values(FEATURES).map(async (test) => test()));
  const missing = Object.keys(FEATURES).filter((_, at) => results[at].status === "rejected");
  if (!missing.length) return undefined;
  return callout(
    "warn",
    t(
      "This browser cannot protect your health records. Update it and allow site data, or use a current version of Chrome, Edge, Firefox or Safari.",
    ),
    h("small", {}, t("Missing features: {features}", { features: missing.join(", ") })),
  );
}
