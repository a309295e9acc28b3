// What a chart is known to lack: records that give nothing, and references that lead nowhere.

import { isRead } from "./attachments.js";
import { contentsOf } from "./names.js";
import { hasOtherNumber } from "./subject.js";
import { EMPTY_WORDS, SECTIONS } from "./tables.js";
import { compact, distinct, ensure, firstText, inKeyOrder, items, sortedBy, texts, word, words } from "./values.js";
import { PLAIN } from "./wording.js";

/** @import { Fact } from "./facts.js" */
/** @import { Item } from "./item.js" */
/** @import { Sheet } from "./store.js" */
/** @import { Fhir, Missing } from "./types.js" */
/** @import { Wording } from "./wording.js" */
/** @typedef {{ reason: Missing["reason"], record: string, types: string[], resources?: string[], text: (wording: Wording) => string }} Gap */
/** @typedef {(wording: Wording, record: string) => string} Sentence */

const REASONS = [
  "unopened",
  "tooLarge",
  "notFhir",
  "malformed",
  "partial",
  "replaced",
  "notDelivered",
  "unresolved",
  "outdated",
  "unscreened",
];

/** @param {Sheet} sheet @param {Gap["reason"]} reason @param {Sentence} sentence @param {string[]} types @returns {Gap} */
const gap = (sheet, reason, sentence, types = []) => ({
  reason,
  record: sheet.id,
  types,
  text: (w) => sentence(w, w.record(sheet.id, sheet.author)),
});

/** The error code of a record that is acknowledged as lost. */
const LOST = "CR-VLT-029";

/** @param {Sheet} sheet */
export function gapsOfRecord(sheet) {
  const { author, firstAuthor, document, unopened } = sheet;
  /** @type {Gap[]} */
  const gaps = [];
  /** @param {Gap["reason"]} reason @param {Sentence} sentence */
  const add = (reason, sentence) => gaps.push(gap(sheet, reason, sentence));
  if (sheet.isTooLarge) add("tooLarge", (w, it) => w.say("{0} is too large to include.", it));
  else if (unopened === LOST)
    add("unopened", (w, it) => w.say("{0} is permanently lost. Ask its author for a new copy.", it));
  else if (unopened !== undefined) add("unopened", (w, it) => w.say("{0} does not open ({1}).", it, unopened));
  else if (!document) add("notFhir", (w, it) => w.say("{0} is not FHIR. Open it to read it.", it));
  else if (document.isPartial) add("partial", (w, it) => w.say("{0} is only one page of a longer list.", it));
  if (author.id !== firstAuthor.id && author.id === sheet.patient)
    add("replaced", (w, it) =>
      w.say("{0} replaces a version from {1}, which is not included.", it, w.organisation(firstAuthor.organisation)),
    );
  return gaps;
}

/** @param {Sheet} sheet @param {string} type */
export const malformed = (sheet, type) =>
  gap(sheet, "malformed", (w, it) => w.say("{0} has a resource that cannot be read.", it), [type]);

/** The Binaries that no resource refers to. @param {Item[]} all */
export function looseFiles(all) {
  const files = all.filter((it) => it.type === "Binary");
  const named = new Set(files.length ? all.flatMap((it) => addressesIn(it.value)) : []);
  /** @type {Sentence} */
  const sentence = (w, record) => w.say("{0} has a file that was not read. Open it to read it.", record);
  return files.filter((file) => !named.has(file.name)).map((file) => gap(file.sheet, "notFhir", sentence));
}

/** @param {Fhir} value @returns {unknown[]} */
const addressesIn = (value) =>
  value && typeof value === "object" ? [value.url, value.reference, ...Object.values(value).flatMap(addressesIn)] : [];

/** @param {Sheet} sheet @param {string[]} types */
const unread = (sheet, types) =>
  gap(sheet, "notFhir", (w, it) => w.say("{0} has a document that was not read. Open it to read it.", it), types);

/** The patient's id stands for the records, which the reader must not learn. @param {string} patient @returns {Gap} */
export const unscreened = (patient) => ({
  reason: "unscreened",
  record: patient,
  types: [],
  text: (w) =>
    w.say(
      "New or changed records are withheld until the patient has checked them. They may include allergies, medication and results. Ask the patient, or use emergency access.",
    ),
});

/** The warnings and errors of an OperationOutcome. Sync stores one for everything that it could not get. @param {Item} item */
export function reported({ sheet, value }) {
  const issues = items(value.issue).filter((it) => it?.severity !== "information");
  return issues.map((issue) => {
    const said = firstText(issue, ["details.text", "diagnostics", "code"]);
    const types = texts(issue, "expression").map((it) => it.split(/[.[]/)[0]);
    const what = (/** @type {Wording} */ w) =>
      said === undefined ? w.say("an error without a description") : w.notice(said);
    return gap(sheet, "notDelivered", (w) => w.say("From {0}: {1}", w.author(sheet.author), what(w)), types);
  });
}

/** What the facts refer to and the chart does not have, once for each record. @param {Fact[]} facts */
export function unresolved(facts) {
  /** @type {Map<string, Set<string>>} */
  const topics = new Map();
  for (const fact of facts)
    for (const { sheet } of fact.items) ensure(topics, PLAIN.author(sheet.author), () => new Set()).add(fact.topic);
  /** @type {Map<string, Gap>} */
  const gaps = new Map();
  for (const fact of facts)
    for (const { sheet } of fact.items)
      for (const [sentence, type] of lacking(fact).concat(uncoded(fact, topics.get(PLAIN.author(sheet.author))))) {
        const found = gap(sheet, "unresolved", sentence);
        const kept = ensure(gaps, found.text(PLAIN), () => found);
        kept.types = distinct([...kept.types, type]);
      }
  return [...inKeyOrder(gaps), ...unreadDocuments(facts)];
}

/** One gap for each record and affected type, which names the documents. @param {Fact[]} facts */
function unreadDocuments(facts) {
  /** @type {Map<string, Gap & { resources: string[] }>} */
  const gaps = new Map();
  for (const { items: sources, topic, type } of facts.filter(hasUnreadDocument)) {
    const types = topic === "Note" ? [] : [type];
    for (const { sheet, name } of sources) {
      const found = ensure(gaps, `${sheet.id} ${types}`, () => ({ ...unread(sheet, types), resources: [] }));
      found.resources.push(name);
    }
  }
  return inKeyOrder(gaps).map((found) => ({ ...found, resources: distinct(found.resources).sort() }));
}

/**
 * FHIR says that the attachments of a DocumentReference or a report are one document in several formats. So one that was
 * read is enough, unless it has another title. A coded report's PDF repeats it.
 * @param {Fact} fact
 */
function hasUnreadDocument({ plain, mayApply, status, resource, type }) {
  if (!plain.attachments || !(mayApply || status === "completed") || resource.result !== undefined) return false;
  const areFormats = type === "DocumentReference" || type === "DiagnosticReport";
  const titles = new Set(areFormats ? plain.attachments.filter(isRead).map(({ title }) => title ?? "") : []);
  const isCovered = (title = "") => titles.size > 0 && (!title || titles.has("") || titles.has(title));
  return plain.attachments.some((file) => !file.absent && !isRead(file) && !isCovered(file.title));
}

/** @param {Fact} fact */
function lacking({ topic, type, writer, resource, plain, person }) {
  /** @type {[Sentence, string][]} */
  const found = [];
  if (topic === "Allergy" && resource.substance !== undefined)
    found.push([(w, it) => w.say("{0} has an allergy in a format older than FHIR R4. Read its details.", it), type]);
  // It may be a former number, so the entry stays the patient's own.
  if (topic !== "OtherPerson" && [resource.subject, resource.patient].some((it) => hasOtherNumber(writer, it)))
    found.push([(w, it) => w.say("{0} has entries with another record number. Check whose they are.", it), type]);
  // A focus, or a person who is contained in the resource, was named on purpose.
  if (person && !writer.resolve(person) && !items(resource.focus).includes(person))
    found.push([(w, it) => w.say("{0} has entries that name another patient. They are listed apart.", it), type]);
  if (topic === "Medication" && contentsOf(writer, resource).isIncomplete)
    found.push([(w, it) => w.say("{0} refers to a drug or an ingredient that is not in the chart.", it), type]);
  if (
    items(resource.result)
      .concat(items(resource.hasMember))
      .some((it) => !writer.resolve(it))
  )
    found.push([
      (w, it) => w.say("{0} has a report or panel with results that are not in the chart.", it),
      "Observation",
    ]);
  if (plain.attachments?.every((it) => it.absent))
    found.push([(w, it) => w.say("{0} has a document whose content is not in the chart.", it), type]);
  return found;
}

/** The sections of a document whose entries are not in the chart. @param {Fact} fact @param {Set<string>} [topics] of its author @returns {[Sentence, string][]} */
function uncoded({ resource, writer }, topics) {
  return items(resource.section).flatMap((section) => {
    const known = SECTIONS.find(([code]) => texts(section, "code.coding.code").includes(code));
    if (!known) return [];
    const [, what, topic, type] = known;
    const isOnlyText = section.emptyReason === undefined && !topics?.has(topic) && saysSomething(writer, section);
    const lacksEntry = items(section.entry).some((it) => !writer.resolve(it));
    /** @type {Sentence} */
    const sentence = (w, it) =>
      lacksEntry
        ? w.say("{0} has a document that lists {1} which are not in the chart.", it, w.term(what))
        : w.say("{0} has a document that gives {1} only as text. Read it among the notes.", it, w.term(what));
    return isOnlyText || lacksEntry ? [[sentence, type]] : [];
  });
}

/** Whether a section's narrative has more than its title, or than a statement that there is nothing. @param {Fact["writer"]} writer @param {Fhir} section */
function saysSomething(writer, section) {
  const empty = new Set([...words(word(section.title)), ...EMPTY_WORDS.split(" ")]);
  return words(writer.text(section.text)).some((it) => !empty.has(it));
}

/** @param {Gap[]} gaps @param {Wording} wording @returns {Missing[]} */
export function missingOf(gaps, wording) {
  const key = (/** @type {Gap} */ it) => [REASONS.indexOf(it.reason), it.text(PLAIN), it.types, it.record];
  const once = new Map(gaps.map((it) => [JSON.stringify(key(it)), it]));
  return sortedBy(once.values(), key).map((it) => compact({ ...it, text: it.text(wording) }));
}
