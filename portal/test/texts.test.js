// Each language has every sentence of the pages, with the same blanks, and no other.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";

const web = new URL("../web/", import.meta.url);
const read = (path) => readFileSync(new URL(path, web), "utf8");
const sources = readdirSync(web, { recursive: true })
  .filter((path) => path.endsWith(".js"))
  .map(read);
const sentences = new Set(
  sources.flatMap((text) => Array.from(text.matchAll(/\bt\(\s*"([^"]*)"/g), (found) => found[1])),
);
const blanks = (text) => text.match(/\{\w+\}/g)?.sort();

for (const file of readdirSync(new URL("texts", web))) {
  test(`${file} translates every sentence`, () => {
    const texts = JSON.parse(read(`texts/${file}`));
    assert.deepEqual(
      [...sentences].filter((it) => !texts[it]),
      [],
    );
    assert.deepEqual(
      Object.keys(texts).filter((it) => !sentences.has(it)),
      [],
    );
    for (const [english, other] of Object.entries(texts)) assert.deepEqual(blanks(other), blanks(english), english);
  });
}

test("no page makes markup or code of a string", () => {
  assert.deepEqual(
    sources.flatMap(
      (text) => text.match(/innerHTML|outerHTML|insertAdjacentHTML|document\.write|\beval\(|srcdoc/g) ?? [],
    ),
    [],
  );
});
