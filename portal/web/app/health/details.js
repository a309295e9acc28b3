// The layout of each kind of entry: which fields stand beside its name, and which are one tap away.

import { h } from "../dom.js";
import { localDays, localTimes, t } from "../texts.js";
import { isWritten } from "./documents.js";
import { isOnlyCode, withoutRepeats, withoutSemanticTags } from "./plain.js";

/** @import { Detail } from "../sdk/care.js" */
/** @import { Entry } from "./model.js" */

/** These can change what any entry means. */
const ALWAYS = ["modifier extension", "status reason", "data absent reason", "note", "comment", "text"];
/** The keys of the fields that a reader comes for, in their order. A kind that is not listed shows all of its fields. @type {[RegExp, string[]][]} */
const LAYOUTS = [
  [/^Medication/, ["reason", "period", "quantity", "is subpotent"]],
  [/^AllergyIntolerance/, ["last occurrence"]],
  [/^Condition/, ["severity", "stage", "site", "onset", "ended"]],
  [/^(Observation|DiagnosticReport)/, ["site", "specimen", "method", "focus", "conclusion code"]],
  [/^Immunization$/, ["is subpotent", "subpotent reason", "reaction", "occurrence"]],
  [/^Procedure/, ["reason", "site", "outcome", "complication", "follow up"]],
  [/^Encounter/, ["reason", "diagnosis", "location", "service type"]],
  [/^(Composition|DocumentReference|Media)/, ["description"]],
  [/^Appointment/, ["start", "description", "reason", "patient instruction", "cancelation reason"]],
  [/^ServiceRequest/, ["reason", "site", "patient instruction", "occurrence"]],
  [/^RelatedPerson/, ["telecom"]],
];
/** These say how the source stored the entry. */
const BOOKKEEPING = ["coded as", "category", "class", "identifier", "status", "clinical status"];
/** These are no facts about the patient, and are left to the record's source data. */
const NOT_CLINICAL = ["narrative link", "copyright"];
const DATES = ["onset", "ended", "period", "occurrence", "last occurrence"];
const SAYS_NOTHING =
  /^(not in this chart|nicht in dieser Akte|code 0|[–-])$|^(why there is no value|Grund für den fehlenden Wert): [^,]*$/i;

/** A code, or a bracket with the label of a field in it. */
const FOR_SOFTWARE = /\b[Cc]ode \S*\d|\([^()]*\p{L}: /u;
/** These stay in the row however they are written. */
const NEVER_FOLDED = [...ALWAYS, "provision", "patient instruction", "description", "condition", "is subpotent"];

/** Every field is in one of the two lists, unless it only repeats its label or the entry's name. @param {Entry} entry */
export function detailsOf(entry) {
  const all = (entry.details ?? [])
    .filter((it) => !it.technical && !NOT_CLINICAL.includes(it.key ?? "") && !isWritten(entry, it))
    .map((it) => ({ ...it, text: localTimes(withoutRepeats(it.text, it.label)) }))
    .map((it) => (DATES.includes(it.key ?? "") ? { ...it, text: localDays(it.text) } : it))
    .filter((it) => ![entry.name, it.label].some((known) => known.toLowerCase() === it.text.toLowerCase()));
  const layout = LAYOUTS.find(([types]) => types.test(entry.type))?.[1];
  const order = [...(layout ?? []), ...ALWAYS];
  const isMain = (/** @type {Detail} */ { key = "", text }) =>
    (layout ? order.includes(key) : !BOOKKEEPING.includes(key)) && !SAYS_NOTHING.test(text);
  const place = (/** @type {Detail} */ it) => order.indexOf(it.key ?? "");
  /** @type {Map<string, Detail>} */
  const main = new Map();
  const folded = [];
  for (const detail of all) {
    const text = isMain(detail) ? rowText(entry, detail) : "";
    if (text) main.set(`${detail.label} ${text}`, { ...detail, text });
    if (text !== withoutSemanticTags(detail.text)) folded.push(detail);
  }
  return {
    main: [...main.values()].sort((a, b) => place(a) - place(b)),
    more: [
      ...(entry.hasOnlyCode ? [{ label: t("Sent only as"), text: entry.name }] : []),
      ...inFull(t("Dose in full"), entry.dose, entry.shortDose),
      ...inFull(t("Reaction in full"), entry.reactions, entry.shortReactions),
      ...folded,
    ],
  };
}

/** Empty if only the fold shows the detail. @param {Entry} entry @param {Detail} detail */
function rowText({ shortDetails, details = [] }, { key = "", text }) {
  // A product or an extension can have a field of the same name, which the short text does not cover.
  const isAlone = key === "reason" || details.filter((other) => other.key === key).length === 1;
  const short = isAlone && Object.hasOwn(shortDetails, key) ? localTimes(shortDetails[key]) : text;
  const isFolded = !NEVER_FOLDED.includes(key) && (isOnlyCode(short) || (short === text && FOR_SOFTWARE.test(text)));
  return isFolded
    ? ""
    : withoutSemanticTags(short)
        .replace(/ ?<br ?\/?>/g, "\n")
        .trim();
}

/** The texts that a row has shortened. @param {string} label @param {string[]} [whole] @param {string[]} [short] */
const inFull = (label, whole = [], short = whole) =>
  whole.filter((it) => !short.includes(it)).map((it) => ({ label, text: localTimes(withoutRepeats(it)) }));

/** @param {Detail} detail @param {"p" | "small"} [tag] */
export const detailLine = ({ label, text }, tag = "p") =>
  h(tag, { class: "entry-detail" }, h("span", { class: "faint" }, `${label}: `), h("bdi", {}, text));
