// Finds the manual's pages by following its links, and adapts those links to a site that has no repository around it.

import { existsSync, readFileSync, statSync } from "node:fs";
import { posix } from "node:path";
import { fromMarkdown } from "mdast-util-from-markdown";
import { gfmTableFromMarkdown } from "mdast-util-gfm-table";
import { toString as textOf } from "mdast-util-to-string";
import { gfmTable } from "micromark-extension-gfm-table";

/** @import { Link, Nodes, Root } from "mdast" */
/**
 * @typedef {object} Page
 * @property {string} title
 * @property {Root} tree as it is in the repository
 * @property {string} text with the links of the site
 * @property {string[]} links the pages that it links to
 */

const IMAGE = /\.(png|svg|jpg)$/;
const IMAGE_IN_HTML = /<img [^>]*src="([^":]+)"/g;

/** @param {Nodes} node @returns {Generator<Nodes>} */
export function* descendants(node) {
  for (const child of "children" in node ? node.children : []) {
    yield child;
    yield* descendants(child);
  }
}

/** The path in the repository, or nothing for a link to another site or within the page. @param {string} page @param {string} url */
export function targetOf(page, url) {
  const [file] = url.split("#");
  if (!file || file.includes(":")) return undefined;
  const path = posix.join(posix.dirname(page), decodeURI(file));
  if (!existsSync(path)) throw new Error(`${page} links to ${url}, which does not exist`);
  const introduction = posix.join(path, "README.md");
  return existsSync(introduction) ? introduction : path;
}

/** All that can be reached from a page. `files` maps each path in the site to the file that is copied there. @param {string} first */
export function collect(first) {
  /** @type {Map<string, Page>} */
  const pages = new Map();
  /** @type {Map<string, string>} */
  const files = new Map();
  const found = new Set([first]);
  for (const path of found) {
    const page = read(path, files);
    pages.set(path, page);
    for (const link of page.links) found.add(link);
  }
  return { pages, files };
}

/** @param {string} path @param {Map<string, string>} files @returns {Page} */
function read(path, files) {
  const source = readFileSync(path, "utf8");
  const tree = fromMarkdown(source, { extensions: [gfmTable()], mdastExtensions: [gfmTableFromMarkdown()] });
  const links = [];
  let text = "";
  let copiedUntil = 0;
  for (const node of descendants(tree)) {
    for (const url of imagesOf(node)) {
      const image = targetOf(path, url);
      if (image) files.set(image, image);
    }
    const target = node.type === "link" && targetOf(path, node.url);
    if (!target) continue;
    if (target.endsWith(".md")) links.push(target);
    const [start, end] = spanOf(node);
    text += source.slice(copiedUntil, start) + linkInSite(node, source, path, placeInSite(target, files));
    copiedUntil = end;
  }
  const heading = tree.children.find((node) => node.type === "heading");
  if (!heading) throw new Error(`${path} has no heading to name it by`);
  return { title: textOf(heading), tree, text: text + source.slice(copiedUntil), links };
}

/** @param {Nodes} node */
function imagesOf(node) {
  if (node.type === "html") return Array.from(node.value.matchAll(IMAGE_IN_HTML), ([, url]) => url);
  return node.type === "image" ? [node.url] : [];
}

/** A browser would download a source file, so its copy is named as text. A directory has no place. @param {string} target @param {Map<string, string>} files */
function placeInSite(target, files) {
  if (target.endsWith(".md")) return target;
  if (statSync(target).isDirectory()) return undefined;
  const place = IMAGE.test(target) ? target : `${target}.txt`;
  files.set(place, target);
  return place;
}

/** @param {Link} link @param {string} source @param {string} page @param {string | undefined} place */
function linkInSite(link, source, page, place) {
  const label = link.children.map((child) => source.slice(...spanOf(child))).join("");
  if (!place) return label;
  const anchor = link.url.includes("#") ? link.url.slice(link.url.indexOf("#")) : "";
  return `[${label}](${encodeURI(posix.relative(posix.dirname(page), place))}${anchor})`;
}

/** @param {Nodes} node @returns {[number, number]} */
const spanOf = ({ position }) => [position?.start.offset ?? 0, position?.end.offset ?? 0];
