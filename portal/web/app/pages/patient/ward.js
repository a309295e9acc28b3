// The chart of somebody for whom the caller acts as a parent or guardian.

import { accountOf, closureNotice } from "../../closure.js";
import { healthOf } from "../../health/load.js";
import { section, topicLinks } from "../../health/sections.js";
import { callout, link } from "../../parts.js";
import { searchBox } from "../../search/box.js";
import { t } from "../../texts.js";

/** @param {import("../../session.js").Session} me @param {string} ward */
export async function page(me, ward, topic = "") {
  const [health, base] = [await healthOf(me, ward), `#/ward/${ward}`];
  const name = health.chart.patient.name ?? me.nameOf(ward);
  if (!health.records.length)
    return { title: name, content: [callout("plain", t("There are no records that you may open."))] };
  const actionsFor =
    topic === "medications" ? await (await import("../../health/refills.js")).refills(health) : undefined;
  return {
    title: name,
    content: [
      callout(
        undefined,
        t("This is the chart of {name}, not your own.", { name }),
        " ",
        link(`#/family/${ward}`, t("Documents and sharing")),
      ),
      closureNotice(await accountOf(me, ward), "#/ward"),
      searchBox(health),
      topicLinks(base, topic),
      ...section({ health, actionsFor }, base, topic),
    ],
  };
}
