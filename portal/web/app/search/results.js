// The hits of a search by topic, always together with what could not be searched.

import { h } from "../dom.js";
import { isDocumentEntry } from "../health/document-list.js";
import { linkRow, newestFirst } from "../health/document-rows.js";
import { gapsIn, points } from "../health/notices.js";
import { mayApply } from "../health/topics.js";
import { readings } from "../health/values.js";
import { callout, faint, onDemand, rows, tag } from "../parts.js";
import { t } from "../texts.js";
import { chartItems, messageItems } from "./items.js";
import { comparable, hasAll, patternsOf, runsOf, snippetOf, wordsIn } from "./match.js";
import { corrected } from "./spelling.js";

/** @import { Health } from "../health/load.js" */
/** @import { Entry } from "../health/model.js" */
/** @import { Item } from "./items.js" */
/** @import { Run } from "./match.js" */

const HITS_AT_ONCE = 5;

/** Returns the function that searches this chart. Messages that did not open are tried again at the next search. @param {Health} health */
export function searcher(health) {
  const ofChart = chartItems(health);
  /** @type {ReturnType<typeof messageItems> | undefined} */
  let opening;
  return async (/** @type {string} */ query) => {
    opening ??= messageItems(health);
    const messages = await opening;
    if (messages.unread) opening = undefined;
    const items = [...ofChart, ...messages.items];
    const { hits, patterns, instead } = matching(items, query);
    const gaps = gapsIn(health);
    if (messages.unread) gaps.push(t("Messages that could not be searched: {count}", { count: messages.unread }));
    const partial = items.filter((item) => item.isPartial).sort(newestFirst);
    return {
      status: instead
        ? t("No match for “{query}”. Matches for “{instead}”: {count}", { query, instead, count: hits.length })
        : statusOf(hits.length, gaps.length + partial.length === 0),
      content: [hits.length > 0 ? hitGroups(hits, patterns) : hint(), unsearched(gaps, partial), scope(health)],
    };
  };
}

/** `instead` is the corrected query, if only that has hits. @param {Item[]} items @param {string} query */
function matching(items, query) {
  const find = (/** @type {string} */ text) => {
    const patterns = patternsOf(text);
    return { patterns, hits: patterns.length ? items.filter((item) => hasAll(item.comparable, patterns)) : [] };
  };
  const asTyped = { ...find(query), instead: "" };
  if (asTyped.hits.length > 0) return asTyped;
  const texts = items.map((item) => item.comparable);
  const instead = corrected(wordsIn(query), texts).join(" ");
  const found = find(instead);
  return found.hits.length > 0 ? { ...found, instead } : asTyped;
}

const hint = () =>
  h(
    "p",
    {},
    t(
      "The records may use another word for it. Try fewer words, a medical term or a brand name, or look under its topic.",
    ),
  );

/** @param {number} count @param {boolean} isComplete */
function statusOf(count, isComplete) {
  if (count) return t("Matches: {count}", { count });
  return isComplete ? t("Nothing found.") : t("No match in what could be searched. Some of the chart could not be.");
}

/** Hits by their name come first, then facts before texts, then what still applies, then the newest. @param {Item[]} hits @param {RegExp[]} patterns */
function hitGroups(hits, patterns) {
  const named = new Set(hits.filter((hit) => hasAll(comparable(hit.title), patterns)));
  const rank = (/** @type {Item} */ hit) =>
    (named.has(hit) ? 0 : 4) + (isText(hit) ? 2 : 0) + Number(hasEnded(hit.entry));
  const sorted = hits.toSorted((first, second) => rank(first) - rank(second) || newestFirst(first, second));
  return Array.from(
    Map.groupBy(sorted, (hit) => hit.topic),
    ([topic, some]) =>
      h(
        "section",
        {},
        h("h2", {}, `${topic} (${some.length})`),
        rows(some, (hit) => hitRow(hit, patterns), "", HITS_AT_ONCE),
      ),
  );
}

/** @param {Item} hit */
const isText = ({ entry }) => !entry || isDocumentEntry(entry);

/** @param {Entry} [entry] */
const hasEnded = (entry) => !!entry && /^(Medication[RS]|Condition|Allergy|Flag)/.test(entry.type) && !mayApply(entry);

/** A hit has its status and its value, so that a stopped medicine or a negative test does not read as the opposite. @param {Item} hit @param {RegExp[]} patterns */
function hitRow(hit, patterns) {
  const { entry } = hit;
  const isResult = entry?.type === "Observation";
  // The title is shown anyway, so the snippet is for the words that it lacks.
  const lacking = patterns.filter((pattern) => !hasAll(comparable(hit.title), [pattern]));
  const snippet = lacking.length ? snippetOf(hit.text, lacking) : openingOf(hit, patterns);
  const isRepeat = isResult && snippet.map((run) => run.text).join("") === entry.value;
  const body = [
    isResult && h("span", {}, readings(entry)),
    snippet.length > 0 && !isRepeat && h("span", { class: "snippet", dir: "auto" }, highlighted(snippet)),
  ];
  const isUnmarked = hasEnded(entry) && (!entry?.status || entry.statusCode === "active");
  const tags = () => [hit.tags(), isUnmarked && tag(t("Not current"), "plain")].flat(2);
  return linkRow({ ...hit, tags }, highlighted(runsOf(hit.title, patterns)), body);
}

/** For a hit by its title: the dose, the reaction, or the passage of a text. @param {Item} hit @param {RegExp[]} patterns @returns {Run[]} */
function openingOf(hit, patterns) {
  const { entry, text } = hit;
  const essentials = entry?.shortDose ?? entry?.shortReactions;
  if (essentials) return runsOf(essentials.join("; "), patterns);
  if (!isText(hit)) return [];
  const passage = snippetOf(text, patterns);
  return passage.length ? passage : snippetOf(text, [/(?=\S)/g]);
}

/** @param {Run[]} runs */
const highlighted = (runs) => runs.map((run) => (run.isMatch ? h("mark", {}, run.text) : run.text));

/** @param {string[]} gaps @param {Item[]} partial */
function unsearched(gaps, partial) {
  const files = t("The text of scans, images, PDFs and unopened files was not searched ({count})", {
    count: partial.length,
  });
  const list = () => rows(partial, (item) => linkRow(item), "");
  return [
    gaps.length > 0 && callout("warn", h("strong", {}, t("This search may be incomplete.")), points(gaps)),
    partial.length > 0 && callout("plain", onDemand(files, list)),
  ];
}

/** @param {Health} health */
function scope({ me, patient }) {
  const sentences = [
    patient !== me.id && t("Only the records that you may open were searched."),
    t("Common other names are found too, but not all, so the list may be incomplete."),
    t("Bills, bookings, device readings and withdrawn records are not searched."),
  ];
  return faint(h("small", {}, sentences.filter(Boolean).join(" ")));
}
