// Shows text, images and PDFs in the page. A file's kind is taken from its first bytes, never from what its sender claims.

import { extensionOf, safeFileName } from "../../../sdk/javascript/src/formats/file-names.js";
import { h } from "./dom.js";
import { actions, callout, download, faint } from "./parts.js";
import { hex } from "./sdk.js";
import { t } from "./texts.js";

/** @import { Bytes } from "./sdk.js" */

/** What a page can show, by extension. Few browsers show the rare ones. @type {Record<string, { type: string, isRare?: true }>} */
const KINDS = {
  png: { type: "image/png" },
  jpg: { type: "image/jpeg" },
  webp: { type: "image/webp" },
  gif: { type: "image/gif" },
  bmp: { type: "image/bmp" },
  avif: { type: "image/avif" },
  heic: { type: "image/heic", isRare: true },
  tiff: { type: "image/tiff", isRare: true },
  pdf: { type: "application/pdf" },
};

/** The address of each file that is shown, to free its memory when its element has left the page. @type {Map<Element, string>} */
const addresses = new Map();

/** @param {Bytes} bytes */
export function mediaKind(bytes) {
  const ending = extensionOf(bytes);
  return Object.hasOwn(KINDS, ending) ? { ending, ...KINDS[ending] } : undefined;
}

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

/** The portal has no decoders of its own (decision 33). @param {ReturnType<typeof mediaKind>} kind */
function cannotShow(kind) {
  if (!kind) return faint(t("This browser cannot show this file. Download it to open it in another app."));
  const hint =
    kind.ending === "pdf"
      ? t("This browser does not show PDFs inside a page. Choose Download to read it in your PDF app.")
      : t("This browser cannot show {format} images. Choose Download to see it in your photo app, or use Safari.", {
          format: kind.ending.toUpperCase(),
        });
  return callout("plain", hint);
}

/** A tab of its own has the viewer's zoom, search and page numbers. @param {string} src @param {string} title */
const pdfFrame = (src, title) =>
  h(
    "div",
    { class: "stack" },
    actions(h("a", { class: "button", href: src, target: "_blank" }, t("Open in a new tab"))),
    h("iframe", { class: "pdf", src: `${src}#toolbar=0&view=FitH`, title }),
  );

/** An image or a PDF. Any other file gets a hint. @param {Bytes} bytes @param {string} title */
export function viewer(bytes, title) {
  const kind = mediaKind(bytes);
  if (!kind || (kind.ending === "pdf" && !navigator.pdfViewerEnabled)) return cannotShow(kind);
  for (const [element, address] of addresses)
    if (!element.isConnected && addresses.delete(element)) URL.revokeObjectURL(address);
  const src = URL.createObjectURL(new Blob([bytes], { type: kind.type }));
  const shown = kind.ending === "pdf" ? pdfFrame(src, title) : h("img", { src, alt: title });
  // A frame's load event does not bubble.
  shown.addEventListener("load", () => addresses.set(shown, src), { capture: true });
  shown.addEventListener("error", () => {
    URL.revokeObjectURL(src);
    shown.replaceWith(kind.isRare ? cannotShow(kind) : faint(t("This file is damaged.")));
  });
  return shown;
}

/** The same with a button to download it. @param {Bytes} bytes @param {string} title */
export function fileShown(bytes, title) {
  const click = () => saveFile(bytes, title);
  return [viewer(bytes, title), actions(h("button", { type: "button", click }, t("Download")))];
}

/** Every file that a user wrote is downloaded through this, so that its author cannot choose what opens it. @param {Bytes} bytes @param {string} name */
export const saveFile = (bytes, name) => download(safeFileName(name, bytes), bytes);

/** @param {string} name */
export const hasEnding = (name) => /^[^/\\]+\.[a-z]\w{1,5}$/i.test(name);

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
