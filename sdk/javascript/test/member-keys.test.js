// The key derivations, against the vectors that the contract is tested with too.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { authorisationSalt, groupKey, memberKey, memberSecret, numberTag } from "../src/claims/keys.js";

const cases = JSON.parse(readFileSync(new URL("../../../chaincode/health/vectors/member-keys.json", import.meta.url)));

test("derivations equal the shared vectors", async () => {
  assert.ok(cases.length);
  for (const { secret, channel, patient, provider, number, authorisation, derived } of cases) {
    const made = {
      memberKey: await memberKey(secret, channel, patient),
      groupKey: await groupKey(secret, number),
      memberSecret: await memberSecret(secret, channel, patient),
      numberTag: await numberTag(secret, provider, number),
      authorisationSalt: await authorisationSalt(derived.memberKey, authorisation),
    };
    assert.deepEqual(made, derived);
  }
});
