// Writes mdBook's SUMMARY.md from the manual's table of contents, so that the order of the pages is in one place.

import { posix } from "node:path";
import { toString as textOf } from "mdast-util-to-string";
import { descendants, targetOf } from "./pages.js";

/** @import { Page } from "./pages.js" */

/** These pages list all pages of a directory, which the navigation shows beneath them. */
const INDEXES = new Map([
  ["docs/reference/errors.md", "docs/errors"],
  ["docs/decisions/README.md", "docs/decisions"],
]);

/** @param {string} contents the path of the table of contents @param {Map<string, Page>} pages */
export function summary(contents, pages) {
  const unlisted = new Map(pages);
  /** @type {string[]} */
  const lines = [];

  /** @param {string} path @param {number} depth @param {string} [title] */
  const list = (path, depth, title) => {
    const page = unlisted.get(path);
    if (!page) return;
    unlisted.delete(path);
    const label = (title ?? page.title).replaceAll(/[\\[\]<>*_`]/g, "\\$&");
    lines.push(`${"  ".repeat(depth)}- [${label}](${path})`);
    for (const link of page.links.filter((other) => posix.dirname(other) === INDEXES.get(path))) list(link, depth + 1);
  };

  list(contents, 0, "Contents");
  const blocks = pages.get(contents)?.tree.children ?? [];
  const firstPart = blocks.findIndex((block) => block.type === "heading" && block.depth === 2);
  for (const block of blocks.slice(firstPart)) {
    if (block.type === "heading") lines.push("", `# ${textOf(block)}`, "");
    for (const node of descendants(block)) {
      const target = node.type === "link" && targetOf(contents, node.url);
      if (target) list(target, 0, textOf(node));
    }
  }

  // mdBook builds only the pages that its navigation has.
  lines.push("- [Other pages]()");
  for (const path of [...unlisted.keys()].sort()) list(path, 1);
  return `${lines.join("\n")}\n`;
}
