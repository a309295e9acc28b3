// The same records give the same chart here and from `carecord fhir serve`.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { random, randomId } from "../src/bytes.js";
import { buildChart, chartInput } from "../src/care/index.js";
import { handOut } from "../src/health/keepers.js";
import { fromFolder } from "../src/node/index.js";
import { commitment, DATA_KEY_BYTES, FORMAT, seal } from "../src/seal.js";
import { contentsIn, mutations, OUTSIDE, vectors } from "./charts.js";
import { withData } from "./data.js";
import { network } from "./network.js";

let net, server, api, alice, authors;

before(async () => {
  const names = ["doctor-a", "doctor-b", "alice"];
  net = await network(...names);
  authors = await Promise.all(names.map((it) => fromFolder(net.dir, it)));
  alice = authors[2];
  for (const it of authors.slice(0, 2)) await alice.contracts.records.grantWrite(randomId(), it.gateway.identity.mspId);
  server = net.start("fhir", "serve", "--port", "0", "--as", "alice");
  api = await server.next();
});

after(async () => {
  await server?.kill();
  await net?.down();
});

/** Rust's JSON parser can turn a fraction of 16 or 17 digits into one of 15, which its model then does not round. */
const rounded = (chart) =>
  JSON.parse(JSON.stringify(chart).replace(/\d+\.\d{8,}/g, (it) => Number(Number(it).toPrecision(10))));

async function servedChart() {
  const answer = await fetch(`${api.url}/Patient/${alice.id}/$chart`, {
    headers: { authorization: `Bearer ${api.token}` },
  });
  return answer.json();
}

/** The authors take turns in adding the contents. They are retracted afterwards, so the next chart must leave them out. */
async function compare(contents) {
  const added = new Map();
  for (const content of contents) {
    const { id } = await authors[added.size % authors.length].records.add(content, { patient: alice.id });
    added.set(id, content);
  }
  const expected = await servedChart();
  const opened = (await alice.records.mine()).map((record) => ({ record, content: added.get(record.id) }));
  const input = await chartInput(alice, alice.id, opened);
  for (const id of added.keys()) await alice.contracts.records.retract(id);
  assert.deepEqual(rounded(await buildChart(input)), rounded(expected));
}

for (const name of [...OUTSIDE, "outside-charts", "converted-charts-2"])
  withData(`the charts of ${name} are the same`, name, async (folder) => {
    const contents = contentsIn(folder).map((it) => it.bytes);
    while (contents.length) await compare(contents.splice(0, 6));
  });

test("resources with fields of the wrong type give the same chart", async () => {
  const all = vectors().map((it) => mutations(it, 6));
  const bundles = (at) => all.flatMap((it) => it[at]).filter((it) => it.resourceType);
  await compare(all[0].map((_, at) => Buffer.from(JSON.stringify(bundles(at), null, at % 2))));
});

test("attachments, narratives and encodings give the same chart", async () => {
  const html = `<div>K<sup>+</sup> &lt; 3&#150;5 &micro;g &no; <s>old</s><p hidden>a<b>b</b></p><input type=checkbox checked> 1 < 2
    <script>x<y</script><!-- c --><td>1</td><td style="text-decoration: line-through">2</td><img alt='X-ray'/><![CDATA[&amp;]]>`;
  const rtf = String.raw`{\rtf1{\fonttbl{\f1\fcharset204 A;}}Gr\'fc\'df \'80\par{\*\x y}\u8805?5\tab{\f1\'e4\'e0}10{\super 3}\bin2 }}\~z}`;
  const notes = [
    ["text/html", Buffer.from(html)],
    ["application/rtf", Buffer.from(rtf)],
    ["text/plain", Buffer.from("Grüße \x80\x96", "latin1")],
    ["text/plain; charset=iso-8859-1", Buffer.from("Grüße")],
    ["text/plain; charset=koi8-r", Buffer.of(0xc4, 0xc1)],
    ["text/plain; charset=none", Buffer.of(0xc4)],
    ["text/plain", Buffer.from("\ufeffGrüße", "utf16le")],
    ["", Buffer.from('<?xml version="1.0"?><a value="5" displayName="Dose"/>')],
    ["text/plain", Buffer.from("%PDF-1.7")],
  ].map(([contentType, bytes]) => ({
    resourceType: "Media",
    content: { contentType, data: bytes.toString("base64") },
  }));
  const lines = [...notes, { resourceType: "Flag", text: { div: html } }]
    .map((it) => JSON.stringify(it, null, 1))
    .join("\r\n");
  await compare([Buffer.from(`\ufeff${lines}`), Buffer.from(lines, "utf16le"), Buffer.from("A letter")]);
});

test("a patient's version of a hospital's record is shown as the patient's", async () => {
  const allergy = (text) => Buffer.from(JSON.stringify({ resourceType: "AllergyIntolerance", code: { text } }));
  const { id } = await authors[0].records.add(allergy("Penicillin"), { patient: alice.id });
  const [content, key, binding] = [allergy("No known allergy"), random(DATA_KEY_BYTES), { id, version: 2 }];
  const sealed = await seal(key, binding, content);
  const stored = {
    cid: await alice.vault(alice.org).put(sealed, binding),
    size: sealed.length,
    commitment: await commitment(key, content),
  };
  const committed = await alice.noted("records:AddVersion", {
    ...binding,
    ...stored,
    suite: FORMAT,
    dataKey: randomId(),
  });
  const record = committed.answer;
  await handOut(alice, { record, dataKey: key, committed }, await alice.agreed.consent.recipientsOf(id));
  const chartFor = async (reader) => buildChart(await chartInput(reader, alice.id, [{ record, content }]));
  for (const { allergies, missing } of [await chartFor(alice), await servedChart()])
    assert.deepEqual([allergies[0].sources[0].role, missing[0].reason], ["patient", "replaced"]);
  const withoutAccess = await chartFor(authors[1]);
  assert.deepEqual([withoutAccess.allergies, withoutAccess.missing[0].reason], [[], "unopened"]);
});
