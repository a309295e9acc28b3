// What a clinician reads in the narrative of `$summary`. The resources that the document carries do not count.

/**
 * `lines` claim that something is current. `notices` are the reasons why the summary is incomplete, and the remarks
 * that put a line in doubt.
 * @typedef {{ lines: { topic: string, text: string }[], alerts: string[], comparisons: string[], notices: string[] }} Reading
 */

const TOPICS = {
  Medication: "drug",
  "Allergies and intolerances": "allergy",
  Results: "result",
  "Vital signs": "result",
};
const DOUBTING_REMARK = /\bbut (stopped|not taken)/;
const ENTITIES = { lt: "<", gt: ">", amp: "&", quot: '"', apos: "'", "#39": "'" };

const plain = (html) => html.replace(/<[^>]*>/g, "").replace(/&(#?\w+);/g, (all, name) => ENTITIES[name] ?? all);
const elements = (tags, { text }) =>
  [...text.div.matchAll(new RegExp(`<(${tags})\\b[^>]*>(.*?)</\\1>`, "gs"))].map((it) => plain(it[2]));

/** @param {any} document @returns {Reading} */
export function readingOf(document) {
  const composition = document.entry?.[0].resource;
  if (!composition) throw new Error(`there is no summary: ${JSON.stringify(document)}`);
  const items = (title) => composition.section.filter((it) => it.title === title).flatMap((it) => elements("li", it));
  const lines = Object.entries(TOPICS).flatMap(([title, topic]) => items(title).map((text) => ({ topic, text })));
  const preface = elements("p|li", composition);
  const incomplete = preface.findIndex((it) => it.includes("This summary is incomplete"));
  const remarks = lines.map((it) => it.text).filter((it) => DOUBTING_REMARK.test(it));
  return {
    lines,
    alerts: items("Alerts"),
    comparisons: items("Entries to compare"),
    notices: [...(incomplete < 0 ? [] : preface.slice(incomplete)), ...remarks],
  };
}
