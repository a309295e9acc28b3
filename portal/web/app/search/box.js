// The one search box of a chart. The query stays in this page's memory: it is in no address, request or storage.

import { filled, h } from "../dom.js";
import { callout, icon } from "../parts.js";
import { t } from "../texts.js";
import { told } from "../trouble.js";

/** @import { Health } from "../health/load.js" */

const QUERY_CHARACTERS_MAX = 100;

/** The search whose hit was followed last, for the Back button. The browser's history has only its id. @type {{ id: number, me: Health["me"], query: string } | undefined} */
let followed;

/** @param {Health} health */
export function searchBox(health) {
  const label = health.patient === health.me.id ? t("Search your health record") : t("Search this chart");
  const field = h("input", {
    type: "search",
    name: "chart-search",
    placeholder: label,
    "aria-label": label,
    maxlength: QUERY_CHARACTERS_MAX,
    dir: "auto",
    // The browser would store the query, and some spell checkers send it to a server.
    autocomplete: "off",
    spellcheck: "false",
    input: () => show(),
  });
  const status = h("p", { role: "status" });
  const results = h("div", { class: "stack" });
  const card = h("div", { class: "card", hidden: true, click: remember }, status, results);
  /** @type {ReturnType<typeof import("./results.js").searcher> | undefined} */
  let search;

  async function show() {
    const query = field.value.trim();
    card.hidden = !query;
    card.ariaBusy = query ? "true" : null;
    filled(status, query && t("Searching…"));
    if (!query) return void filled(results);
    const found = await find(query).catch((error) => ({
      status: t("The search failed."),
      content: [callout("warn", told(error))],
    }));
    if (query !== field.value.trim()) return;
    filled(status, found.status);
    filled(results, ...found.content);
    card.ariaBusy = null;
  }

  /** @param {string} query */
  async function find(query) {
    const { searcher } = await import("./results.js");
    search ??= searcher(health);
    return search(query);
  }

  /** @param {Event} event */
  function remember({ target }) {
    if (!(target instanceof Element && target.closest("a"))) return;
    followed = { id: Math.random(), me: health.me, query: field.value };
    history.replaceState({ search: followed.id }, "");
  }

  if (followed?.me === health.me && followed.id === history.state?.search) {
    field.value = followed.query;
    show();
  }
  return h("search", { class: "chart-search" }, h("div", { class: "search-field" }, icon("search"), field), card);
}
