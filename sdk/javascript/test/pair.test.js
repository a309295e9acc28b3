import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname } from "node:path";
import { test } from "node:test";
import { readPair } from "../src/node/pair.js";
import { commands } from "./network.js";

test("a renewal that was interrupted between its two files leaves a matching pair", async (context) => {
  const root = mkdtempSync(`${tmpdir()}/carecord-js-`);
  context.after(() => rmSync(root, { recursive: true }));
  await commands(`${root}/net`, root).text("network", "init");
  const [user, other] = JSON.parse(readFileSync(`${root}/net/network.json`, "utf8")).users;

  const tls = readPair(other.tls_certificate_file, other.tls_key_file);
  writeFileSync(`${user.tls_certificate_file}.new`, tls.cert);
  assert.notEqual(readPair(user.tls_certificate_file, user.tls_key_file).cert, tls.cert);
  writeFileSync(user.tls_key_file, tls.key);
  assert.deepEqual(readPair(user.tls_certificate_file, user.tls_key_file), tls);

  const signing = readPair(other.certificate_file, other.key_file);
  writeFileSync(`${dirname(user.key_file)}/next-01ab_sk`, signing.key);
  assert.notEqual(readPair(user.certificate_file, user.key_file).key, signing.key);
  writeFileSync(user.certificate_file, signing.cert);
  assert.deepEqual(readPair(user.certificate_file, user.key_file), signing);
});
