// Tells the user which hospitals' home channels could not be reached.

import { filled, h } from "./dom.js";
import { t } from "./texts.js";

/** @typedef {{ hospital: string }} Missing */

export const incompleteNotice = h("p", { class: "notice bad", role: "status" });
/** For the current page, by MSP id. @type {Map<string, Missing>} */
const missing = new Map();
/** @type {Record<string, string>} */
let names = {};

/** @param {Record<string, string>} known by MSP id */
export function nameHospitals(known) {
  names = known;
}

/** Called when a list lacks a hospital's part, also after the page was shown. @param {Missing} home */
export function showMissingHome(home) {
  if (missing.has(home.hospital)) return;
  missing.set(home.hospital, home);
  filled(
    incompleteNotice,
    h("strong", {}, t("This page may be incomplete.")),
    " ",
    unreachableText([...missing.values()]),
  );
}

export const hasMissingHomes = () => missing.size > 0;

export function clearMissingHomes() {
  missing.clear();
  filled(incompleteNotice);
}

/** @param {Missing[]} homes */
export function unreachableText(homes) {
  const all = homes.map((it) => names[it.hospital] ?? it.hospital).sort();
  const hospitals = new Intl.ListFormat(document.documentElement.lang).format(all);
  return t("The patient records at {hospitals} cannot be reached right now. Try again in a few minutes.", {
    hospitals,
  });
}
