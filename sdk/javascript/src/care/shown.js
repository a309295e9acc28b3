// An entry as people see it. Identifiers that only serve software move into details that are marked as technical.

import { conceptName } from "./concept.js";
import { flawTags, reworded, sourceOf } from "./entry.js";
import { ownName } from "./names.js";
import { COMPOUND_FIELDS, RESOURCE_TYPES } from "./tables.js";
import { capitalised, clean, compact, distinct, ensure, inWords, isObject, items, joined, stem } from "./values.js";
import { Writer } from "./writer.js";

/** @import { Fact } from "./facts.js" */
/** @import { Component, Detail, Entry, Fhir } from "./types.js" */
/** @import { Wording } from "./wording.js" */

/** Addresses of FHIR servers and code systems, URNs, references, UUIDs, ledger ids, OIDs and base64. Other web addresses are for people. */
const IDENTIFIER = new RegExp(
  [
    /\bhttps?:\/\/(?=\S{0,200}?(?:fhir|FHIR|hl7\.org|loinc\.org|snomed\.info|unitsofmeasure|\/umls\/|CodeSystem|ValueSet|StructureDefinition))[^\s,;()]+/
      .source,
    /\burn:\w+:[\w.:-]+/.source,
    // "Medication/food" is ordinary language, so an id needs a digit.
    `\\b(?:https?://\\S{1,200}/)?(?:${RESOURCE_TYPES.join("|")})/(?=[\\w.-]{0,64}\\d)[\\w.-]+(?:/_history/\\w+)?`,
    /\b[\da-fA-F]{8}(?:-?[\da-fA-F]{4}){3}-?[\da-fA-F]{12,}\b/.source,
    /\b(?:2\.16|1\.2\.\d{2,3}|1\.3\.\d{1,2})(?:\.\d+){3,}/.source,
    /(?<![\w+/])(?=[\w+/]*[a-z][A-Z])(?=[\w+/]*[a-zA-Z]\d[a-zA-Z])(?![\w+/]*[a-z]{8}\/)[\w+/]{60,}={0,2}/.source,
  ].join("|"),
  "g",
);
const FHIR_NAMES = new Set([...RESOURCE_TYPES, ...COMPOUND_FIELDS]);
const REFERENCE = new RegExp(`^(?:${RESOURCE_TYPES.join("|")})/[\\w.-]+$`);
/** Labels of fields that hold the address of a definition. */
const ADDRESS_LABEL = /\b(questionnaire|ur[il]|canonical)$/;
export const FLAWS = new Map([
  ["duplicate-field", "A field was sent twice, and only its last value is shown."],
  ["duplicate-id", "The source has different entries with one id. One of them may be outdated."],
]);

/** @param {string} text @param {Wording} w */
export const withoutIdentifiers = (text, w) =>
  text.length > 8 && /[\d/:]/.test(text) ? text.replace(IDENTIFIER, () => w.say("[see source data]")) : text;

/** Narratives and messages that software wrote have names such as `recordedDate`. @param {string} text */
export const withSpacedNames = (text) =>
  text.replace(/\b[A-Z]?[a-z]+[A-Z]\w*/g, (it) => (FHIR_NAMES.has(it) || stem(it) !== it ? inWords(it) : it));

/** @param {Fact} fact @param {Wording} w @param {Map<string, string>} tidyCache of one chart, in which most texts repeat @returns {Entry} */
export function shownEntry(fact, w, tidyCache) {
  const writerIn = (/** @type {Fhir} */ container) => new Writer(fact.writer.store, container, w);
  const writer = writerIn(fact.writer.container);
  const entry = reworded(writer, fact);
  const originals = [...(fact.plain.flaws ?? [])];
  const tidy = (/** @type {string} */ text) => {
    const tidied = ensure(tidyCache, text, () => withSpacedNames(withoutIdentifiers(text, w)));
    if (tidied !== text) originals.push(text);
    return tidied;
  };
  tidyTexts(entry, tidy);
  const details = (entry.details ?? []).flatMap((it) =>
    it.label === "section" && fact.type === "Composition" ? sectionDetails(writer, fact.resource) : labelled(it, w),
  );
  for (const it of details) if (!it.technical) it.text = tidy(it.text);
  for (const text of originals) details.push({ ...labelled({ label: "original text", text }, w), technical: true });
  if (details.length) entry.details = details;
  if (fact.plain.flaws)
    entry.flaws = distinct(fact.items.flatMap(flawTags).map((it) => w.say(`${FLAWS.get(it.code)}`)));
  entry.sources = fact.origins.map(({ item, resource, source }) =>
    source.by
      ? { ...sourceOf(writerIn(item.value), item, resource, personName), ...compact({ partOf: source.partOf }) }
      : source,
  );
  // A remark quotes other entries, whose own remarks can quote this one.
  fact.shown = entry;
  entry.remarks &&= fact.remarks.map((it) => withSpacedNames(withoutIdentifiers(it(w), w)));
  return entry;
}

/** @param {Component & Partial<Entry>} part @param {(text: string) => string} tidy */
function tidyTexts(part, tidy) {
  part.name = tidy(part.name);
  part.value &&= tidy(part.value);
  part.flag &&= tidy(part.flag);
  part.range &&= tidy(part.range);
  part.remark &&= tidy(part.remark);
  part.dose &&= part.dose.map(tidy);
  part.reactions &&= part.reactions.map(tidy);
  for (const it of part.attachments ?? []) it.title &&= tidy(it.title);
  for (const it of part.components ?? []) tidyTexts(it, tidy);
}

/** @param {Detail} detail @param {Wording} w @returns {Detail} */
function labelled({ label: key, text }, w) {
  const detail = { key, label: capitalised(w.label(key)), text };
  const isTechnical =
    w.isTechnical(key) ||
    withoutIdentifiers(text, w) === w.say("[see source data]") ||
    (ADDRESS_LABEL.test(key) && REFERENCE.test(text));
  return isTechnical ? { ...detail, technical: true } : detail;
}

/** One detail for each section of a document, under its own title. @param {Writer} writer @param {Fhir} parent @returns {Detail[]} */
function sectionDetails(writer, parent, above = "") {
  const w = writer.wording;
  return items(parent?.section).flatMap((section) => {
    const title = withoutIdentifiers(clean(section?.title) || conceptName(section?.code, w), w);
    const label = joined([above, title], ": ") || capitalised(w.label("section"));
    const rest = writer.rest(section, (it) => ["title", "code", "text", "section", "mode"].includes(it), "\n");
    const text = joined([writer.text(isObject(section) ? section.text : section), rest], "\n");
    const inner = sectionDetails(writer, section, label);
    return text || !inner.length ? [{ key: "section", label, text: text || "–" }, ...inner] : inner;
  });
}

/** Empty if the source gives only an identifier. A role is named after the person who has it. @param {Writer} writer @param {Fhir} reference */
function personName(writer, reference) {
  const nameAt = (/** @type {Fhir} */ it) => ownName(writer.resolve(it), writer.wording) || clean(it?.display);
  const name = nameAt(writer.resolve(reference)?.practitioner) || nameAt(reference);
  return REFERENCE.test(name) ? "" : name.replace(IDENTIFIER, "").trim();
}
