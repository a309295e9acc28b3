// One entry of a chart.

import { h } from "../dom.js";
import { entryBody } from "../health/entry.js";
import { healthOf } from "../health/load.js";
import { allEntries } from "../health/topics.js";
import { callout } from "../parts.js";
import { t } from "../texts.js";
import { isReferredTo } from "./entry.js";

/** @param {import("../session.js").Session} me @param {string} patient @param {string} record @param {string} key @param {string} [how] */
export async function page(me, patient, record, key, how) {
  const health = await healthOf(me, patient, how === "emergency" ? "ETREAT" : me.purpose);
  const entry = allEntries(health.chart).find((candidate) => isReferredTo(candidate, { record, key }));
  if (!entry) return { title: t("Entry"), content: [callout("warn", t("This entry was not found."))] };
  return { title: entry.name, content: [h("div", { class: "card" }, entryBody({ health }, entry))] };
}
