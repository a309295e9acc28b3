// What really happened to a patient: dated clinical events, with no knowledge of FHIR.

import {
  ALLERGENS,
  BLOOD_GROUP,
  COURSES,
  CULTURE,
  DRUGS,
  ISOLATES,
  STEROID,
  SUSCEPTIBILITY,
  TESTS,
} from "./vocabulary.js";

/**
 * `day` counts from today, so it is negative. `value` is a dose in mg or a result. A course lasts `until` a day.
 * A correction, retraction, replacement or withdrawal is about the sample or document of the day `sampled`. A susceptibility is that of an `organism`.
 * @typedef {{ kind: string, day: number, item?: import("./vocabulary.js").Item, value?: number | string,
 *   until?: number, sampled?: number, organism?: string }} Event
 */

const COURSE_DAYS = 10;

/** A plot is a list of kinds of events about one item. */
const plots = (items, ...texts) => texts.map((it) => ({ items, kinds: it.split(" ") }));
const PLAIN_PLOTS = [plots(DRUGS, "start"), plots(ALLERGENS, "allergy"), plots(TESTS, "result result result")].flat();
const PLOTS = [
  ...plots(DRUGS, "start change", "start change change", "start stop", "start change stop", "start stop restart"),
  ...plots(DRUGS, "listing replacement", "listing withdrawal", "start ward-order"),
  ...plots([STEROID], "start other-form"),
  ...plots([undefined], "isolate isolate"),
  ...plots(COURSES, "running-course", "finished-course"),
  ...plots(ALLERGENS, "allergy resolution", "allergy refutation", "relative", "twin"),
  ...plots(TESTS, "result correction", "result result correction", "result result retraction"),
  ...plots([BLOOD_GROUP], "result donor"),
  ...plots([CULTURE], "result susceptibility"),
  ...plots([undefined], "transfer", "merge"),
];

/** Every kind of event. @type {string[]} */
export const KINDS = [...new Set(PLOTS.flatMap((it) => it.kinds))];

/**
 * The plots take turns as a story's first one, so that a short run has them all.
 * @param {import("./chance.js").Chance} dice @param {number} turn @returns {Event[]} The oldest first.
 */
export function story(dice, turn) {
  const others = dice.shuffled(PLOTS).slice(0, dice.between(1, 3));
  const chosen = new Set([PLOTS[turn % PLOTS.length], ...others, ...PLAIN_PLOTS.filter(() => dice.happens(0.8))]);
  const [days, taken] = [dice.shuffled(Array.from({ length: 100 }, (_, at) => -15 - 5 * at)), new Set()];
  const events = [...chosen].flatMap(({ items, kinds }) => {
    const item = dice.pick(items.filter((it) => !it || !taken.has(it)));
    const ownDays = days.splice(0, kinds.length).sort((a, b) => a - b);
    taken.add(item);
    return told(dice, item, kinds, ownDays);
  });
  return events.sort((a, b) => a.day - b.day);
}

/** The events of one plot. Each has a value that no earlier one had. */
function told(dice, item, kinds, days) {
  const values = dice.shuffled(item?.doses ?? item?.values ?? []);
  const sampleDays = days.filter((_, at) => kinds[at] === "result");
  const details = {
    "running-course": () => course(-dice.between(2, 6)),
    "finished-course": course,
    result: (day) => ({ sampled: day }),
    correction: () => ({ sampled: dice.pick(sampleDays) }),
    retraction: () => ({ sampled: dice.pick(sampleDays) }),
    listing: () => ({ sampled: days[0] }),
    replacement: () => ({ sampled: days[0] }),
    withdrawal: () => ({ sampled: days[0] }),
    isolate(day) {
      const isolate = ISOLATES[days.indexOf(day)];
      return { item: isolate, sampled: day, value: dice.pick(isolate.values), organism: isolate.organism };
    },
    susceptibility: () => ({
      item: SUSCEPTIBILITY,
      day: days[0] + 1,
      sampled: days[0],
      value: dice.pick(SUSCEPTIBILITY.values),
      organism: values[0],
    }),
  };
  return kinds.map((kind, at) => ({ kind, item, day: days[at], value: values[at], ...details[kind]?.(days[at]) }));
}

const course = (day) => ({ day, until: day + COURSE_DAYS });
