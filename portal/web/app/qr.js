// A QR code on the page: black on white whatever the page's colours, as scanners want it.

import { qr } from "../../../sdk/javascript/src/formats/qr.js";
import { svg } from "./dom.js";

const QUIET = 4;

/** @param {boolean[][]} modules @param {string} label */
export function qrImage(modules, label) {
  const side = modules.length + 2 * QUIET;
  const d = modules
    .flatMap((row, y) => row.flatMap((dark, x) => (dark ? `M${x + QUIET} ${y + QUIET}h1v1h-1z` : [])))
    .join("");
  const image = svg("svg", { class: "qr", role: "img", "aria-label": label, viewBox: `0 0 ${side} ${side}` });
  image.append(svg("path", { d }));
  return image;
}

/** The codes in a picture, where the browser can find them. @param {File} picture @returns {Promise<string | undefined>} */
export async function scanned(picture) {
  const { BarcodeDetector } = Object(window);
  if (!BarcodeDetector) return undefined;
  /** @type {{ rawValue: string }[]} */
  const found = await new BarcodeDetector({ formats: ["qr_code"] }).detect(await createImageBitmap(picture));
  return found.map((it) => it.rawValue).join("\n");
}

/** The QR code of an address; none if it is too long. @param {string} address @param {string} label */
export function qrLink(address, label) {
  const modules = qr(address, "M") ?? qr(address, "L");
  return modules && qrImage(modules, label);
}
