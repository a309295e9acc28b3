// What a record holds, shown as what it is. Only text and plain images are shown; all else is a file to be saved.

import { h } from "./dom.js";
import { fhir } from "./fhir.js";
import { faint } from "./parts.js";
import { hex } from "./sdk.js";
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

/** @param {Bytes} bytes @param {string} title @returns {{ shown: import("./dom.js").Child, ending: string }} */
export function contentOf(bytes, title) {
  const kind = KINDS.find(({ begins }) => begins.test(hex(bytes.subarray(0, 12))));
  if (kind?.image)
    return {
      ...kind,
      shown: h("img", { src: URL.createObjectURL(new Blob([bytes], { type: kind.image })), alt: title }),
    };
  const text = kind || bytes.length > TEXT_BYTES_MAX ? undefined : textIn(bytes);
  if (text === undefined)
    return { ending: kind?.ending ?? "bin", shown: faint(t("Save this file to open it with another program.")) };
  const resource = jsonIn(text);
  return {
    ending: resource ? "json" : "txt",
    shown: resource?.resourceType ? fhir(resource) : h("pre", { dir: "auto" }, text),
  };
}

/** @param {string} text */
export function jsonIn(text) {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** @param {Bytes} bytes */
function textIn(bytes) {
  const encoding = { fffe: "utf-16le", feff: "utf-16be" }[hex(bytes.subarray(0, 2))] ?? "utf-8";
  try {
    const text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
    return text.includes("\0") ? undefined : text;
  } catch {
    return undefined;
  }
}
