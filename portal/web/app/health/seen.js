// Which results a patient has not looked at yet. The marks are shared by their devices.

import { readPrivate, updatePrivate } from "../private-store.js";
import { resultsOf } from "./topics.js";
import { isRecent } from "./values.js";

/** @import { Entry } from "./model.js" */
/** @import { Health } from "./load.js" */

const NAME = "seen-results";
/** Only this many of the most recently stored records can count as new. */
const MARKS_MAX = 2000;

/** A corrected record has another mark, so its results are new again. @param {Health} health @returns {Map<string, string>} by record id */
function marksOf({ chart, records, me }) {
  const withResults = new Set(chart.results.flatMap(resultsOf).flatMap((it) => it.sources.map(({ record }) => record)));
  const recent = records
    .filter((it) => withResults.has(it.id) && it.author !== me.id)
    .sort((a, b) => b.created - a.created);
  return new Map(recent.slice(0, MARKS_MAX).map((it) => [it.id, it.commitment.slice(0, 10)]));
}

/** @param {Health} health @returns {Promise<(entry: Entry) => boolean>} */
export async function newResults(health) {
  const marks = marksOf(health);
  const seen = new Set(marks.size ? await readPrivate(health.me, NAME) : []);
  return (entry) =>
    isRecent(entry, health.me.now()) &&
    entry.sources.every(({ record }) => marks.has(record) && !seen.has(marks.get(record)));
}

/** @param {Health} health */
export const markResultsSeen = (health) => updatePrivate(health.me, NAME, () => [...marksOf(health).values()]);
