// A table that builds its rows a page at a time.

import { h } from "./dom.js";
import { table } from "./parts.js";
import { t } from "./texts.js";

const ROWS_AT_ONCE = 25;

/** @template T @param {string} caption @param {string[]} headings @param {T[]} things @param {(thing: T) => import("./dom.js").Child[]} cells */
export function longTable(caption, headings, things, cells) {
  const shown = table(caption, headings, []);
  const body = shown.tBodies[0];
  const add = () => {
    const next = things.slice(body.rows.length, body.rows.length + ROWS_AT_ONCE);
    body.append(...table(caption, headings, next.map(cells)).tBodies[0].rows);
    more.textContent = t("Show more ({count} left)", { count: things.length - body.rows.length });
    if (body.rows.length === things.length) more.remove();
  };
  const more = h("button", { type: "button", click: add });
  const whole = h("div", { class: "long-table" }, shown, more);
  add();
  return whole;
}
