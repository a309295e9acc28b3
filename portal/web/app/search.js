// Searching inside records. They are sealed, so each is opened here, and stands in its patient's trail.

import { textIn } from "./content.js";
import { current } from "./fhir.js";
import { jsonIn, object } from "./sdk.js";
import { t } from "./texts.js";
import { Mistake } from "./trouble.js";

/** @import { Listed } from "./sdk.js" */
/** @import { Session } from "./session.js" */

const RECORDS_MAX = 500;
const BYTES_MAX = 4 << 20;

/** Without case and accents. @param {string} text */
export const plain = (text) => text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();

/** Those in which one resource, or the text, has all the words; how many are neither, and how many do not open. @param {Session} me @param {Listed[]} records @param {string} typed */
export async function inside(me, records, typed) {
  if (records.length > RECORDS_MAX)
    throw new Mistake(t("At most {count} records are searched inside.", { count: RECORDS_MAX }));
  const [words, searched] = [
    plain(typed).split(/[\s|]+/),
    records.filter((it) => it.status === "active" && it.size <= BYTES_MAX),
  ];
  const [found, read] = [new Set(), new Set()];
  let unopened = 0;
  for await (const opened of me.person.records.openMany(searched, me.purpose)) {
    if (opened.error) unopened++;
    const text = opened.error ? undefined : textIn(opened.content);
    if (text === undefined || text.startsWith("%PDF")) continue;
    read.add(opened.id);
    if (passages(text).some((it) => words.every((word) => it.includes(word)))) found.add(opened.id);
  }
  return { found: records.filter((it) => found.has(it.id)), unread: records.length - read.size - unopened, unopened };
}

/** @param {string} text */
function passages(text) {
  const resource = object(jsonIn(text));
  return (resource.resourceType ? current(resource).map(values) : [text]).map(plain);
}

/** @param {unknown} value @returns {string} */
const values = (value) =>
  value && typeof value === "object" ? Object.values(value).map(values).join(" ") : `${value}`;
