// The comparison behind `make compat` reports each kind of break, and accepts additions.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { test } from "node:test";

const SCRIPT = new URL("../scripts/compat.js", import.meta.url).pathname;
const RELEASED = `
/** @typedef {{ id: string, title?: string }} Item */
class Items {
  #cache = 1;
  /** @param {{ limit?: number }} [options] @returns {Promise<Item[]>} */
  list = async (options) => [];
  /** @param {string} id */
  hide(id) {}
  /** @param {string} id */
  open(id) {}
}
export class Client {
  items = new Items();
  static at() { return new Client(); }
}
export const LIMIT = 1;
`;

function compare(context, current, entries) {
  const root = mkdtempSync(`${tmpdir()}/carecord-compat-`);
  context.after(() => rmSync(root, { recursive: true }));
  const write = (name, source, names) => {
    const exports = Object.fromEntries(names.map((it) => [it, { default: "./src/index.js" }]));
    mkdirSync(`${root}/${name}/src`, { recursive: true });
    writeFileSync(`${root}/${name}/package.json`, JSON.stringify({ type: "module", exports }));
    writeFileSync(`${root}/${name}/src/index.js`, source);
    return `${root}/${name}`;
  };
  const packages = [write("released", RELEASED, [".", "./node"]), write("current", current, entries)];
  const { status, stdout } = spawnSync("node", [SCRIPT, ...packages], { encoding: "utf8" });
  return { status, breaks: stdout.split("\n").filter(Boolean).sort() };
}

test("new names, optional arguments and changed private members are compatible", (context) => {
  const current = `${RELEASED.replace("#cache", "#memo").replace("open(id)", "open(id, purpose = 1)")} export const MORE = 2;`;
  assert.deepEqual(compare(context, current, [".", "./node", "./more"]), { status: 0, breaks: [] });
});

test("each removed name and each new required argument is reported", (context) => {
  const current = RELEASED.replace("LIMIT", "MAX")
    .replace("hide(", "conceal(")
    .replace("static at", "static from")
    .replace("limit?", "max?")
    .replace("title?", "name?")
    .replace("open(id)", "open(id, purpose)");
  const { status, breaks } = compare(context, current, ["."]);
  assert.equal(status, 1);
  const expected = [/node: the entry/, /LIMIT is/, /\.hide is/, /\.at is/, /\.limit is/, /\.title is/, /\.open needs/];
  for (const pattern of expected)
    assert.equal(breaks.filter((it) => pattern.test(it)).length, 1, `${pattern} ${breaks}`);
  assert.equal(breaks.length, expected.length, `${breaks}`);
});
