// Attachments, and the text of those in plain text, HTML, XML or RTF, in the character set that they declare.

import { latin1 } from "../bytes.js";
import { decode, markupText } from "./markup.js";
import { Reader, rtfText } from "./rtf.js";
import { ATTACHMENT_ELEMENTS, HEAD_BYTES, READ_TYPES, XML_HEADS } from "./tables.js";
import { clean, compact, hasPhrase, isObject, string, word } from "./values.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { Attachment, Fhir } from "./types.js" */
/** @import { Wording } from "./wording.js" */
/** @import { Writer } from "./writer.js" */

/** The base64 data of each attachment. @type {WeakMap<Attachment, string | undefined>} */
const DATA = new WeakMap();
const UTF8 = new TextDecoder("utf-8", { fatal: true });

/** @template T @param {() => T} work */
function unlessInvalid(work) {
  try {
    return work();
  } catch {
    return undefined;
  }
}

/** Base64 of either alphabet, as one character for each byte. @param {string} data */
const binaryOf = (data) =>
  unlessInvalid(() => atob(data.replaceAll("-", "+").replaceAll("_", "/").replaceAll("=", "")));

/** The content of an entry's attachment. Nothing if it is absent or is not base64. @param {Attachment} attachment @returns {Bytes | undefined} */
export function attachmentBytes(attachment) {
  const data = DATA.get(attachment);
  const binary = data && binaryOf(data);
  return binary === undefined ? undefined : latin1(binary);
}

/** Whether it is a text for people, which the chart shows whole. A C-CDA document has facts that its text lacks. @param {Attachment} attachment */
export function isRead(attachment) {
  const { text, contentType = "" } = attachment;
  const isXml = !contentType.includes("html") && XML_HEADS.some((it) => DATA.get(attachment)?.startsWith(it));
  return !!text && !isXml && (!contentType || hasPhrase(contentType, READ_TYPES));
}

/** A fast test that spares most resources the sorting in `collect`. @param {Fhir} value @returns {boolean} */
function hasAttachment(value) {
  if (typeof value !== "object") return false;
  if (Array.isArray(value)) return value.some(hasAttachment);
  for (const name in value)
    if (typeof value[name] === "object" && (holdsAttachment(value, name) || hasAttachment(value[name]))) return true;
  return false;
}

/** The attachments anywhere in a value, in the order of their fields' names. @param {Fhir} value @returns {Fhir[]} */
function collect(value, isAttachment = false) {
  if (Array.isArray(value)) return value.flatMap((it) => collect(it, isAttachment));
  if (!isObject(value) || value.resourceType === "Binary") return [];
  return isAttachment
    ? [value]
    : Object.keys(value)
        .sort()
        .flatMap((it) => collect(value[it], holdsAttachment(value, it)));
}

/** @param {Fhir} value @param {string} field */
const holdsAttachment = (value, field) =>
  ATTACHMENT_ELEMENTS.includes(field) ||
  field.endsWith("Attachment") ||
  (field === "content" && value.resourceType === "Media");

/** @param {Writer} writer @param {Fhir} resource */
export function attachmentsOf(writer, resource) {
  if (!hasAttachment(resource)) return undefined;
  return collect(resource).map((given) => {
    const content = (given.data === undefined && writer.resolve({ reference: given.url })) || given;
    const data = string(content.data);
    /** @type {Attachment} */
    const attachment = compact({
      title: clean(given.title),
      contentType: clean(content.contentType),
      text: data && textOf(data, word(content.contentType).trim().toLowerCase(), writer.wording),
      absent: data === undefined || undefined,
    });
    DATA.set(attachment, data);
    return attachment;
  });
}

/** Servers often give a wrong type or none, so the content has the last word. @param {string} data @param {string} type @param {Wording} wording */
function textOf(data, type, wording) {
  // "JVBERi" is "%PDF" in base64: a large file is not decoded only to find that it has no text.
  const binary = !/^(image|audio|video)\//.test(type) && !data.startsWith("JVBERi") && binaryOf(data);
  if (!binary || /^\s*%PDF/.test(binary)) return undefined;
  if (/^\s*\{\\rtf/.test(binary)) return rtfText(binary, new Reader(wording.say("struck out")));
  const text = decoded(binary, type);
  // A CDA document can be a wrapper around an encoded PDF.
  if (!text || /[^\t-\uffff]/.test(text) || (text.includes("nonXMLBody") && text.includes("B64"))) return undefined;
  return /html|[/+]xml/.test(type) || /^\s*<(\?xml|!doc|html)/i.test(text) ? markupText(text, wording) : text;
}

/** A byte order mark counts first, then the declared character set. Without either, what is not UTF-8 is Windows-1252. @param {string} binary @param {string} type */
export function decoded(binary, type) {
  const [bytes, label] = [latin1(binary), declaredLabel(binary.slice(0, HEAD_BYTES).toLowerCase(), type)];
  const declared = label && unlessInvalid(() => new TextDecoder(label).encoding);
  const utf8 = unlessInvalid(() => UTF8.decode(bytes));
  if (label !== undefined && !declared && utf8 === undefined) return undefined;
  const marks = { "\xef\xbb\xbf": "utf-8", "\xff\xfe": "utf-16le", "\xfe\xff": "utf-16be" };
  const marked = Object.entries(marks).find(([mark]) => binary.startsWith(mark))?.[1];
  if (marked || /^(utf-16|gb|big5|euc|shift|iso-2022)/.test(declared ?? "")) return decode(bytes, marked ?? declared);
  // Text that was converted to UTF-8 often keeps its old declaration.
  return utf8 ?? decode(bytes, declared === "utf-8" ? undefined : declared);
}

/** @param {string} head @param {string} type */
function declaredLabel(head, type) {
  const after = (/** @type {string} */ text, /** @type {string} */ name) =>
    text.split(name)[1]?.match(/^["' ]*([^"'; >/]*)/)?.[1];
  const inHead = /^\s*</.test(head) ? (after(head, "encoding=") ?? after(head, "charset=")) : undefined;
  return after(type, "charset=") ?? (inHead === "utf-16" ? undefined : inHead);
}
