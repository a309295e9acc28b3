// Finds the records about a subject which a patient wants to hide, and those that arrive later.

import { isMessage, PROFILE, titleOf } from "../chart.js";
import { plainText } from "../files.js";
import { hideRecords } from "../hiding/records.js";
import { readPrivate, updatePrivate } from "../private-store.js";
import { passagesOf, plain } from "../search.js";
import { codingsIn, isAbout, isUnrelated, SUBJECTS, withoutLookalikes } from "./classes.js";
import { contentsOf } from "./contents.js";
import { release, screeningOf, unscreened } from "./screening.js";
import { allEntries } from "./topics.js";

/** @import { Entry } from "./model.js" */
/** @import { Listed } from "../sdk.js" */
/** @import { Health } from "./load.js" */
/** @typedef {{ words: string[], subjects?: string[] }} Wanted `subjects` are keys of `SUBJECTS` */
/** @typedef {Wanted & { reviewed: string[], automatic?: Wanted }} Watched `reviewed` marks the matches that were decided on; `automatic` is hidden without asking */

const NAME = "hidden-subjects";
const WORDS_MAX = 500;
const REVIEWED_MAX = 2000;
/** A shorter word must stand alone, so that "HIV" does not find "hives". */
const WORD_PART_MIN = 5;
/** The kinds of entries that reveal a subject by themselves. */
const TELLING = /^(Condition|Medication|Procedure)/;

/** Tests for codes, texts and entries. A diagnosis or drug that matches lends them its own codes and name. @param {Health} health @param {Wanted} wanted */
function testsFor({ chart }, { words, subjects = [] }) {
  const tables = subjects.flatMap((it) => SUBJECTS[it] ?? []);
  const [typed, listed] = [words, tables.flatMap((it) => it.words.split(", "))].map(patternOf);
  const isCoded = (/** @type {import("./classes.js").Coding} */ code) => tables.some((it) => isAbout(it, code));
  const hasWord = (/** @type {string} */ text) => typed.test(text) || listed.test(withoutLookalikes(text));
  const standing = [...chart.problems, ...chart.medications].filter(
    (it) => it.codes?.some(isCoded) || hasWord(plain(it.name)),
  );
  const [pattern, codes] = [patternOf(standing.map((it) => it.name)), new Set(standing.flatMap(codesOf))];
  const mentions = (/** @type {string} */ text) => hasWord(plain(text)) || pattern.test(plain(text));
  const matches = (/** @type {Entry} */ it) =>
    it.codes?.some(isCoded) || codesOf(it).some((code) => codes.has(code)) || textsOf(it).some(mentions);
  return { isCoded, mentions, matches };
}

/**
 * `found` are the visible records about the subject, and `unsearched` those with content that cannot be searched.
 * `linked` has the names of the matching entries, by record id.
 * `unclassified` has the names of the entries of other records that no table classifies as something else.
 * @param {Health} health @param {Wanted} wanted
 */
export async function recordsAbout(health, wanted) {
  const [{ isCoded, mentions, matches }, entries] = [testsFor(health, wanted), allEntries(health.chart)];
  const linked = namesByRecord(entries.filter(matches));
  const withMedia = namesByRecord(entries.filter((it) => it.attachments?.some(({ text, absent }) => !text && !absent)));
  const unknown = unclassifiedNames(entries);
  const unstructured = new Set(health.unstructured);
  const visible = health.records.filter((it) => !it.hidden && it.status === "active" && it.card?.kind !== PROFILE);
  const others = await contentsOf(
    health.me,
    visible.filter((it) => ["message", "appointment", "confirmation"].includes(it.card?.kind ?? "")),
  );
  /** @type {{ found: Listed[], unsearched: Listed[], unclassified: Map<Listed, string[]> }} */
  const result = { found: [], unsearched: [], unclassified: new Map() };
  for (const record of visible) {
    const content = (health.contents.get(record.id) ?? others.get(record.id))?.content;
    const passages = passagesOf(content);
    const isFreeText = unstructured.has(record) || isMessage(record);
    const names = isFreeText ? [titleOf(record)] : unknown.get(record.id);
    if (
      linked.has(record.id) ||
      (wanted.subjects?.length && content && codingsIn(plainText(content) ?? "").some(isCoded)) ||
      [record.card?.title ?? "", record.card?.source ?? "", ...(passages ?? [])].some(mentions)
    )
      result.found.push(record);
    else if (!passages || withMedia.has(record.id)) result.unsearched.push(record);
    else if (names && wanted.subjects?.length) result.unclassified.set(record, [...names]);
  }
  return { ...result, linked };
}

/** A visit is as harmless as its other entries, unless it has none or has a reason of its own. @param {Entry[]} entries */
function unclassifiedNames(entries) {
  const facts = entries.filter((it) => it.type !== "Encounter");
  const withFacts = namesByRecord(facts);
  const byVisit = Map.groupBy(facts, (fact) => fact.visit);
  const tellsMore = (/** @type {Entry} */ visit) =>
    visit.sources.some(({ record, resource }) => {
      const names = new Set([
        ...(withFacts.get(record) ?? []),
        ...(byVisit.get(resource) ?? []).map(({ name }) => name),
      ]);
      return !names.size || visit.details?.some(({ key = "", text }) => key.startsWith("reason") && !names.has(text));
    });
  return namesByRecord([
    ...facts.filter((it) => !it.isDenial && !it.isToNonDrug && !it.codes?.some(isUnrelated)),
    ...entries.filter((it) => it.type === "Encounter" && tellsMore(it)),
  ]);
}

/** @param {Wanted | undefined} one @param {Wanted} other @returns {Wanted} */
const union = (one, other) => ({
  words: [...new Set([...(one?.words ?? []), ...other.words])].slice(-WORDS_MAX),
  subjects: [...new Set([...(one?.subjects ?? []), ...(other.subjects ?? [])])],
});

/** Remembers a subject for later records. @param {Health} health @param {Wanted} wanted @param {Listed[]} reviewed @param {boolean} [isAutomatic] */
export const watchSubject = ({ me }, wanted, reviewed, isAutomatic) =>
  updatePrivate(me, NAME, (/** @type {Watched | undefined} */ old) => ({
    ...union(old, wanted),
    automatic: isAutomatic ? union(old?.automatic, wanted) : old?.automatic,
    reviewed: [...new Set([...(old?.reviewed ?? []), ...reviewed.map(markOf)])].slice(-REVIEWED_MAX),
  }));

/** @param {Health} health */
export async function stopWatching({ me }) {
  await me.contracts.records.stopScreening();
  await updatePrivate(me, NAME, () => undefined);
}

/**
 * What is remembered, and the visible records that nobody has decided on. `waiting` are all that the ledger withholds.
 * @param {Health} health
 */
export async function unreviewed(health) {
  /** @type {[Watched | undefined, { enabled: boolean }]} */
  const [watched, { enabled }] = await Promise.all([
    readPrivate(health.me, NAME),
    screeningOf(health.me, health.patient),
  ]);
  const waiting = new Set(enabled ? await unscreened(health) : []);
  // The subjects are lost in a recovery, and unknown at another portal. The patient then checks each record.
  const { found, linked, unsearched, unclassified } = watched
    ? await recordsAbout(health, watched)
    : { found: [], linked: new Map(), unsearched: [...waiting].filter((it) => !it.hidden), unclassified: [] };
  const reviewed = new Set(watched?.reviewed);
  return {
    watched,
    isScreening: enabled,
    waiting,
    linked,
    found: found.filter((it) => waiting.has(it) || !reviewed.has(markOf(it))),
    unsearched: unsearched.filter((it) => waiting.has(it)),
    unclassified: new Map([...unclassified].filter(([it]) => waiting.has(it))),
  };
}

/** Hides or releases later records. Those that are `left` need the patient's decision. @param {Health} health */
export async function checkLater(health) {
  const { watched, waiting, found, unsearched, unclassified } = await unreviewed(health);
  const hidden = watched?.automatic && found.length ? await hideUnasked(health, watched.automatic, found) : [];
  const left = [...found, ...unsearched, ...unclassified.keys()].filter((it) => !hidden.includes(it));
  await release(
    health,
    [...waiting].filter((it) => !left.includes(it)),
  );
  return { hidden, left, isWithheld: left.some((it) => waiting.has(it)) };
}

/**
 * Returns the records that it hid. A record is left for review if it is a message or the patient's own,
 * or if doctors would lose an allergy, a critical result, a correction, or a drug or diagnosis of another subject.
 * @param {Health} health @param {Wanted} wanted @param {Listed[]} found
 */
async function hideUnasked(health, wanted, found) {
  const { matches } = testsFor(health, wanted);
  const isNeeded = (/** @type {Entry} */ it) =>
    /^(Allergy|Flag)/.test(it.type) ||
    it.critical ||
    it.conflicts ||
    it.doubts ||
    (TELLING.test(it.type) && !matches(it));
  const needed = namesByRecord(allEntries(health.chart).filter(isNeeded));
  const about = new Set((await recordsAbout(health, wanted)).found);
  const hidden = found.filter((it) => about.has(it) && !needed.has(it.id) && !isMessage(it) && it.author !== it.owner);
  await hideRecords(health, hidden);
  // A record that the patient unhides later is not hidden again.
  await watchSubject(health, { words: [] }, hidden);
  return hidden;
}

/** @param {string[]} words */
function patternOf(words) {
  const escaped = words.map((it) => plain(it).replace(/[\\^$.*+?()[\]{}|/]/g, "\\$&"));
  const parts = escaped.map((it) => (/^\w+$/.test(it) && it.length < WORD_PART_MIN ? `\\b${it}(?![a-z])` : it));
  return new RegExp(parts.join("|") || "(?!)");
}

/** @param {Listed} record */
const markOf = ({ commitment }) => commitment.slice(0, 10);

/** @param {Entry} entry */
const codesOf = ({ codes = [] }) => codes.map(({ system, code }) => `${system}|${code}`);

/** These include what a reference leads to, such as the diagnosis behind a prescription, but not the visit. @param {Entry} entry */
const textsOf = ({ name, details = [], attachments = [] }) => [
  name,
  ...details.filter(({ key }) => key !== "encounter" && key !== "context").map((detail) => detail.text),
  ...attachments.map((attachment) => attachment.text ?? ""),
];

/** @param {Entry[]} entries */
function namesByRecord(entries) {
  /** @type {Map<string, Set<string>>} */
  const names = new Map();
  for (const { name, sources } of entries)
    for (const { record } of sources) names.set(record, (names.get(record) ?? new Set()).add(name));
  return names;
}
