import assert from "node:assert/strict";
import { test } from "node:test";
import "./rendered.js";

const { refuseIfNotSetUp } = await import("../web/app/staff.js");

const sessionWith = (get) => ({ nameOf: () => "Dr Example", contracts: { identity: { get } } });

test("a chart is not shared with a clinician who has no key yet", async () => {
  const [keyless, ready] = [null, {}].map((encryptionKey) => sessionWith(async () => ({ encryptionKey })));
  await assert.rejects(refuseIfNotSetUp(keyless, "a"), /Dr Example.* has not finished setting up/);
  await refuseIfNotSetUp(ready, "a");
});
