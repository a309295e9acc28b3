// Opens the two records of the check `damaged-data`: node damaged-data.js WAY PORTAL-URL
// The ways `single` and `batch` go through the portal, and `direct` goes to the peers.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { Gateway } from "../../../../sdk/javascript/src/gateway.js";
import { fromFolder } from "../../../../sdk/javascript/src/node/index.js";
import { Portal } from "../../../../sdk/javascript/src/portal.js";

const NAMES = ["small", "large"];
const [way, url] = process.argv.slice(2);
const nora = await fromFolder(process.env.CARECORD_DIR ?? "", "nora");
const relayed = new Gateway((await Portal.at(url)).transport, nora.gateway.identity);
const { records } = way === "direct" ? nora : nora.through(relayed);
const stored = NAMES.map((name) => JSON.parse(readFileSync(`${name}.json`, "utf8")).record);

const opened = [];
if (way === "batch") for await (const result of records.openMany(stored, "PATRQT")) opened.push(result);
else for (const { id } of stored) opened.push(await records.open(id, "PATRQT"));
for (const name of NAMES)
  assert.ok(
    opened.some(({ content }) => content && readFileSync(name).equals(content)),
    `${name} did not open`,
  );
