// The text of a whole record, in which the privacy page looks for a subject.

import { plainText } from "./files.js";
import { jsonIn, list, object, text, unbase64 } from "./sdk.js";
import { plain } from "./search/match.js";

/** @import { Bytes, Json } from "./sdk.js" */

export { plain };

/** The plain text of each resource, or of the whole file. Nothing if it is not text. @param {Bytes | undefined} content */
export function passagesOf(content) {
  const whole = content && plainText(content);
  if (whole === undefined) return undefined;
  const resource = object(jsonIn(whole));
  return (resource.resourceType ? current(resource).map(values) : [whole]).map(plain);
}

/** A bundle's resources; of a history, the newest version of those that are not deleted. @param {Json} resource */
function current(resource) {
  if (resource.resourceType !== "Bundle") return [resource];
  if (resource.type !== "history") return list(resource.entry).map((entry) => object(entry.resource));
  const named = (/** @type {Json} */ { resource, request }) =>
    resource ? `${object(resource).resourceType}/${object(resource).id}` : text(object(request).url);
  const newest = new Map(
    list(resource.entry)
      .map((entry) => /** @type {const} */ ([named(entry), entry]))
      .reverse(),
  );
  return [...newest.values()].flatMap((entry) => (entry.resource ? [object(entry.resource)] : []));
}

/** An attachment is searched as its text, and never as base64. @param {unknown} value @returns {string} */
function values(value) {
  if (!value || typeof value !== "object") return `${value}`;
  return Object.entries(value)
    .map(([field, it]) => (field === "data" && typeof it === "string" ? decoded(it) : values(it)))
    .join(" ");
}

/** @param {string} data */
function decoded(data) {
  try {
    return plainText(unbase64(data)) ?? "";
  } catch {
    return data;
  }
}
