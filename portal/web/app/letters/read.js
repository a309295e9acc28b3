// Finds the layouts in files and in FHIR resources.

import { decoded } from "../../../../sdk/javascript/src/care/attachments.js";
import { withoutIdentifiers, withSpacedNames } from "../../../../sdk/javascript/src/care/shown.js";
import { items, word } from "../../../../sdk/javascript/src/care/values.js";
import { t } from "../texts.js";
import { isBlank } from "./layout.js";
import { markupLayout } from "./markup.js";
import { rtfLayout } from "./rtf.js";

/** @import { Fhir } from "../sdk/care.js" */
/** @import { Layout } from "./layout.js" */
/** @typedef {{ title: string, layout?: Layout, hasParts: boolean }} Section */

const FILE_BYTES_MAX = 8 << 20;
const HEAD_BYTES = 2048;
const CHUNK_BYTES = 8192;
/** @type {Fhir} */
const WORDING = { say: () => t("[see source data]") };

/** @param {Layout} layout */
const unlessBlank = (layout) => (isBlank(layout) ? undefined : layout);

/** @param {Uint8Array} bytes */
function binaryOf(bytes) {
  let binary = "";
  for (let at = 0; at < bytes.length; at += CHUNK_BYTES)
    binary += String.fromCharCode(...bytes.subarray(at, at + CHUNK_BYTES));
  return binary;
}

/** Nothing unless the file is HTML, CDA or RTF. @param {Uint8Array | undefined} bytes @param {string} [type] */
export function fileLayout(bytes, type = "") {
  if (!bytes || bytes.length > FILE_BYTES_MAX) return undefined;
  const head = binaryOf(bytes.subarray(0, HEAD_BYTES)).replaceAll("\0", "");
  if (/^\s*\{\\rtf/.test(head)) return unlessBlank(rtfLayout(binaryOf(bytes)));
  if (!/html|xml/i.test(type) && !/^[\s\xbb-\xff]*</.test(head)) return undefined;
  const text = decoded(binaryOf(bytes), type.toLowerCase()) ?? "";
  const isLetter = /html/i.test(type) || /<(html|body|div|table|p|(\w+:)?structuredBody)[\s>]/i.test(text);
  return isLetter ? unlessBlank(markupLayout(text)) : undefined;
}

/** As elsewhere in the chart, ids and addresses that only serve software are left out. @param {Fhir} narrative */
export const narrativeLayout = (narrative) =>
  unlessBlank(markupLayout(word(narrative?.div), (it) => withSpacedNames(withoutIdentifiers(it, WORDING))));

/** The sections of a Composition, each followed by its subsections. @param {Fhir} parent @returns {Section[]} */
export const sectionsOf = (parent) =>
  items(parent?.section).flatMap((section) => {
    const names = [section?.title, section?.code?.text, ...items(section?.code?.coding).map((it) => it?.display)];
    const title = withoutIdentifiers(names.map((it) => word(it).trim()).find(Boolean) ?? "", WORDING);
    const parts = sectionsOf(section);
    return [{ title, layout: narrativeLayout(section?.text), hasParts: parts.length > 0 }, ...parts];
  });
