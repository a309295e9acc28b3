// One entry of a chart, with the requests about it. Here a patient asks about it, or reports a mistake.

import { isMessage } from "../chart.js";
import { filled, h } from "../dom.js";
import { entryBody } from "../health/entry.js";
import { healthOf } from "../health/load.js";
import { shownName } from "../health/names.js";
import { allEntries, resultsOf, TOPICS } from "../health/topics.js";
import { composer } from "../messages/compose.js";
import { callout, card, deferred, link, rows } from "../parts.js";
import { t, writtenDay } from "../texts.js";
import { threadsWith } from "./conversations.js";
import { isReferredTo, referenceTo } from "./entry.js";
import { requestRow } from "./rows.js";
import { subjectOf } from "./words.js";

/** @import { Health } from "../health/load.js" */
/** @import { Entry } from "../health/model.js" */
/** @import { Session } from "../session.js" */

/** @param {Session} me @param {string} patient @param {string} record @param {string} key @param {string} [how] */
export async function page(me, patient, record, key, how) {
  const health = await healthOf(me, patient, how === "emergency" ? "ETREAT" : me.purpose);
  const entry = allEntries(health.chart).find((candidate) => isReferredTo(candidate, { record, key }));
  const head =
    me.role === "practitioner"
      ? await (await import("../pages/clinician/banner.js")).bannerOf(health, Boolean(entry))
      : undefined;
  const notFound = t(
    "This entry cannot be shown. It may have been corrected, withdrawn or hidden, or its record could not be opened.",
  );
  return {
    title: head?.title ?? (patient === me.id ? t("Entry in your chart") : me.nameOf(patient)),
    banner: head?.banner,
    content: [
      head?.warnings,
      h("p", {}, chartLink(health, entry)),
      entry ? entryCard(health, entry) : callout("warn", notFound),
      entry && health.purpose !== "ETREAT" && deferred(requestsAbout(health, entry)),
      entry && me.role === "patient" && asking(health, entry),
    ],
  };
}

/** @param {Health} health @param {Entry} [entry] */
function chartLink({ me, patient, purpose }, entry) {
  if (purpose === "ETREAT") return link(`#/emergency/${patient}`, t("Show in the chart"));
  const topic = entry && Object.keys(TOPICS).find((name) => TOPICS[name].types.test(entry.type));
  const base = patient === me.id ? "#/health" : `#/${me.role === "patient" ? "ward" : "patient"}/${patient}`;
  return link(topic ? `${base}/${topic}` : base, t("Show in the chart"));
}

/** A report is shown with its results. @param {Health} health @param {Entry} entry */
function entryCard(health, entry) {
  const resources = entry.sources.map((source) => source.resource);
  const members = [...health.chart.results, ...health.chart.vitalSigns]
    .flatMap(resultsOf)
    .filter((result) => result.sources.some(({ partOf }) => partOf && resources.includes(partOf)));
  const memberRow = (/** @type {Entry} */ member) => h("li", {}, entryBody({ health }, member));
  return h("div", { class: "card" }, entryBody({ health }, entry), members.length > 0 && rows(members, memberRow, ""));
}

/** @param {Health} health @param {Entry} entry */
async function requestsAbout({ me, patient, records, byId }, entry) {
  const stored = Math.min(...entry.sources.map((source) => byId.get(source.record)?.created ?? 0));
  const later = records.filter((record) => isMessage(record) && record.created >= stored);
  const { threads, isComplete } = await threadsWith(me, patient, records, later);
  const own = threads.filter(({ task }) => isReferredTo(entry, task.about));
  const list = rows(own, ({ task, conversation }) => requestRow(me, patient, task, subjectOf(conversation)), "");
  return [
    !isComplete && callout("warn", t("Some records could not be opened, so messages may be missing.")),
    own.length > 0 && card(t("Requests about this entry"), list),
  ];
}

/** @param {Health} health @param {Entry} entry */
function asking({ me, patient, byId }, entry) {
  const records = entry.sources.flatMap((source) => byId.get(source.record) ?? []);
  const name = entry.date ? `${shownName(entry)}, ${writtenDay(entry.date)}` : shownName(entry);
  const place = h("div", { class: "stack" });
  const choose = (/** @type {"question" | "correction"} */ kind) => {
    const isQuestion = kind === "question";
    const subject = isQuestion ? t("Question about {name}", { name }) : t("Mistake in {name}", { name });
    const purpose = {
      envelope: { kind, subject, about: referenceTo(entry) },
      likely: records.map((record) => record.author),
      label: isQuestion ? t("Your question") : t("What is wrong?"),
    };
    filled(place, deferred(composer(me, patient, purpose)));
  };
  const option = (/** @type {"question" | "correction"} */ kind, /** @type {string} */ label) => {
    const input = h("input", { type: "radio", name: "kind", checked: kind === "question", change: () => choose(kind) });
    return h("label", { class: "choice" }, input, label);
  };
  choose("question");
  return card(
    t("Ask your clinician"),
    entry.sources.some((source) => source.role === "practitioner") &&
      h(
        "div",
        { class: "stack", role: "radiogroup", "aria-label": t("Ask your clinician") },
        option("question", t("Ask a question")),
        option("correction", t("Report a mistake")),
      ),
    records.every((record) => record.hidden) &&
      callout(
        "warn",
        t("You have hidden this entry. Clinicians cannot open it, but they will read your subject and message."),
      ),
    place,
  );
}
