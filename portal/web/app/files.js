// Shows text, images and PDFs in the page. A file's kind is taken from its first bytes, never from what its sender claims.

import { h } from "./dom.js";
import { actions, download, faint } from "./parts.js";
import { hex } from "./sdk.js";
import { t } from "./texts.js";

/** @import { Bytes } from "./sdk.js" */

const KINDS = [
  { begins: /^89504e47/, ending: "png", type: "image/png" },
  { begins: /^ffd8ff/, ending: "jpg", type: "image/jpeg" },
  { begins: /^52494646.{8}57454250/, ending: "webp", type: "image/webp" },
  { begins: /^47494638/, ending: "gif", type: "image/gif" },
  { begins: /^424d.{8}00000000/, ending: "bmp", type: "image/bmp" },
  { begins: /^.{8}6674797061766966/, ending: "avif", type: "image/avif" },
  { begins: /^.{8}66747970(686569|6d696631)/, ending: "heic", type: "image/heic", isRare: true },
  { begins: /^(49492a00|4d4d002a)/, ending: "tiff", type: "image/tiff", isRare: true },
  { begins: /^25504446/, ending: "pdf", type: "application/pdf" },
];
const LETTERS = [
  { begins: /^\s*\{\\rtf/, ending: "rtf" },
  { begins: /^\W*<(!doctype html|html|body|div|table|p)\b/i, ending: "html" },
  { begins: /^\W*<(\?xml|ClinicalDocument)/, ending: "xml" },
];

/** The address of each file that is shown, to free its memory when its element has left the page. @type {Map<Element, string>} */
const addresses = new Map();

/** @param {Bytes} bytes */
export const mediaKind = (bytes) => KINDS.find(({ begins }) => begins.test(hex(bytes.subarray(0, 12))));

/** Whether several lines have columns that are made of spaces, tabs or bars. @param {string} paragraph */
const hasColumns = (paragraph) => paragraph.split("\n").filter((it) => /\S( {3}| *\t|.\|)/.test(it.trim())).length > 1;

/** Columns keep their places, because a wrapped line would put a dose under another heading. @param {string} text */
export function noteText(text) {
  const paragraphs = text.trimEnd().split(/(?<=\n\r?\n)/);
  const shown = paragraphs.map((it) =>
    hasColumns(it) ? h("pre", { class: "scrolling", tabindex: 0, role: "group", "aria-label": t("Table") }, it) : it,
  );
  return h("div", { class: "written note-text", dir: "auto" }, shown);
}

const cannotShow = () => faint(t("This browser cannot show this file. Download it to open it in another app."));

/** An image or a PDF. Any other file gets a hint. @param {Bytes} bytes @param {string} title */
export function viewer(bytes, title) {
  const kind = mediaKind(bytes);
  if (!kind || (kind.ending === "pdf" && !navigator.pdfViewerEnabled)) return cannotShow();
  for (const [element, address] of addresses)
    if (!element.isConnected && addresses.delete(element)) URL.revokeObjectURL(address);
  const src = URL.createObjectURL(new Blob([bytes], { type: kind.type }));
  const shown =
    kind.ending === "pdf"
      ? h("iframe", { class: "pdf", src: `${src}#toolbar=0&view=FitH`, title })
      : h("img", { src, alt: title });
  shown.addEventListener("load", () => addresses.set(shown, src));
  shown.addEventListener("error", () => {
    URL.revokeObjectURL(src);
    shown.replaceWith(kind.isRare ? cannotShow() : faint(t("This file is damaged.")));
  });
  return shown;
}

/** The same with a button to download it. @param {Bytes} bytes @param {string} title */
export function fileShown(bytes, title) {
  const click = () => saveFile(bytes, title);
  return [viewer(bytes, title), actions(h("button", { type: "button", click }, t("Download")))];
}

/** @param {Bytes} bytes @param {string} title */
export const saveFile = (bytes, title) => download(hasEnding(title) ? title : `${title}.${endingOf(bytes)}`, bytes);

/** @param {string} name */
export const hasEnding = (name) => /^[^/\\]+\.[a-z]\w{1,5}$/i.test(name);

/** @param {Bytes} bytes */
export function endingOf(bytes) {
  const head = String.fromCharCode(...bytes.subarray(0, 200));
  const letter = LETTERS.find(({ begins }) => begins.test(head));
  if (letter) return letter.ending;
  const text = plainText(bytes);
  return text === undefined ? (mediaKind(bytes)?.ending ?? "bin") : /^\s*\{\s*"/.test(text) ? "json" : "txt";
}

/** Unicode text only. An older encoding is not guessed, because µ and ± must not turn into other signs. @param {Bytes} bytes */
export function plainText(bytes) {
  if (mediaKind(bytes)) return undefined;
  const encoding = { fffe: "utf-16le", feff: "utf-16be" }[hex(bytes.subarray(0, 2))] ?? "utf-8";
  try {
    const text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
    return text.includes("\0") ? undefined : text;
  } catch {
    return undefined;
  }
}
