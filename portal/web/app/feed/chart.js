// News in the chart: every entry and document that somebody else has added or changed, whatever its kind.

import { isDocument, titleOf } from "../chart.js";
import { appointmentsOf } from "../health/appointments.js";
import { shownName } from "../health/names.js";
import { shownTests } from "../health/pressures.js";
import { hasRoutineStatus } from "../health/tags.js";
import { allEntries, resultsOf, TOPICS } from "../health/topics.js";
import { dateOf, gravityOf, isRecent } from "../health/values.js";
import { readPrivate } from "../private-store.js";
import { isHospitalReferral, referralFacts, referralState } from "../requests/hospital-referrals.js";
import { apart, t } from "../texts.js";
import { movesOf } from "../visits/moves.js";
import { gapNews, hasUnreadRecords } from "./gaps.js";
import { markOf } from "./items.js";
import { MARKS_MAX, noveltyOf, readMarks, saveMarks } from "./marks.js";
import { appointmentNews, appointmentReminders } from "./visits.js";

/** @import { Booked } from "../health/appointments.js" */
/** @import { Health } from "../health/load.js" */
/** @import { Entry } from "../health/model.js" */
/** @import { Group, Item, Reading } from "./items.js" */
/** @import { Seen } from "./marks.js" */
/** @typedef {Item & { entry: Entry, topic: string }} EntryItem */

/** The remaining marks are for documents, visits and bills. In a larger chart the oldest results are never news. */
const ENTRIES_MAX = MARKS_MAX - 4000;
/** Releases up to 0.4.0 stored which records' results had been seen. */
const RESULTS_SEEN_EARLIER = "seen-results";
const EARLIER_MARK_CHARS = 10;

/** @type {Record<string, Group["title"]>} */
const TITLES = {
  results: ({ length: count }) => (count === 1 ? t("A new result") : t("New results for {count} tests", { count })),
  medications: () => t("New or changed medications"),
  notes: () => t("New letters or visit notes"),
  other: () => t("Other news in your chart"),
};

/** @type {Record<string, Group>} */
const GROUPS = {};
for (const [topic, { title }] of Object.entries(TOPICS))
  GROUPS[topic] = { href: `#/health/${topic}`, title: TITLES[topic] ?? (() => t("New in {topic}", { topic: title })) };

/** Answers to questions, such as about smoking, are no tests. @type {Group} */
const ANSWERS = { href: "#/health/results", title: () => t("New answers about your life and health") };

/** An old entry that has only now arrived must not read as if it had just happened. @type {Group} */
const HISTORY = { href: "#/health", title: () => t("Earlier entries were added to your chart") };

/** @param {Reading} reading @returns {Promise<Item[]>} */
export async function chartNews({ health, seen, markIncomplete }) {
  if (hasUnreadRecords(health)) markIncomplete();
  const entries = await unseenEntries(health, seen, await readPrivate(health.me, RESULTS_SEEN_EARLIER));
  return [...appointmentReminders(health), ...entries, ...documents(health), ...gapNews(health)];
}

/** What `seeTopic` needs. It can be read while the chart loads. @param {Health["me"]} me */
export const readChartMarks = (me) => Promise.all([readMarks(me), readPrivate(me, RESULTS_SEEN_EARLIER)]);

/**
 * Marks what a page of Health shows as seen, and tells which of its entries were not. After a failure they stay new.
 * @param {Health} health @param {string} topic empty for the overview @param {ReturnType<typeof readChartMarks>} marks
 * @returns {Promise<(entry: Entry) => boolean>}
 */
export async function seeTopic(health, topic, marks) {
  const unseen = await marks.then(([seen, earlierMarks]) => unseenEntries(health, seen, earlierMarks)).catch(() => []);
  const shown = unseen.filter((item) => item.topic === topic || (!topic && item.group === HISTORY));
  await saveMarks(health.me, shown.map(markOf)).catch(() => {});
  const entries = new Set(shown.filter((item) => item.group !== HISTORY).map((item) => item.entry));
  return (entry) => entries.has(entry);
}

/** @param {Health} health @param {Seen} seen @param {string[]} [earlierMarks] @returns {Promise<EntryItem[]>} */
async function unseenEntries(health, seen, earlierMarks) {
  /** @type {Set<Entry>} */
  const appointments = new Set(appointmentsOf(health));
  const withdrawn = new Set(health.chart.enteredInError);
  const moves = await movesOf(health);
  const seenEarlier = new Set(earlierMarks);
  const pressures = pressureNames(health);
  /** @type {EntryItem[]} */
  const items = [];
  for (const entry of watchedEntries(health)) {
    const records = entry.sources.flatMap(({ record }) => health.byId.get(record) ?? []);
    if (entry.isPlaceholder || records.every(({ author }) => author === health.me.id)) continue;
    const topic = withdrawn.has(entry) ? "other" : topicOf(entry);
    const versions = records.map(({ commitment }) => commitment.slice(0, EARLIER_MARK_CHARS));
    if (topic === "results" && versions.every((version) => seenEarlier.has(version))) continue;
    const mark = { id: entry.sources[0].resource, state: stateOf(entry), storedAs: versions.join() };
    const novelty = noveltyOf(seen, mark);
    if (novelty === "seen") continue;
    // An undated "no known allergy" must not be the news, while the real allergies are history.
    const isHistory = novelty === "new" && (!isRecent(entry, health.me.now()) || (entry.isDenial && !dateOf(entry)));
    const name = pressures.get(entry) ?? nameOf(entry);
    // It has only now arrived, but nothing says that it has only now happened.
    const isUndated = novelty === "new" && !isHistory && !dateOf(entry);
    const item = { ...mark, entry, topic, title: isUndated ? t("{name} (no date)", { name }) : name };
    if (appointments.has(entry)) {
      const news = appointmentNews(/** @type {Booked} */ (entry), novelty === "changed", moves.get(entry));
      items.push({ ...item, ...news, topic: "visits" });
    } else if (isHistory) {
      items.push({ ...item, icon: "inbox", menu: "health", group: HISTORY });
    } else if (!withdrawn.has(entry) && isHospitalReferral(health, entry)) {
      items.push({ ...item, ...referralNews(health, entry) });
    } else {
      items.push({ ...item, icon: TOPICS[topic].icon, menu: "health", group: groupOf(entry, topic) });
    }
  }
  // A row names only its first few entries.
  const isLast = (/** @type {EntryItem} */ item) => Number(item.group === HISTORY);
  const isCancelled = (/** @type {EntryItem} */ { entry }) => Number(entry.statusCode === "cancelled");
  return items.sort(
    (a, b) => isLast(a) - isLast(b) || gravityOf(b.entry) - gravityOf(a.entry) || isCancelled(a) - isCancelled(b),
  );
}

/** The two halves of a blood pressure have the name of their row under Results. @param {Health} health */
function pressureNames({ chart }) {
  const shown = Object.values(shownTests(chart)).flat().flatMap(resultsOf);
  return new Map(shown.flatMap((pair) => (pair.joined ?? []).map((part) => [part, nameOf(pair)])));
}

/** @param {Health} health @param {Entry} entry @returns {Omit<Item, "id">} */
const referralNews = (health, entry) => ({
  icon: "people",
  title: `${apart(shownName(entry))} (${referralState(entry)[0]})`,
  details: referralFacts(health, entry),
  href: "#/messages",
  menu: "messages",
});

/** @param {Health} health */
function watchedEntries({ chart }) {
  const entries = allEntries(chart);
  if (entries.length <= ENTRIES_MAX) return entries;
  const results = new Set([...chart.results, ...chart.vitalSigns].flatMap(resultsOf));
  const newestFirst = [...results].sort((a, b) => dateOf(b).localeCompare(dateOf(a)));
  return [...entries.filter((entry) => !results.has(entry)), ...newestFirst].slice(0, ENTRIES_MAX);
}

/** @param {Entry} entry @param {string} topic */
const groupOf = (entry, topic) => (topic === "results" && entry.isAnswer ? ANSWERS : GROUPS[topic]);

/** The last topic takes every type, so no entry is left out. @param {Entry} entry */
const topicOf = ({ type }) => Object.keys(TOPICS).find((topic) => TOPICS[topic].types.test(type)) ?? "other";

/** What the source says. It leaves out what the chart concludes from today's date or from other entries. @param {Entry} entry */
function stateOf(entry) {
  const { name, statusCode, certainty, date, value, flag, range, dose, reactions, details, booking } = entry;
  const components = entry.components?.map((part) => [part.name, part.value, part.flag]);
  const texts = entry.attachments?.map((file) => [file.title, file.text]);
  return JSON.stringify([
    name,
    statusCode,
    certainty,
    date,
    value,
    flag,
    range,
    dose,
    reactions,
    details,
    booking,
    components,
    texts,
  ]);
}

/** A medicine that was stopped must not read like a new one. @param {Entry} entry */
function nameOf(entry) {
  const { isProhibition } = entry;
  const status = entry.statusCode === "unknown" && !isProhibition ? t("status unknown") : entry.status;
  const name = shownName(entry);
  return status && (isProhibition || !hasRoutineStatus(entry)) ? `${apart(name)} (${status})` : apart(name);
}

/** Scans, free text and health credentials have no entries that would announce them. @param {Health} health @returns {Item[]} */
function documents({ me, chart, records, unstructured }) {
  const withEntries = new Set(allEntries(chart).flatMap(({ sources }) => sources.map(({ record }) => record)));
  const credentials = records.filter((record) => record.card?.kind === "passport" && record.status === "active");
  return [...unstructured, ...credentials]
    .filter((record) => record.author !== me.id && isDocument(record) && !withEntries.has(record.id))
    .map((record) => ({
      id: record.id,
      state: record.commitment,
      icon: "file",
      title: apart(titleOf(record)),
      href: `#/record/${record.id}`,
      menu: "health",
      group: credentials.includes(record) ? CREDENTIALS : DOCUMENTS,
    }));
}

/** @type {Group} */
const DOCUMENTS = {
  href: "#/records",
  title: ({ length: count }) => (count === 1 ? t("A new document") : t("{count} new documents", { count })),
};

/** @type {Group} */
const CREDENTIALS = { href: "#/passports", title: () => t("New in {topic}", { topic: t("Health credentials") }) };
