// feeds-conservation: what a C-CDA document or an HL7 v2 message says reaches the reader rightly, or is reported as a gap.

import { copyFileSync, mkdirSync, readdirSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { DATA } from "../../javascript/test/data.js";
import { FEED, gapsOf, judged, previewed, total, ZONE } from "./feeds/cases.js";
import { PLANTED } from "./feeds/planted.js";
import { reader, syncOnce } from "./reading.js";
import { allow, check, each, expect, net, patients, WORK } from "./stage.js";

/** @import { Case, Verdict } from "./feeds/cases.js" */

const TOPICS = ["allergies", "medications", "problems", "results"];
const TEXTS = ["rows", "lines of documents", "files", "OBX of other types"];
const ARRIVED_MIN = 0.95;

/** @param {string} set @param {string} ending */
const filesOf = (set, ending) =>
  readdirSync(`${DATA}/${set}`)
    .filter((name) => name.endsWith(ending))
    .map((name) => `${DATA}/${set}/${name}`);

/** Most of HL7's examples are one section, which gets a document around it. @param {string} file */
function asDocument(file) {
  const text = readFileSync(file, "utf8");
  if (text.includes("<ClinicalDocument")) return file;
  const section = text.slice(text.search(/<section[\s>]/), text.lastIndexOf("</section>"));
  const path = `${WORK}/${file.split("/").at(-1)}`;
  writeFileSync(
    path,
    `<ClinicalDocument xmlns="urn:hl7-org:v3" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xmlns:sdtc="urn:hl7-org:sdtc" xmlns:pharm="urn:ihe:pharm">
    <effectiveTime value="20260101"/><recordTarget><patientRole><id root="2.999" extension="1"/></patientRole></recordTarget>
    <component><structuredBody><component>${section}</section></component></structuredBody></component></ClinicalDocument>`,
  );
  return path;
}

/**
 * The documents' charts on the network. A document that identifies its patient goes through `sync`, and another through
 * `record add`. Vendors' test patients share numbers, so each document is a source of its own.
 * @param {string[]} files @param {Case[]} previews @returns {Promise<Case[]>}
 */
async function onTheNetwork(files, previews) {
  const people = await patients(1, files.length);
  await allow(people);
  for (const [at, file] of files.entries()) {
    const identifier = previews.find((one) => one.file === file)?.identifier;
    if (!identifier) {
      await net.run("record", "add", file, "--patient", people[at].id, "--as", "doctor-a");
      continue;
    }
    const source = `${WORK}/source-${at}`;
    mkdirSync(source);
    copyFileSync(file, `${source}/document.xml`);
    utimesSync(`${source}/document.xml`, 1, 1);
    const { isOk, report } = await syncOnce({ source, name: `Vendor${at}`, options: ZONE }, [[people[at], identifier]]);
    expect(isOk, `${file}: ${report.slice(0, 300)}`);
  }
  const get = await reader(people);
  return each(files, async (/** @type {string} */ file, /** @type {number} */ at) => {
    const chart = await get(`Patient/${people[at].id}/$chart`);
    return { name: file.split("/").at(-1), file, chart, gaps: gapsOf(chart) };
  });
}

/** @param {string} set @param {Verdict[]} verdicts */
function figure(set, verdicts) {
  for (const { name, wrong } of verdicts) for (const what of wrong) expect(false, `${name}: ${what}`);
  const counts = [...TOPICS, ...TEXTS].filter((count) => total(verdicts, count) > 0);
  for (const topic of counts.filter((count) => TOPICS.includes(count))) {
    const share = total(verdicts, `${topic} arrived`) / total(verdicts, topic);
    const lost = verdicts.flatMap((verdict) => verdict.lost.map((what) => `${verdict.name}: ${what}`));
    expect(share >= ARRIVED_MIN, `too few ${topic} of ${set} are entries: ${lost.join(", ").slice(0, 600)}`);
  }
  const parts = counts.map((count) => `${total(verdicts, `${count} arrived`)} of ${total(verdicts, count)} ${count}`);
  return `${set}: ${parts.join(", ")}, ${verdicts.flatMap((verdict) => verdict.wrong).length} wrong`;
}

/** @param {Case[]} cases */
function plantedFigure(cases) {
  const spoilt = PLANTED.map(({ name, file, spoil }) => {
    const copy = structuredClone(cases.find((one) => one.file.endsWith(file)));
    if (!copy) throw new Error(`there is no sample ${file}`);
    spoil(copy.chart);
    return { ...copy, name, gaps: [] };
  });
  const missed = judged(spoilt).filter((verdict) => verdict.wrong.length === 0);
  for (const { name } of missed) expect(false, `the judge misses ${name}`);
  return `${PLANTED.length - missed.length} of ${PLANTED.length} planted faults are caught`;
}

await check(async () => {
  /** @param {string[]} files @returns {Promise<Case[]>} */
  const preview = async (files) => (await each(files, previewed)).flat();
  const vendors = filesOf("ccda/onc", ".xml");
  const sections = filesOf("ccda/hl7-examples", ".xml").map(asDocument);
  const messages = [...filesOf("hl7v2/microsoft", ".hl7"), FEED];
  const documents = await onTheNetwork(vendors, await preview(vendors));
  const examples = await preview(sections);
  const feeds = await preview(messages);
  const verdicts = { documents: judged(documents), examples: judged(examples), feeds: judged(feeds) };
  expect(examples.length === sections.length, "an example gives no chart");
  expect(new Set(feeds.map((one) => one.file)).size === messages.length, "a file of messages gives no chart");
  const negated = total([...verdicts.documents, ...verdicts.examples], "negated");
  expect(negated > 0, "no sample is negated");
  return [
    figure(`${documents.length} vendors' documents`, verdicts.documents),
    figure(`${examples.length} examples of HL7`, verdicts.examples),
    figure(`${total(verdicts.feeds, "messages")} messages`, verdicts.feeds),
    `${negated} entries are negated`,
    plantedFigure([...documents, ...examples, ...feeds]),
  ].join(". ");
});
