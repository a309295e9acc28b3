import assert from "node:assert/strict";
import { test } from "node:test";
import { direct } from "../src/node/grpc.js";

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
