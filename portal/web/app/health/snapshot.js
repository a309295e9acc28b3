// The finished chart on a patient's own device. It is used while the records, the day, the language and the portal's code are the same.

import { hex, sha256, textOf, utf8 } from "../sdk.js";
import { readCache, writeCache } from "./cache.js";
import { allEntries } from "./topics.js";

/** @import { Session } from "../session.js" */
/** @import { Chart } from "./model.js" */

const ENTRY = "/snapshot";

/** @param {Session} me */
export const readSnapshot = (me) => readCache(me, ENTRY);

/** @param {Session} me @param {string} records describes all that the chart is built from @param {() => Promise<Chart>} build */
export async function snapshotOr(me, records, build, reading = readSnapshot(me)) {
  // The import map has the hash of every module.
  const code = document.querySelector("script[type=importmap]")?.textContent ?? "";
  // Courses end and sources go stale without any change to a record.
  const key = hex(await sha256([code, document.documentElement.lang, new Date().toDateString(), records]));
  const stored = (await reading).get(key)?.content;
  if (stored) return withAttachments(JSON.parse(textOf(stored)), build);
  const chart = await build();
  if (me.kept.stays && isSettled(chart))
    writeCache(me, new Map([[key, { content: utf8(JSON.stringify(chart)) }]]), ENTRY);
  else dropSnapshot(me);
  return chart;
}

/** @param {Session} me */
export const dropSnapshot = (me) => writeCache(me, new Map(), ENTRY);

/** A record that did not open may open the next time. @param {Chart} chart */
export const isSettled = (chart) => chart.missing.every((it) => it.reason !== "unopened");

/** A snapshot has no images or PDFs, so the chart is built when one is opened. @param {Chart} chart @param {() => Promise<Chart>} build */
function withAttachments(chart, build) {
  const attachmentsOf = (/** @type {Chart} */ of) => allEntries(of).flatMap((it) => it.attachments ?? []);
  const all = attachmentsOf(chart);
  for (const [at, attachment] of all.entries())
    attachment.bytes = async () => {
      const built = attachmentsOf(await build());
      return built.length === all.length ? built[at].bytes() : undefined;
    };
  return chart;
}
