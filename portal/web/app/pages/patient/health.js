// A patient's own chart by topic, with their own entries, refill requests, printing and downloads.

import { started } from "../../../../../sdk/javascript/src/wire/patience.js";
import { h } from "../../dom.js";
import { readChartMarks, seeTopic } from "../../feed/chart.js";
import { button } from "../../forms.js";
import { healthOf, healthWith } from "../../health/load.js";
import { section, topicLinks } from "../../health/sections.js";
import { TOPICS } from "../../health/topics.js";
import { actions, buttonLink } from "../../parts.js";
import { searchBox } from "../../search/box.js";
import { t } from "../../texts.js";

/** @import { Health } from "../../health/load.js" */
/** @import { Entry } from "../../health/model.js" */
/** @import { Session } from "../../session.js" */

const BASE = "#/health";

/** Documents has an address of its own. It comes second, so that a phone shows it without scrolling. @param {string} here */
export function ownTopics(here) {
  const topics = topicLinks(BASE, here);
  const documents = h("a", { href: "#/records", "aria-current": here === "documents" && "page" }, t("Documents"));
  topics.firstElementChild?.after(documents);
  return topics;
}

/** @param {Session} me */
export async function page(me, topic = "", variant = "") {
  const marks = started(readChartMarks(me));
  const health = await healthOf(me, me.id);
  if (topic === "print" || topic === "print-immunisations") return printPage(health, topic, variant === "all");
  const [own, refill] = await Promise.all([
    ["allergies", "medications", "results"].includes(topic) ? import("../../entries/own.js") : undefined,
    topic === "medications" ? import("../../health/refills.js").then((it) => it.refills(health)) : undefined,
  ]);
  const view = {
    health,
    actionsFor: (/** @type {Entry} */ entry) => [refill?.(entry) ?? [], own?.removeButton(health, entry) || []],
    isNew: await seeTopic(health, topic, marks),
  };
  const exports = actions(
    buttonLink(`${BASE}/print`, t("Print or download the summary")),
    button(t("Download everything"), async () => (await import("../../health/export.js")).exportAll(me)),
  );
  return {
    title: TOPICS[topic]?.title ?? t("Health"),
    content: [
      searchBox(health),
      ownTopics(topic),
      topic === "immunisations" &&
        health.chart.immunizations.length > 0 &&
        actions(buttonLink(`${BASE}/print-immunisations`, t("Print or download my vaccinations"))),
      ...section(view, BASE, topic),
      own?.ownEntryForm(me, topic),
      !topic && exports,
    ],
  };
}

/** Paper is usually for somebody else, so hidden records are left out unless the patient asks. @param {Health} whole @param {string} address @param {boolean} withHidden */
async function printPage(whole, address, withHidden) {
  const { downloadPage, printedSummary, printedVaccinations } = await import("../../health/export.js");
  const health = await healthWith(whole, (record) => withHidden || !record.hidden);
  const title = address === "print" ? t("Health summary") : t("Vaccination record");
  const printed = address === "print" ? printedSummary : printedVaccinations;
  const other = withHidden
    ? buttonLink(`${BASE}/${address}`, t("Leave out hidden records"))
    : buttonLink(`${BASE}/${address}/all`, t("Include hidden records"));
  return {
    title,
    content: [
      actions(
        button(t("Print"), () => print(), { main: true }),
        button(t("Download"), () => downloadPage(title, printed(health))),
        whole.records.some((record) => record.hidden) && other,
      ),
      printed(health),
    ],
  };
}
