import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { utf8 } from "../src/bytes.js";
import { withReading } from "../src/health/reading.js";

test("only a reading gives another content, as in Rust", () => {
  const vectors = JSON.parse(readFileSync(new URL("../../rust/vectors/readings.json", import.meta.url), "utf8"));
  for (const [stored, expected] of vectors) {
    const reading = stored === expected ? {} : { reading: utf8(stored) };
    assert.deepEqual(withReading({ content: utf8(stored) }), { content: utf8(expected), ...reading });
  }
});
