// The first programs in the Rust READMEs work as pasted. Cargo builds them as the examples of carecord-client.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync, symlinkSync } from "node:fs";
import { test } from "node:test";
import { promisify } from "node:util";
import { network } from "./network.js";

const read = (path) => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");

/** Runs the example, after comparing it with the README's first program. It must print what the README shows below that. */
async function assertWorksAsPasted(readme, example, cwd) {
  const [, program, shown] = /```rust,no_run\n(.*?)```.*?```text\n(.*?)```/s.exec(read(readme));
  assert.equal(read(`client/examples/${example}.rs`).replace(/^\/\/!.*\n\n/, ""), program);
  const { stdout } = await promisify(execFile)(`${process.env.CARGO_TARGET_DIR}/debug/examples/${example}`, { cwd });
  assert.deepEqual(stdout.slice(0, shown.length).split("\n").sort(), shown.split("\n").sort());
}

test("the SDK's first program stores, shares and opens a record", async (t) => {
  const net = await network("alice", "doctor-b");
  t.after(net.down);
  symlinkSync(net.dir, `${net.root}/carecord-network`);
  await assertWorksAsPasted("rust/README.md", "first_record", net.root);
});

test("the client's first program decides the sample claims", () =>
  assertWorksAsPasted("client/README.md", "first_claims"));
