// What a record holds, shown as what it is. Only text and plain images are shown; all else is a file to be saved.

import { h } from "./dom.js";
import { fhir } from "./fhir.js";
import { faint } from "./parts.js";
import { hex, jsonIn, object } from "./sdk.js";
import { t } from "./texts.js";

/** @import { Bytes } from "./sdk.js" */

const TEXT_BYTES_MAX = 4 << 20;
/** By how files begin. */
const KINDS = [
  { begins: /^89504e47/, ending: "png", image: "image/png" },
  { begins: /^ffd8ff/, ending: "jpg", image: "image/jpeg" },
  { begins: /^52494646.{8}57454250/, ending: "webp", image: "image/webp" },
  { begins: /^25504446/, ending: "pdf" },
];

/** A passport is shown as its code, verified. @param {Bytes} bytes @param {string} title */
export async function shownOf(bytes, title) {
  const text = bytes.length > TEXT_BYTES_MAX ? undefined : textIn(bytes);
  if (!text || !/^\s*(HC1:|\{\s*"verifiableCredential")/.test(text)) return contentOf(bytes, text, title);
  const { passportOf } = await import("./passport.js");
  return { shown: await passportOf(text), ending: jsonIn(text) ? "smart-health-card" : "txt" };
}

/** @param {Bytes} bytes @param {string | undefined} text @param {string} title @returns {{ shown: import("./dom.js").Child, ending: string }} */
function contentOf(bytes, text, title) {
  if (!bytes.length) return { ending: "txt", shown: faint(t("It is empty.")) };
  const kind = KINDS.find(({ begins }) => begins.test(hex(bytes.subarray(0, 12))));
  if (kind?.image) return { ...kind, shown: picture(new Blob([bytes], { type: kind.image }), title) };
  if (kind || text === undefined)
    return {
      ending: kind?.ending ?? "bin",
      shown: faint(t("This is no image and no Unicode text. Save it, and open it with another program.")),
    };
  const resource = jsonIn(text);
  return {
    ending: resource ? "json" : "txt",
    shown: object(resource).resourceType ? fhir(object(resource)) : h("pre", { dir: "auto" }, text),
  };
}

/** @param {Blob} image @param {string} alt */
function picture(image, alt) {
  const shown = h("img", { src: URL.createObjectURL(image), alt });
  shown.addEventListener("error", () => shown.replaceWith(faint(t("This image is damaged."))));
  return shown;
}

/** Of an older encoding the letters are not guessed: µ and ± must not turn into others. @param {Bytes} bytes */
export function textIn(bytes) {
  const encoding = { fffe: "utf-16le", feff: "utf-16be" }[hex(bytes.subarray(0, 2))] ?? "utf-8";
  try {
    const text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
    return text.includes("\0") ? undefined : text;
  } catch {
    return undefined;
  }
}
