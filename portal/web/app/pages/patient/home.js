// A patient's first page: the feed, a glance at their health, who looked, and the pages that the menu does not have.

import { whoLooked } from "../../access-log.js";
import { h } from "../../dom.js";
import { healthOf } from "../../health/load.js";
import { criticalNotice } from "../../health/notices.js";
import { TOPICS } from "../../health/topics.js";
import { deferred, link, panel, tiles } from "../../parts.js";
import { patientPages } from "../../routes.js";
import { searchBox } from "../../search/box.js";
import { t } from "../../texts.js";

/** @import { Health } from "../../health/load.js" */

const RECENT_ACCESSES = 4;
const ALWAYS_OFFERED = ["records", "card", "family"];

/** @param {import("../../session.js").Session} me */
export async function page(me) {
  const health = await healthOf(me, me.id);
  const topics = Object.entries(TOPICS).map(([topic, { title }]) => link(`#/health/${topic}`, title));
  const name = me.name || health.chart.patient.name;
  return {
    title: name ? t("Hello, {name}", { name }) : t("Home"),
    content: [
      criticalNotice(health),
      deferred(feed(health)),
      searchBox(health),
      h("nav", { class: "topics", "aria-label": t("Topics") }, topics),
      deferred(import("./glance.js").then(({ glance }) => glance(health))),
      panel(
        { icon: "eye", title: t("Who looked"), more: link("#/activity", t("Show all")) },
        deferred(whoLooked(me, health.records, RECENT_ACCESSES)),
      ),
      deferred(furtherPages(health)),
    ],
  };
}

/** @param {Health} health */
async function feed(health) {
  const [{ feedOf }, { feedPanels }] = await Promise.all([import("../../feed/index.js"), import("../../feed/view.js")]);
  return feedPanels(health, await feedOf(health.me, health));
}

/** @param {Health} health */
async function furtherPages(health) {
  const { servicesInUse } = await import("../../feed/services.js");
  const names = [...ALWAYS_OFFERED, ...(await servicesInUse(health))];
  return h("nav", { "aria-label": t("More pages") }, tiles(patientPages(names)));
}
