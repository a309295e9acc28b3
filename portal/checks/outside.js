// portal-outside: every page of every chart that others wrote, narrow and wide. CHARTS limits their number.

import { readdirSync, readFileSync } from "node:fs";
import { utf8 } from "../../sdk/javascript/src/index.js";
import { DATA } from "../../sdk/javascript/test/data.js";
import { scaled } from "../../sdk/javascript/test/tier.js";
import { graphEnds, ownText, rowHeads, tablesIn } from "./outside/page.js";
import { lettersIn, namedCodes, newestValues } from "./outside/source.js";
import { newUser, share, store, userOf } from "./people.js";
import { fhirNames } from "./questions/expected.js";
import { PAGES, RAW, unfoldAll } from "./questions/pages.js";
import { check } from "./stage.js";

const FOLDERS = ["outside-charts", "converted-charts", "converted-charts-2"];
const SIZES = [
  { width: 1440, height: 900 },
  { width: 390, height: 844 },
];
const REPEATED_LABEL = /(?<=^|[(:,] ?)(\p{L}[\p{L} ]{2,40}): \1(?=:|$)/gimu;
const CODE = /\b(?:code|SNOMED CT|LOINC|RxNorm|CVX) (\w[\w.-]*\w)/g;
/** A bare code, a SNOMED CT hierarchy, a dose in two wordings, or a bracket with the label of a field. */
const FOR_SOFTWARE = /^code \S*\d|\((finding|disorder|qualifier value)\)|\(recorded as |\((text|type|period|route): /;
const INTERNAL = /\w+MSP\b|\(ref\. \w+\)|could not be loaded|Something went wrong/gi;

/** Evenly spread over the data sets. */
function chosenCharts() {
  const all = FOLDERS.flatMap((folder) =>
    readdirSync(`${DATA}/${folder}`)
      .filter((it) => it.endsWith(".json"))
      .map((it) => `${folder}/${it}`),
  );
  const count = Math.min(all.length, Number(process.env.CHARTS) || scaled(all.length, 6));
  return Array.from({ length: count }, (_, at) => all[Math.floor((at * all.length) / count)]);
}

async function wrongTexts(page, { names, codes }) {
  const [whole, own] = [await page.locator("main").innerText(), await page.evaluate(ownText)];
  return [
    ...(whole.match(RAW) ?? []),
    ...(whole.match(INTERNAL) ?? []),
    ...(await page.evaluate(rowHeads)).filter((head) => FOR_SOFTWARE.test(head)),
    ...(own.match(/\w+/g) ?? []).filter((it) => names.has(it)),
    ...(own.match(REPEATED_LABEL) ?? []),
    ...Array.from(own.matchAll(CODE)).flatMap(([text, code]) => (codes.has(code) ? text : [])),
  ].map((it) => `shows "${it}"`);
}

async function wrongGraphs(page, { source }, counts) {
  const ends = await page.evaluate(graphEnds);
  counts.graphs += ends.length;
  // A label has six significant digits.
  const isSame = (a, b) => Object.is(a, b) || Math.abs(a - b) <= 1e-5 * Math.abs(b);
  const isRight = ({ name, isAtEnd, values }) =>
    isAtEnd && values.some((it) => newestValues(source, name).some((newest) => isSame(it, newest)));
  return ends.filter((it) => !isRight(it)).map((it) => `the graph of ${it.name} ends at ${it.values}`);
}

async function wrongTables(page, { tables }, counts) {
  const shown = await page.evaluate(tablesIn);
  counts.tables += tables.length;
  const isSame = (cell, given) =>
    cell.isInPlace && cell.spans === given.spans && (cell.text ?? given.text) === given.text;
  const fits = (table, given) =>
    table.length === given.length &&
    table.every(
      (row, at) => row.length === given[at].length && row.every((cell, place) => isSame(cell, given[at][place])),
    );
  return tables
    .filter((given) => !shown.some((it) => fits(it, given)))
    .map((it) => `the table "${it[0].map((cell) => cell.text)}" has changed`);
}

/** The browser's own parser reads the source's tables, in an empty page. */
async function factsOf(file, blank) {
  const text = readFileSync(`${DATA}/${file}`, "utf8").replace(/^\ufeff/, "");
  const source = JSON.parse(text);
  const tables = await blank.evaluate(tablesIn, lettersIn(source));
  return { text, source, tables, names: fhirNames(text), codes: namedCodes(source) };
}

async function* wrongPages(visitor, addresses, facts, counts) {
  // Without input, the portal signs its user out after ten minutes.
  await visitor.page.keyboard.press("Shift");
  for (const address of addresses) {
    const { page } = await visitor.go(address);
    await page.evaluate(unfoldAll);
    await visitor.settled();
    const found = [...(await wrongTexts(page, facts)), ...(await wrongGraphs(page, facts, counts))];
    for (const size of SIZES) {
      await page.setViewportSize(size);
      if (await page.evaluate(() => document.documentElement.scrollWidth > innerWidth))
        found.push(`is wider than ${size.width}`);
    }
    if (address.startsWith("#/record/")) found.push(...(await wrongTables(page, facts, counts)));
    counts.pages++;
    yield* found;
  }
}

await check(async (stage) => {
  const [files, counts] = [chosenCharts(), { pages: 0, graphs: 0, tables: 0 }];
  const [author, reader] = [await userOf(stage, "doctor-a"), await userOf(stage, "doctor-b")];
  const [doctor, blank] = [await stage.visitor("doctor-b"), await stage.browser.newPage()];
  for (const [at, file] of files.entries()) {
    const [facts, owner] = [await factsOf(file, blank), await newUser(stage, `patient-${at}`)];
    await share(owner, reader);
    const record = await store(author, owner, utf8(facts.text), { title: "Hospital chart" });
    const patient = await stage.visitor(`patient-${at}`);
    const own = ["#/", "#/visits", "#/records", `#/record/${record.id}`, ...PAGES.map((it) => `#/health${it}`)];
    for (const [visitor, addresses] of [
      [patient, own],
      [doctor, [`#/patient/${owner.id}`]],
    ])
      for await (const it of wrongPages(visitor, addresses, facts, counts))
        stage.wrong.push(`${file}: ${it}`.slice(0, 200));
    await patient.page.context().close();
  }
  return `${files.length} charts, ${counts.pages} pages narrow and wide, ${counts.graphs} graphs, ${counts.tables} tables: ${new Set(stage.wrong).size} wrong`;
});
