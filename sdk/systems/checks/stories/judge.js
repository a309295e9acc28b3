// Compares a summary with the truth. It imports nothing from the product.

import { convert, ISOLATES, ITEMS } from "./vocabulary.js";

/** @import { Item } from "./vocabulary.js" */
/** @typedef {{ kind: "missing" | "not current" | "wrong value", item?: Item, line?: string }} Difference */

const TYPES = { drug: /Medication(Request|Statement)/, allergy: /AllergyIntolerance/, result: /Observation/ };
const QUANTITY = /(\d+(?:\.\d+)?) ?((?:mmol|mcg|mg|ug|kg|g)(?:\/d?l)?)\b/gi;

const names = (text, item) => item.names.some((it) => new RegExp(`\\b${it}\\b`, "i").test(text));

/**
 * `wrong` has the differences that no doubt or comparison names, and `excused` the others.
 * `untrueWarnings` are about an allergy or a result that no longer holds, and `untrueStops` about a drug that is still taken.
 * @param {ReturnType<typeof import("./truth.js").truthOf>} truth @param {import("./summary.js").Reading} reading
 * @returns {{ wrong: Difference[], excused: Difference[], doubts: string[], untrueWarnings: string[], untrueStops: string[], isCompared: boolean }}
 */
export function judge(truth, { lines, alerts, comparisons, notices }) {
  const all = differences(truth, lines);
  const others = alerts.filter((it) => !isWarning(it));
  const doubts = [...notices, ...others];
  const isExcused = ({ item }) =>
    item && [...doubts, ...comparisons].some((it) => names(it, item) || TYPES[item.topic].test(it));
  const untrueWarnings = alerts.filter((it) => isWarning(it) && !isTrueWarning(it, truth));
  return {
    wrong: all.filter((it) => !isExcused(it)),
    excused: all.filter(isExcused),
    doubts: [...doubts, ...untrueWarnings],
    untrueWarnings,
    untrueStops: others.filter(
      (alert) => !named(alert, "drug").length || named(alert, "drug").some((it) => truth.has(it)),
    ),
    isCompared: comparisons.length > 0,
  };
}

function differences(truth, lines) {
  const claims = lines.filter(({ text }) => !ISOLATES.some((it) => text.startsWith(it.organism)));
  const shown = claims.map(({ topic, text }) => ({
    item: ITEMS.find((it) => it.topic === topic && names(text.split(":")[0], it) && text.includes(it.organism ?? "")),
    line: text,
  }));
  const absent = [...truth.keys()].filter((item) => !shown.some((it) => it.item === item));
  return [
    ...absent.map((item) => ({ kind: "missing", item })),
    ...shown.filter((it) => !truth.has(it.item)).map((it) => ({ kind: "not current", ...it })),
    ...shown
      .filter((it) => truth.has(it.item) && !agrees(it.line, truth.get(it.item)))
      .map((it) => ({ kind: "wrong value", ...it })),
  ];
}

/** Every amount in a drug's line is its dose. A result's value is the first part of its line. */
function agrees(line, { item, value, organism = "" }) {
  if (item.topic === "allergy") return true;
  const claim = item.topic === "drug" ? line : line.split(";")[0];
  if (typeof value === "string") return claim.includes(value) && line.includes(organism);
  const amounts = [...claim.matchAll(QUANTITY)].map((it) => convert(Number(it[1]), it[2], item.units?.[0] ?? "mg"));
  return amounts.length > 0 && amounts.every((it) => it === value);
}

const named = (alert, topic) => ITEMS.filter((it) => it.topic === topic && names(alert, it));
/** A conflict can quote a critical value, and sets the other entry against it with "but". */
const isCritical = (alert) => /critical/i.test(alert) && !/\bbut\b/.test(alert);

/** A critical result, or a drug that meets an allergy. Neither excuses a difference. */
const isWarning = (alert) => isCritical(alert) || ["drug", "allergy"].every((it) => named(alert, it).length > 0);

function isTrueWarning(alert, truth) {
  if (isCritical(alert))
    return named(alert, "result").some((it) => it.critical && truth.get(it)?.value === it.critical);
  return [...named(alert, "drug"), ...named(alert, "allergy")].every((it) => truth.has(it));
}
