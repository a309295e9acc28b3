// Tells what could not be read from what a source never sent. Only the first means that the feed may lack news.

import { gapsIn } from "../health/notices.js";
import { t } from "../texts.js";

/** @import { Health } from "../health/load.js" */
/** @import { Group, Item } from "./items.js" */

/** @type {Group} */
const GAPS = { href: "#/health", title: () => t("Some information has not reached your chart") };

/** Whether the chart has records that were not read. @param {Health} health */
export const hasUnreadRecords = ({ chart, overLimit }) =>
  overLimit > 0 || chart.missing.some((gap) => gap.reason === "unopened");

/** A gap in a source lasts, so it is news once. Health goes on showing it. @param {Health} health @returns {Item[]} */
export function gapNews(health) {
  const shown = new Set(gapsIn(health));
  return health.chart.missing
    .filter(({ reason, text }) => reason !== "unopened" && shown.has(text))
    .map(({ reason, record, types, text }) => ({
      id: `gap ${reason} ${record} ${types}`,
      state: health.byId.get(record)?.commitment ?? text,
      icon: "info",
      title: text,
      group: GAPS,
    }));
}
