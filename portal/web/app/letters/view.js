// Draws a layout. Its texts stay text, and it has no links, styles or addresses.

import { h } from "../dom.js";
import { viewer } from "../files.js";
import { unbase64 } from "../sdk.js";
import { t } from "../texts.js";

/** @import { Layout, Part } from "./layout.js" */

/** @param {Layout} layout */
export const letter = (layout) => h("div", { class: "note-text letter", dir: "auto" }, layout.map(drawn));

/** @param {string | Part} content @returns {string | Node} */
function drawn(content) {
  if (typeof content === "string") return content;
  const { tag, attributes } = content;
  if (tag === "img") return picture(content);
  const children = content.children.map(drawn);
  if (tag === "heading" || tag === "lines") return h("div", { class: tag }, children);
  if (tag === "hidden") return h("span", { class: "faint" }, `[${t("hidden in the original")}: `, children, "]");
  if (tag === "del") return h("del", {}, h("span", { class: "unseen" }, `${t("struck out")}: `), children);
  if (tag === "table")
    return h("div", { class: "scrolling", tabindex: 0, role: "group", "aria-label": t("Table") }, h(tag, {}, children));
  return h(tag, attributes, children);
}

/** @param {Part} image */
function picture({ data, children }) {
  const title = `${children[0] || t("Image")}`;
  try {
    if (data) return viewer(unbase64(data.replace(/\s/g, "")), title);
  } catch {
    // A damaged image is named like one that is not part of the letter.
  }
  return h("span", { class: "faint" }, `[${t("Not shown here: {title}", { title })}]`);
}
