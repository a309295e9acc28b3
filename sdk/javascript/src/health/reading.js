// A record can hold a file together with its reading: the FHIR document that was made from it (decision 115).
// The stored content is that FHIR document, with the file as an attachment. Whoever opens the record gets the file, and a
// chart takes the reading.

import { same, textOf, unbase64, utf8 } from "../bytes.js";

/** @import { Bytes } from "../bytes.js" */
/** @typedef {{ resource?: { meta?: { source?: unknown }, content: { attachment: { data: string } }[] } }} BundleEntry */

/** The `meta.source` of the DocumentReference that holds the file. */
const SOURCE = "urn:carecord:ccda";
/** How such a record begins. */
const MARK = utf8(`{"meta":{"source":"${SOURCE}"},`);

/**
 * An opened record with the file as its `content`, and the FHIR document as its `reading`. Any other is returned as it is.
 * @template {{ content: Bytes }} T @param {T} opened @returns {T & { reading?: Bytes }}
 */
export function withReading(opened) {
  const file = fileIn(opened.content);
  return file ? { ...opened, content: file, reading: opened.content } : opened;
}

/** @param {Bytes} content */
function fileIn(content) {
  if (!same(content.subarray(0, MARK.length), MARK)) return undefined;
  try {
    /** @type {BundleEntry[]} */
    const entries = JSON.parse(textOf(content)).entry;
    const data = entries.find((entry) => entry?.resource?.meta?.source === SOURCE)?.resource?.content[0].attachment
      .data;
    return typeof data === "string" ? unbase64(data) : undefined;
  } catch {
    // Anybody can store a file that merely begins like a reading.
    return undefined;
  }
}
