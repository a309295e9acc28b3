// A patient signs up at the portal's URL, and stores and opens a large record. Prints the record's size.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { Portal } from "../../../../sdk/javascript/src/index.js";
import { personOf } from "../../../../sdk/javascript/test/network.js";
import { signUp } from "./sign-up.js";

const RECORD_BYTES = 32 << 20;

const portal = await Portal.at(process.argv[2]);
const patient = await personOf(portal, await signUp(portal));

const content = randomBytes(RECORD_BYTES);
const record = await patient.records.add(content);
const opened = await patient.records.open(record.id, "PATRQT");
assert.ok(content.equals(opened.content), "the opened record differs");
console.log(String(opened.content.length));
