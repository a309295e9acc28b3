// Warns of what a reader would misunderstand if they saw only a part of the chart.

import { allEntries, mayApply } from "../health/topics.js";
import { callout } from "../parts.js";
import { t } from "../texts.js";
import { listed } from "./items.js";

/** @import { Chart } from "../health/model.js" */
/** @typedef {"allergies" | "medications" | "problems"} Topic */

/** The names of the entries that may apply in one chart, and do not in the other. @param {Chart} one @param {Chart} other @param {Topic[]} topics */
function onlyIn(one, other, topics) {
  const current = (/** @type {Chart} */ chart) =>
    new Set(topics.flatMap((topic) => chart[topic].filter(mayApply).map((entry) => entry.name)));
  return [...current(one).difference(current(other))].join("; ");
}

/** An entry can be ended by another one. @param {Chart} whole @param {Chart} part */
export function revived(whole, part) {
  const names = onlyIn(part, whole, ["allergies", "medications", "problems"]);
  return names && callout("warn", t("These ended entries would look current to doctors: {names}", { names }));
}

/** @param {Chart} before @param {Chart} after */
export function losses(before, after) {
  const allergies = onlyIn(before, after, ["allergies"]);
  const others = onlyIn(before, after, ["medications", "problems"]);
  const kept = new Set(after.notes.flatMap((note) => note.sources.map(({ resource }) => resource)));
  const letters = before.notes.filter((note) => !note.sources.some(({ resource }) => kept.has(resource)));
  const uncontradicted = new Set(
    allEntries(after)
      .filter((entry) => mayApply(entry) && !entry.conflicts && !entry.doubts)
      .flatMap((entry) => entry.sources.map(({ resource }) => resource)),
  );
  const corrections = new Set(
    allEntries(before)
      .filter((entry) => entry.sources.some(({ resource }) => uncontradicted.has(resource)))
      .flatMap((entry) => [...(entry.conflicts ?? []), ...(entry.doubts ?? [])]),
  );
  return [
    [...corrections].map((text) =>
      callout("danger", t("Doctors would see only one side of this contradiction: {text}", { text })),
    ),
    allergies && callout("danger", t("Doctors would no longer see these allergies: {names}", { names: allergies })),
    others &&
      callout("warn", t("Doctors would no longer see these medications and conditions: {names}", { names: others })),
    letters.length > 0 &&
      callout(
        "warn",
        t(
          "A letter is hidden as a whole. Doctors would also lose what these say on other subjects, such as which medicines to stop: {names}",
          { names: listed(letters.map((note) => note.name)) },
        ),
      ),
    revived(before, after),
  ];
}
