// The name under which another person's file is saved. Its bytes are never changed.
//
// The extension comes from the content, never from its author. Markup is named as text, so that opening it runs no script.
// sdk/client/vectors/untrusted.json holds Rust's `office/extension.rs` to the same results.

import { printableLine } from "./printable.js";

const HEAD_BYTES = 512;
/** File systems allow 255 bytes, and a character has up to four. */
const NAME_CHARACTERS_MAX = 60;

/** The bytes by which a type is recognised, by their offsets. @type {[string, Record<number, string>][]} */
const SIGNATURES = [
  ["pdf", { 0: "%PDF" }],
  ["png", { 0: "\x89PNG" }],
  ["jpg", { 0: "\xff\xd8\xff" }],
  ["dcm", { 128: "DICM" }],
  ["webp", { 0: "RIFF", 8: "WEBP" }],
  ["gif", { 0: "GIF8" }],
  ["bmp", { 0: "BM", 6: "\0\0\0\0" }],
  ["avif", { 4: "ftypavif" }],
  ["heic", { 4: "ftyphei" }],
  ["heic", { 4: "ftypmif1" }],
  ["tiff", { 0: "II*\0" }],
  ["tiff", { 0: "MM\0*" }],
  ["zip", { 0: "PK\x03\x04" }],
  ["rtf", { 0: "{\\rtf" }],
  // UTF-16, by its byte order mark.
  ["txt", { 0: "\xff\xfe" }],
  ["txt", { 0: "\xfe\xff" }],
];

/** Other extensions that a file of each type may keep. None of them is opened as a page or a program. @type {Record<string, string[]>} */
const ALSO_ALLOWED = {
  jpg: ["jpeg"],
  tiff: ["tif"],
  heic: ["heif"],
  zip: ["docx", "xlsx", "pptx", "odt", "ods", "odp"],
  json: ["ndjson", "smart-health-card", "txt"],
  bin: ["dcm", "mp3", "m4a", "wav", "ogg", "mp4", "mov", "webm"],
};

/** @param {Uint8Array} content */
export function extensionOf(content) {
  const head = String.fromCharCode(...content.subarray(0, HEAD_BYTES));
  for (const [extension, signature] of SIGNATURES)
    if (Object.entries(signature).every(([offset, bytes]) => head.startsWith(bytes, Number(offset)))) return extension;
  if (head.includes("\0")) return "bin";
  return /^[ \t\n\f\r]*\{/.test(head) ? "json" : "txt";
}

/** The extension of `name` if the content may have it, or else the content's own. @param {string} name @param {Uint8Array} content */
export function safeExtension(name, content) {
  const found = extensionOf(content);
  return ALSO_ALLOWED[found]?.find((allowed) => name.toLowerCase().endsWith(`.${allowed}`)) ?? found;
}

/** `letter.html` becomes `letter.html.txt`. @param {string} name a title, or the name that the author gave @param {Uint8Array} content */
export function safeFileName(name, content) {
  const extension = `.${safeExtension(name, content)}`;
  const stem = name.toLowerCase().endsWith(extension) ? name.slice(0, -extension.length) : name;
  const cleaned = printableLine(stem)
    .replace(/[\s/\\:*?"<>|]+/g, " ")
    .replace(/^[ .]+/, "");
  return `${[...cleaned].slice(0, NAME_CHARACTERS_MAX).join("").trim() || "file"}${extension}`;
}
