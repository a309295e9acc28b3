// Loads a page of a device's batches. A batch's content is the patient's record with the content id that the device signed.

import { contentsOf } from "../health/contents.js";
import { all, jsonIn, textOf } from "../sdk.js";
import { t } from "../texts.js";
import { seriesIn } from "./samples.js";

/** @import { Alert } from "../model.js" */
/** @import { Listed } from "../sdk.js" */
/** @import { Session } from "../session.js" */
/** @import { Sample, Series } from "./samples.js" */
/** @typedef {Sample & { isFlagged: boolean }} Reading */
/** @typedef {Omit<Series, "samples"> & { readings: Reading[] }} Measure */

/** Batches on one page, which is also the contract's longest list. */
export const BATCHES_AT_ONCE = 100;
/** The largest record that is opened as a batch. */
const BATCH_BYTES_MAX = 256 << 10;

const GAPS = {
  power: t("The device was switched off during the gap just before this time."),
  network: t("The device had no connection during the gap just before this time."),
  sensor: t("The sensor was not working during the gap just before this time."),
  "taken-off": t("The device was not worn during the gap just before this time."),
  clock: t("The device's clock was changed."),
};

/** @param {Session} me @param {string} link @param {number} last the number of the newest batch to load @param {Alert[]} alerts */
export async function readingsOf(me, link, last, alerts) {
  const batches = await opened(me, link, last, Math.min(last, BATCHES_AT_ONCE), all(me.contracts.records.listMine));
  /** @type {Map<string, Measure>} */
  const measures = new Map();
  for (const { seq, series = [] } of batches) {
    const flagged = new Set(alerts.filter((it) => it.seq === seq).map((it) => it.index));
    let index = 0;
    for (const { samples, ...about } of series) {
      const key = JSON.stringify([about.system, about.code || about.name, about.unit]);
      const measure = measures.get(key) ?? { ...about, readings: [] };
      measure.readings.push(...samples.map((it) => ({ ...it, isFlagged: flagged.has(index++) })));
      measures.set(key, measure);
    }
  }
  return {
    measures: [...measures.values()],
    unread: batches.filter((it) => !it.series).reverse(),
    gaps: batches.flatMap(({ from, gap }) => (gap ? [{ from, reason: GAPS[gap] }] : [])).reverse(),
  };
}

/** The sample that raised an alert, if its batch can be read. @param {Session} me @param {Alert} alert @param {Promise<Listed[]>} chart */
export async function sampleOf(me, { link, seq, index }, chart) {
  const batch = (await opened(me, link, seq, 1, chart)).find((it) => it.seq === seq);
  return batch?.series?.flatMap((series) => series.samples.map((sample) => ({ series, sample })))[index];
}

/** @param {Session} me @param {string} link @param {number} last @param {number} count @param {Promise<Listed[]>} chart the patient's records that the caller may open */
async function opened(me, link, last, count, chart) {
  // The contract's bookmark is a batch's number with 20 digits.
  const after = `${last - count}`.padStart(20, "0");
  const [{ items }, readable] = await Promise.all([me.contracts.telemetry.listBatches(link, after, count), chart]);
  const cids = new Set(items.map((it) => it.batch.cid));
  const records = readable.filter((it) => cids.has(it.cid) && it.status === "active");
  const contents = await contentsOf(
    me,
    records.filter((it) => it.size <= BATCH_BYTES_MAX),
  );
  return items.map(({ batch }) => {
    const record = records.find((it) => it.cid === batch.cid);
    const { content, error } = contents.get(record?.id ?? "") ?? {};
    const series = content && seriesIn(jsonIn(textOf(content)), batch);
    return { ...batch, series, reason: series ? "" : reasonOf(Boolean(record), error) };
  });
}

/** @param {boolean} isStored @param {unknown} error */
function reasonOf(isStored, error) {
  if (!isStored) return t("Not saved to your records, or changed or removed since.");
  return error ? t("Could not be opened. Try again later.") : t("Saved in a form that this portal cannot display.");
}
