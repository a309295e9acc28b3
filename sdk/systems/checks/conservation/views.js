// What a reader sees in the answers of `$chart` and `$summary`, as texts for the judge.

/** @typedef {import("./judge.js").View} View */

const list = (value) => value ?? [];

/** Earlier results do not count, and neither do the codes and quantities that are meant for programs. @returns {View} */
export function chartView(chart) {
  const latest = [...list(chart.results), ...list(chart.vitalSigns)].flatMap((it) => list(it.latest));
  latest.push(...list(chart.directives).filter((it) => it.type === "Observation"));
  const problems = [...list(chart.problems), ...list(chart.other).filter((it) => it.type === "Condition")];
  const lists = { allergy: chart.allergies, medication: chart.medications, problem: problems, result: latest };
  return {
    entries: Object.entries(lists).flatMap(([kind, all]) => list(all).map((it) => ({ kind, text: entryText(it) }))),
    missing: list(chart.missing).map((it) => [it.text, ...list(it.types)].join(" ")),
  };
}

function entryText(entry) {
  const measurement = ({ name, value, flag, range }) => [name, value, flag, range];
  const texts = [
    measurement(entry),
    [entry.status, entry.certainty, entry.dose, entry.reactions],
    list(entry.components).map(measurement),
    list(entry.details).map((it) => [it.label, it.text]),
    list(entry.sources).map((it) => it.organisation),
  ];
  return texts.flat(Infinity).filter(Boolean).join("; ");
}

const ALERTS = "104605-1";
/** By the LOINC code of the IPS section. */
const SECTION_KINDS = {
  "48765-2": "allergy",
  "10160-0": "medication",
  "11450-4": "problem",
  "11348-0": "problem",
  "30954-2": "result",
  "8716-3": "result",
  "29762-2": "result",
  // An advance directive can be an Observation.
  "42348-3": "result",
};
/** The sections that the IPS has no code for, by their titles. */
const OWN_SECTION_KINDS = {
  "Medication last dispensed or given": ["medication"],
  "Replaced orders": ["medication"],
  "Medication that has run out or ended": ["medication"],
  "Family history and other people": ["problem"],
  "Inactive allergies": ["allergy"],
  "Ruled out": ["allergy", "problem"],
};

/** Only the narrative counts, not the resources that the document carries. @returns {View} */
export function summaryView(document) {
  const composition = document.entry?.[0].resource ?? {};
  const code = (section) => section.code?.coding?.[0].code;
  const kinds = (section) => OWN_SECTION_KINDS[section.title] ?? [SECTION_KINDS[code(section)]];
  const sections = list(composition.section);
  const preface = plain(composition.text?.div ?? "");
  return {
    entries: sections.flatMap((it) => kinds(it).flatMap((kind) => rows(it).map((text) => ({ kind, text })))),
    alerts: sections.filter((it) => code(it) === ALERTS || it.title === "Entries to compare").flatMap(rows),
    missing: sections.flatMap(
      (it) => /<p>This section may be incomplete\.(.*?)<\/p>/s.exec(it.text?.div ?? "")?.[1] ?? [],
    ),
    pastMedications: Number(/past medication: (\d+)/.exec(preface)?.[1] ?? 0),
  };
}

/** The list items and table rows of a section and its subsections. */
function rows(section) {
  const own = [...(section.text?.div ?? "").matchAll(/<(li|tr)\b[^>]*>(.*?)<\/\1>/gs)].map((it) => plain(it[2]));
  return [...own, ...list(section.section).flatMap(rows)];
}

const ENTITIES = { lt: "<", gt: ">", amp: "&", quot: '"', apos: "'", nbsp: " " };

/** As a browser shows it: an inline tag does not separate words. */
const plain = (html) =>
  html
    .replace(/<\/?(br|p|div|td|th|ul|li)\b[^>]*>/g, " ")
    .replace(/<[^>]*>/g, "")
    .replace(/&(#?)(\w+);/g, (all, isNumber, name) =>
      isNumber ? String.fromCodePoint(Number(`0${name}`)) : (ENTITIES[name] ?? all),
    );
