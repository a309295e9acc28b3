// A patient's first page: what needs attention, the way to each topic, and who looked.

import { whoLooked } from "../../access-log.js";
import { h } from "../../dom.js";
import { healthOf } from "../../health/load.js";
import { criticalNotice } from "../../health/notices.js";
import { TOPICS } from "../../health/topics.js";
import { deferred, link, panel, tiles } from "../../parts.js";
import { t } from "../../texts.js";

const RECENT_ACCESSES = 4;

/** @param {import("../../session.js").Session} me */
export async function page(me) {
  const health = await healthOf(me, me.id);
  const topics = Object.entries(TOPICS).filter(([name]) => name !== "other");
  const name = me.name || health.chart.patient.name;
  return {
    title: name ? t("Hello, {name}", { name }) : t("Home"),
    content: [
      criticalNotice(health),
      h(
        "nav",
        { "aria-label": t("Topics") },
        tiles(topics.map(([topic, { icon, title }]) => [`#/health/${topic}`, icon, title])),
      ),
      deferred(import("./attention.js").then(({ attention }) => attention(health))),
      panel(
        { icon: "eye", title: t("Who looked"), more: link("#/activity", t("Show all")) },
        deferred(whoLooked(me, health.records, RECENT_ACCESSES)),
      ),
    ],
  };
}
