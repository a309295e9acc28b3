// Decides for each fact whether a view of the chart shows it, lists it as missing, or has lost it.

import { shows, tokens } from "./signs.js";

/**
 * @typedef {import("./facts.js").Fact} Fact
 * @typedef {object} View What a reader sees.
 * @property {{ kind: import("./facts.js").Kind, text: string }[]} entries
 * @property {string[]} missing One text for each item in the list of what is missing.
 * @property {string[]} [alerts]
 * @property {number} [pastMedications] How many stopped or completed medications the view says that it leaves out.
 * @typedef {{ shown: Fact[], counted: Fact[], listed: Fact[], lost: (Fact & { lacks: string })[] }} Verdict
 */

/** All source files can be read, so a chart has little reason to list a fact instead of showing it. */
const LISTED_SHARE_MAX = 0.01;
/** A notice covers a fact only if it names the fact's resource type or kind. */
const KIND_WORDS = {
  allergy: /allerg/i,
  medication: /medication/i,
  problem: /problem|diagnos[ei]s/i,
  result: /result/i,
};

/** @param {Fact[]} facts @param {View} view @returns {Verdict} */
export function judge(facts, view) {
  const entries = view.entries.map(({ kind, text }) => ({ kind, shown: tokens(text) }));
  const [verdict, isShown] = [{ shown: [], counted: [], listed: [], lost: [] }, assigner(entries)];
  const countedKeys = new Set();
  const isCounted = (fact) => countedKeys.add(keyOf(fact)).size <= (view.pastMedications ?? 0);
  // The fact with the most to show chooses first, so that a loss is reported for the fact that suffered it.
  const size = (fact) => fact.parts.reduce((sum, [, [first]]) => sum + first.length, 0);
  for (const fact of facts.toSorted((a, b) => size(b) - size(a))) {
    if (isShown(fact) || (fact.past === "disputed" && isInAlert(fact, view))) verdict.shown.push(fact);
    else if (fact.past === "agreed" && isCounted(fact)) verdict.counted.push(fact);
    else if (view.missing.some((it) => it.includes(fact.type) || KIND_WORDS[fact.kind].test(it)))
      verdict.listed.push(fact);
    else verdict.lost.push({ ...fact, lacks: lacking(fact, entries) });
  }
  return verdict;
}

/** @param {Verdict} verdict */
export const passes = ({ shown, listed, lost }) =>
  shown.length > 0 && lost.length === 0 && listed.length <= LISTED_SHARE_MAX * (shown.length + listed.length);

const keyOf = (fact) => JSON.stringify([fact.kind, fact.parts.map(([, [first]]) => first), fact.unless]);

const isInAlert = (fact, { alerts = [] }) =>
  alerts.some((it) => fact.parts.every(([, sign]) => shows(tokens(it), sign)));

const fits = (fact, { kind, shown }) =>
  kind === fact.kind &&
  fact.parts.every(([, sign]) => shows(shown, sign)) &&
  !(fact.unless && shows(shown, fact.unless));

/**
 * Gives different facts different entries (bipartite matching), so that "Viral pneumonia" does not also stand for
 * "Pneumonia". Equal facts may share an entry.
 */
function assigner(entries) {
  const [holders, decided] = [new Map(), new Map()];
  const assign = (candidates, tried) =>
    candidates.some((entry) => {
      if (tried.has(entry)) return false;
      tried.add(entry);
      return (!holders.has(entry) || assign(holders.get(entry), tried)) && holders.set(entry, candidates);
    });
  return (fact) => {
    const key = keyOf(fact);
    const candidates = () => entries.filter((it) => fits(fact, it));
    if (!decided.has(key)) decided.set(key, assign(candidates(), new Set()));
    return decided.get(key);
  };
}

/** What the closest entry lacks, for the report. */
function lacking(fact, entries) {
  const absent = ({ shown }) => fact.parts.filter(([, sign]) => !shows(shown, sign));
  const candidates = entries.filter((it) => it.kind === fact.kind).map(absent);
  const [closest] = candidates.filter((it) => it[0] !== fact.parts[0]).sort((a, b) => a.length - b.length);
  if (!closest) return "no entry";
  return closest.map(([name, [first]]) => `no ${name} "${first.join(" ")}"`).join(", ") || "no entry of its own";
}
