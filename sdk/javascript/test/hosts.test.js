// The folder of one host knows the others from its channel's configuration.

import assert from "node:assert/strict";
import { randomInt } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { test } from "node:test";
import { textOf, utf8 } from "../src/index.js";
import { fromFolder } from "../src/node/index.js";
import { commands } from "./network.js";

test("a host's user keeps a record's key at the other member's peer too", async (t) => {
  // Below the ports that the kernel hands out, and those of other networks.
  const [root, port] = [mkdtempSync(`${tmpdir()}/carecord-js-`), randomInt(12_000, 16_900)];
  const hosts = ["A", "B"].map((it) => ({ name: it, ...commands(`${root}/${it}`, root) }));
  t.after(() =>
    Promise.allSettled(hosts.map((it) => it.run("network", "down"))).then(() => rmSync(root, { recursive: true })),
  );
  for (const [at, { name, run }] of hosts.entries()) {
    const place = `--one-machine --host 127.0.0.1 --listen 127.0.0.1 --first-port ${port + 8 * at}`;
    await run(...`org new Hospital${name} ${place} --out ${name}.card${at ? "" : " --orderer"}`.split(" "));
  }
  const { words } = await hosts[0].run("network", "draft", "A.card", "B.card", "--out", "care.network");
  await Promise.all(hosts.map((it) => it.run("network", "join", "care.network", "--words", words)));
  await hosts[1].run("identity", "register", "alice", "--role", "patient");
  const alice = await fromFolder(hosts[1].dir, "alice");
  const { id, keepers } = await alice.records.add(utf8("as expected"));
  assert.deepEqual([keepers.length, textOf((await alice.records.open(id, "PATRQT")).content)], [2, "as expected"]);
});
