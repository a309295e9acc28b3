// Searching inside records. They are sealed, so each is opened here, and stands in its patient's trail.

import { plainText } from "./files.js";
import { jsonIn, list, object, text, unbase64 } from "./sdk.js";
import { t } from "./texts.js";
import { Mistake } from "./trouble.js";

/** @import { Bytes, Json, Listed } from "./sdk.js" */
/** @import { Session } from "./session.js" */

const RECORDS_MAX = 500;
const BYTES_MAX = 4 << 20;

/** Without case and accents. @param {string} text */
export const plain = (text) => text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();

/** Those in which one resource, or the text, has all the words; how many are neither, and how many do not open. @param {Session} me @param {Listed[]} records @param {string} typed */
export async function inside(me, records, typed) {
  if (records.length > RECORDS_MAX)
    throw new Mistake(
      t("Full-text search is limited to {count} records. Search the titles instead.", { count: RECORDS_MAX }),
    );
  const [words, searched] = [
    plain(typed).split(/[\s|]+/),
    records.filter((it) => it.status === "active" && it.size <= BYTES_MAX),
  ];
  const [found, read] = [new Set(), new Set()];
  let unopened = 0;
  for await (const opened of me.person.records.openMany(searched, me.purpose)) {
    if (opened.error) unopened++;
    const passages = opened.error ? undefined : passagesOf(opened.content);
    if (!passages) continue;
    read.add(opened.id);
    if (passages.some((it) => words.every((word) => it.includes(word)))) found.add(opened.id);
  }
  return { found: records.filter((it) => found.has(it.id)), unread: records.length - read.size - unopened, unopened };
}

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
