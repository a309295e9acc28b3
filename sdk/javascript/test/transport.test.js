import assert from "node:assert/strict";
import { test } from "node:test";
import { invalid, unreachable } from "../src/error.js";
import { inTurn } from "../src/node/failover.js";
import { direct } from "../src/node/grpc.js";
import { checked } from "../src/wire/grpc.js";

test("a call to an organisation that has no peer on the channel fails with a code and without effect", async () => {
  const transport = direct("care", {});
  const expected = {
    code: "CR-NF-004",
    message: "RemovedMSP is not a member of channel care, or has no peer on it",
    effect: "none",
    retryable: false,
  };
  const [message, { signal }] = [new Uint8Array(), new AbortController()];
  await assert.rejects(transport.call("RemovedMSP", "/gateway.Gateway/Evaluate", [message]), expected);
  await assert.rejects(transport.call("RemovedMSP", "/carecord.vault.v1.Vault/Get", [message]), expected);
  await assert.rejects(transport.stream("RemovedMSP", "/protos.Deliver/Deliver", message, signal).next(), expected);
});

test("a call moves on from a peer that is down or unresponsive, but not from one that refuses it", async () => {
  const peers = {
    up: async () => "answer",
    down: () => Promise.reject(unreachable("down")),
    restored: async () => checked({ headers: { "grpc-status": "14", "grpc-message": "CR-GW-001 catching up" } }),
    silent: () => new Promise(() => {}),
    refusing: () => Promise.reject(invalid("refused")),
  };
  const [call, passed] = [(name) => peers[name](), []];
  const ask = (...names) => inTurn(names, call, call, (name) => passed.push(name));
  assert.equal(await ask("down", "silent", "up"), "answer");
  await assert.rejects(ask("refusing", "up"), { message: "refused" });
  assert.deepEqual(passed, ["down", "silent"]);
  assert.equal(await ask("restored", "up"), "answer");
  await assert.rejects(ask("down", "down"), { code: "CR-GW-001" });
});
