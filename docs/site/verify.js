// `node docs/site/verify.js SITE` fails if a link or an image of the built site leads nowhere, or if a page loads anything from
// the network. mdBook has its own rules for anchors, so a link that works in the repository can still break here.

import { existsSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

const ADDRESS = /<(\w+) [^>]*\b(?:href|src)="([^"]*)"/g;
const ID = / id="([^"]+)"/g;

const site = process.argv[2];
/** @type {Map<string, { html: string, ids: Set<string> }>} */
const pages = new Map();
for (const name of globSync("**/*.html", { cwd: site, exclude: ["404.html"] })) {
  const html = readFileSync(join(site, name), "utf8");
  pages.set(join(site, name), { html, ids: new Set(Array.from(html.matchAll(ID), ([, id]) => id)) });
}

/** @param {string} element @param {URL} url */
function problemOf(element, url) {
  if (url.protocol !== "file:") return element === "a" ? undefined : "needs the network";
  const file = fileURLToPath(url);
  if (!existsSync(file)) return "leads to no file";
  const anchor = decodeURIComponent(url.hash.slice(1));
  return anchor && pages.get(file)?.ids.has(anchor) === false ? "leads to no heading" : undefined;
}

for (const [path, { html }] of pages) {
  for (const [, element, address] of html.matchAll(ADDRESS)) {
    const problem = problemOf(element, new URL(address, pathToFileURL(path)));
    if (!problem) continue;
    console.error(`${path}: ${address} ${problem}`);
    process.exitCode = 1;
  }
}
