// A patient's own chart by topic, with their own entries, refill requests, printing and downloads.

import { button } from "../../forms.js";
import { healthOf, healthWith } from "../../health/load.js";
import { section, topicLinks } from "../../health/sections.js";
import { markResultsSeen, newResults } from "../../health/seen.js";
import { TOPICS } from "../../health/topics.js";
import { actions, buttonLink } from "../../parts.js";
import { t } from "../../texts.js";

/** @import { Health } from "../../health/load.js" */
/** @import { Entry } from "../../health/model.js" */
/** @import { Session } from "../../session.js" */

const BASE = "#/health";

/** @param {Session} me */
export async function page(me, topic = "", variant = "") {
  const health = await healthOf(me, me.id);
  if (topic === "print") return printPage(health, variant === "all");
  const [own, refill] = await Promise.all([
    ["allergies", "medications", "results"].includes(topic) ? import("../../entries/own.js") : undefined,
    topic === "medications" ? import("../../health/refills.js").then((it) => it.refills(health)) : undefined,
  ]);
  const view = {
    health,
    actionsFor: (/** @type {Entry} */ entry) => [refill?.(entry) ?? [], own?.removeButton(health, entry) || []],
    isNew: topic === "results" ? await newResults(health).catch(() => undefined) : undefined,
  };
  // If this fails, the results only stay marked as new.
  if (view.isNew) await markResultsSeen(health).catch(() => {});
  const exports = actions(
    buttonLink(`${BASE}/print`, t("Print or download the summary")),
    button(t("Download everything"), async () => (await import("../../health/export.js")).exportAll(me)),
  );
  return {
    title: TOPICS[topic]?.title ?? t("Health"),
    content: [topicLinks(BASE, topic), ...section(view, BASE, topic), own?.ownEntryForm(me, topic), !topic && exports],
  };
}

/** A summary is usually for somebody else, so hidden records are left out unless the patient asks. @param {Health} whole @param {boolean} withHidden */
async function printPage(whole, withHidden) {
  const { downloadSummary, printable } = await import("../../health/export.js");
  const health = await healthWith(whole, (it) => withHidden || !it.hidden);
  const other = withHidden
    ? buttonLink(`${BASE}/print`, t("Leave out hidden records"))
    : buttonLink(`${BASE}/print/all`, t("Include hidden records"));
  return {
    title: t("Health summary"),
    content: [
      actions(
        button(t("Print"), () => print(), { main: true }),
        button(t("Download"), () => downloadSummary(health)),
        whole.records.some((it) => it.hidden) && other,
      ),
      printable(health),
    ],
  };
}
