// Which of a person's FHIR names is shown. The Rust chart model has the same rule.

import { object } from "./json.js";

/** Some systems write the year 9999 for a period without an end. */
const NO_END = "9999";

/** The name that was in use last, preferring the official one. @template T @param {T[]} names @returns {T | undefined} */
export function presentName(names) {
  let present = names[0];
  for (const name of names) if (rankOf(name) > rankOf(present)) present = name;
  return present;
}

/** Whether the source says that the person no longer has this name. @param {unknown} name */
export const isPastName = (name) => isFormer(name) || endOf(name) !== undefined;

/** A text that sorts higher for the better name. @param {unknown} name */
function rankOf(name) {
  const end = endOf(name);
  const isOfficial = object(name).use === "official";
  return [Number(!isFormer(name)), Number(end === undefined), end ?? "", Number(isOfficial)].join(" ");
}

/** @param {unknown} name */
function isFormer(name) {
  const { use } = object(name);
  return use === "old" || use === "maiden";
}

/** @param {unknown} name */
function endOf(name) {
  const { end } = object(object(name).period);
  return typeof end === "string" && !end.startsWith(NO_END) ? end : undefined;
}
