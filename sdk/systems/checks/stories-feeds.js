// chart-stories-feeds: the histories of chart-stories, sent as an HL7 v2 feed and as C-CDA documents, give the true summary.

import { mkdirSync, utimesSync, writeFileSync } from "node:fs";
import { fromFolder } from "../../javascript/src/node/index.js";
import { reader, syncOnce } from "./reading.js";
import { allow, check, each, expect, net, patients, WORK } from "./stage.js";
import { asDocuments } from "./stories/as-documents.js";
import { asMessages } from "./stories/as-messages.js";
import { chance } from "./stories/chance.js";
import { judge } from "./stories/judge.js";
import { story } from "./stories/story.js";
import { readingOf } from "./stories/summary.js";
import { truthOf } from "./stories/truth.js";

const HISTORIES = Number(process.env.HISTORIES);
const SEED = process.env.SEED || "1";
const REPORTED_MAX = 6;
/** Lines about which the truth says nothing: a report, which only names its tests, and the organism of an isolate. */
const REPORT = /^(Panel|Identification|Organism): /;
const FORMATS = [
  { name: "Messages", ending: "hl7", system: "urn:hl7:Stories", render: asMessages, hasDrugs: false },
  { name: "Documents", ending: "xml", system: "urn:oid:2.999.2", render: asDocuments, hasDrugs: true },
];

/** @typedef {(typeof FORMATS)[number]} Format */
/** @typedef {{ id: string, person: any, events: import("./stories/story.js").Event[], passes: string[][] }} History */

/** The originals arrive in any order. In one history of three, some come only after a first pass. @param {Format} format @param {any} person @param {number} turn @returns {History} */
function history(format, person, turn) {
  const id = `h${turn}`;
  const dice = chance(`${SEED} ${format.name} ${turn}`);
  const events = story(dice, turn).filter((event) => format.hasDrugs || event.item?.topic !== "drug");
  const originals = dice.shuffled(format.render(id, events, dice));
  const early = dice.happens(1 / 3) ? dice.between(1, originals.length) : originals.length;
  return { id, person, events, passes: [originals.slice(0, early), originals.slice(early)] };
}

/** @param {Format} format @param {History[]} histories @param {number} pass */
async function deliver({ name, ending, system }, histories, pass) {
  const source = `${WORK}/${name}`;
  mkdirSync(source, { recursive: true });
  for (const { id, passes } of histories) {
    const files = ending === "xml" ? passes[pass] : [passes[pass].join("\r")].filter(Boolean);
    for (const [at, text] of files.entries()) {
      writeFileSync(`${source}/${id}-${pass}-${at}.${ending}`, text);
      utimesSync(`${source}/${id}-${pass}-${at}.${ending}`, 1, 1);
    }
  }
  const { isOk, report } = await syncOnce(
    { source, name },
    histories.map(({ person, id }) => [person, `${system}|${id}`]),
  );
  expect(isOk, `pass ${pass + 1} of ${name} fails: ${report.slice(0, 500)}`);
}

/** Nothing in these renderings is ambiguous, so no notice excuses a difference. @param {(path: string) => Promise<any>} get @param {History} history */
async function faults(get, { id, person, events }) {
  const reading = readingOf(await get(`Patient/${person.id}/$summary`));
  const lines = reading.lines.filter(({ text }) => !REPORT.test(text));
  const verdict = judge(truthOf(events), { ...reading, lines });
  const differences = [...verdict.wrong, ...verdict.excused].map(
    ({ kind, item, line }) => `${kind}: ${line ?? item?.names[0]}`,
  );
  return [...differences, ...verdict.untrueWarnings, ...verdict.untrueStops].map((fault) => `${id}, ${fault}`);
}

await check(async () => {
  const people = await patients(1, FORMATS.length * HISTORIES);
  const doctor = await fromFolder(net.dir, "doctor-b");
  const until = Math.floor(Date.now() / 1000) + 86_400;
  const grant = { grantee: { subject: doctor.id }, verbs: ["read"], purposes: ["TREAT"], until };
  await allow(people);
  await each(people, (/** @type {any} */ person) =>
    person.contracts.consent.grant({ id: crypto.randomUUID().replaceAll("-", ""), ...grant }),
  );
  const get = await reader([]);
  const figures = [];
  for (const format of FORMATS) {
    const histories = people.splice(0, HISTORIES).map((person, turn) => history(format, person, turn));
    for (const pass of [0, 1]) await deliver(format, histories, pass);
    /** @type {string[][]} */
    const all = await each(histories, (/** @type {History} */ one) => faults(get, one));
    const wrong = all.filter((own) => own.length > 0);
    for (const own of wrong.slice(0, REPORTED_MAX)) expect(false, `${format.name}: ${own.join(" | ")}`);
    const originals = histories.flatMap((one) => one.passes.flat()).length;
    figures.push(
      `${HISTORIES} histories in ${originals} ${format.name.toLowerCase()}: ${wrong.length} summaries are wrong`,
    );
  }
  return `${figures.join(". ")}. Seed ${SEED}`;
});
