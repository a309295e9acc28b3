// Finds the records that mention a subject which a patient wants to hide.

import { PROFILE } from "../chart.js";
import { readPrivate, updatePrivate } from "../private-store.js";
import { passagesOf, plain } from "../search.js";
import { t } from "../texts.js";
import { contentsOf } from "./contents.js";
import { allEntries } from "./topics.js";

/** @import { Entry } from "./model.js" */
/** @import { Listed } from "../sdk.js" */
/** @import { Health } from "./load.js" */
/** @typedef {{ words: string[], reviewed: string[] }} Watched `reviewed` marks the matches that the patient chose to leave visible */

const NAME = "hidden-subjects";
const WORDS_MAX = 500;
const REVIEWED_MAX = 2000;
/** A shorter word must stand alone, so that "HIV" does not find "hives". */
const WORD_PART_MIN = 5;

/** Search words in English and German, and each subject's name. They are a starting point, not a classification. @type {[string, string][]} */
export const COMMON_SUBJECTS = [
  [
    "psych, depress, anxiety, angst, bipolar, schizo, suicid, suizid, panic, panik, ptsd, ptbs, adhd, adhs, anorexi, bulimi, phq, sertralin, fluoxetin, citalopram, venlafaxin, mirtazapin, lithium, quetiapin, olanzapin, risperidon",
    t("Mental health"),
  ],
  [
    "sexual, sexuell, pregnan, schwanger, abort, miscarriage, fehlgeburt, contracept, kontrazept, verhütung, infertil, hiv, aids, chlamyd, gonorrh, syphilis, genital, levonorgestrel, ethinyl, tenofovir, sildenafil",
    t("Sexual and reproductive health"),
  ],
  [
    "alcohol, alkohol, addict, drug abuse, misuse, substance use, drogen, entzug, overdose, überdosis, cannabis, cocaine, kokain, heroin, methadon, buprenorphin, naltrexon",
    t("Alcohol and drugs"),
  ],
];

/**
 * The visible records that mention one of the words, or have an entry with the code of an entry that is named so.
 * `unsearched` are those with content that cannot be searched.
 * @param {Health} health @param {string[]} words
 */
export async function recordsAbout(health, words) {
  const pattern = patternOf(words);
  const mentions = (/** @type {string} */ text) => pattern.test(plain(text));
  const entries = allEntries(health.chart);
  const standing = [...health.chart.problems, ...health.chart.medications];
  const codes = new Set(standing.filter((it) => mentions(it.name)).flatMap(codesOf));
  const linked = recordsOf(
    entries.filter((it) => codesOf(it).some((code) => codes.has(code)) || textsOf(it).some(mentions)),
  );
  const withMedia = recordsOf(entries.filter((it) => it.attachments?.some(({ text, absent }) => !text && !absent)));
  const visible = health.records.filter((it) => !it.hidden && it.status === "active" && it.card?.kind !== PROFILE);
  const others = await contentsOf(
    health.me,
    visible.filter((it) => ["message", "appointment"].includes(it.card?.kind ?? "")),
  );
  /** @type {{ found: Listed[], unsearched: Listed[] }} */
  const result = { found: [], unsearched: [] };
  for (const record of visible) {
    const passages = passagesOf((health.contents.get(record.id) ?? others.get(record.id))?.content);
    if (
      linked.has(record.id) ||
      [record.card?.title ?? "", record.card?.source ?? "", ...(passages ?? [])].some(mentions)
    )
      result.found.push(record);
    else if (!passages || withMedia.has(record.id)) result.unsearched.push(record);
  }
  return result;
}

/** Remembers a subject, to point out later records about it. @param {Health} health @param {string[]} words @param {Listed[]} leftVisible */
export const watchSubject = ({ me }, words, leftVisible) =>
  updatePrivate(me, NAME, (/** @type {Watched | undefined} */ old) => ({
    words: [...new Set([...(old?.words ?? []), ...words])].slice(-WORDS_MAX),
    reviewed: [...new Set([...(old?.reviewed ?? []), ...leftVisible.map(markOf)])].slice(-REVIEWED_MAX),
  }));

/** @param {Health} health */
export const stopWatching = ({ me }) => updatePrivate(me, NAME, () => undefined);

/** The remembered words, and the visible records about them that the patient has not reviewed. @param {Health} health */
export async function unreviewed(health) {
  /** @type {Watched | undefined} */
  const watched = health.records.some((it) => it.hidden) ? await readPrivate(health.me, NAME) : undefined;
  if (!watched?.words.length) return { words: [], found: [] };
  const [{ found }, reviewed] = [await recordsAbout(health, watched.words), new Set(watched.reviewed)];
  return { words: watched.words, found: found.filter((it) => !reviewed.has(markOf(it))) };
}

/** @param {string[]} words */
function patternOf(words) {
  const escaped = words.map((it) => plain(it).replace(/[\\^$.*+?()[\]{}|/]/g, "\\$&"));
  return new RegExp(
    escaped.map((it) => (/^\w+$/.test(it) && it.length < WORD_PART_MIN ? `\\b${it}(?![a-z])` : it)).join("|"),
  );
}

/** @param {Listed} record */
const markOf = ({ commitment }) => commitment.slice(0, 10);

/** @param {Entry} entry */
const codesOf = ({ codes = [] }) => codes.map(({ system, code }) => `${system}|${code}`);

/** These include what a reference leads to, such as the diagnosis behind a prescription. @param {Entry} entry */
const textsOf = ({ name, details = [], attachments = [] }) => [
  name,
  ...[...details, ...attachments].map((it) => it.text ?? ""),
];

/** @param {Entry[]} entries */
const recordsOf = (entries) => new Set(entries.flatMap((it) => it.sources.map(({ record }) => record)));
