// When a listener leaves its peer, and when it stays.

import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { fromFolder } from "../src/node/folder.js";
import { feed } from "../src/node/insurer/feed.js";
import { startNetwork } from "../src/node/insurer/index.js";
import { untilStale } from "../src/node/insurer/staleness.js";

const CHECK_MS = 1;

/** The number of checks after which a peer with these heights is left. It stops answering after the last. */
async function checksUntilLeft(/** @type {number[]} */ own, /** @type {number[]} */ other) {
  let checks = 0;
  const ownHeight = async () => own[checks++] ?? Promise.reject(new Error("no answer"));
  const otherHeight = async () => other[checks - 1] ?? Promise.reject(new Error("no answer"));
  await untilStale(ownHeight, [otherHeight], new AbortController().signal, CHECK_MS);
  return checks;
}

test("a peer is left when it stays behind another, but not for a block that is on its way", async () => {
  assert.equal(await checksUntilLeft([5, 5, 5, 5], [5, 6, 6, 6]), 3);
  assert.equal(await checksUntilLeft([5, 6, 7, 8], [6, 7, 8, 9]), 5);
  assert.equal(await checksUntilLeft([5, 5, 5, 5], []), 5);
});

test("a quiet channel keeps its one stream, and a frozen peer is left", async (t) => {
  const { network, user, stop } = await startNetwork();
  t.after(stop);
  const { gateway } = await fromFolder(network, user, {});
  const { stream, call } = gateway.transport;
  const seen = new EventEmitter();
  /** @type {string[]} */
  const opened = [];
  gateway.transport.stream = (org, ...rest) => {
    opened.push(org);
    seen.emit("stream");
    return stream(org, ...rest);
  };
  gateway.transport.call = (...args) => call(...args).finally(() => seen.emit("check"));

  const ending = new AbortController();
  const waiting = feed(gateway, { block: 1_000_000, events: 0 }, ending.signal, CHECK_MS).next();
  for (let checks = 0; checks < 20; checks++) await once(seen, "check");
  assert.deepEqual(opened, ["InsurerMSP"]);

  const pid = Number.parseInt(readFileSync(`${network}/nodes/insurer/pid`, "utf8"), 10);
  process.kill(pid, "SIGSTOP");
  await once(seen, "stream");
  process.kill(pid, "SIGCONT");
  assert.notEqual(opened[1], "InsurerMSP");
  ending.abort();
  assert.equal((await waiting).done, true);
});
