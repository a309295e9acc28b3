// portal-questions: what do I take, what am I allergic to, is it getting better, and what did the doctor write?

import { utf8 } from "../../sdk/javascript/src/index.js";
import { scaled } from "../../sdk/javascript/test/tier.js";
import { newUser, store, userOf } from "./people.js";
import { charts } from "./questions/charts.js";
import { expected, fhirNames } from "./questions/expected.js";
import { PAGES, RAW, unfoldAll } from "./questions/pages.js";
import { check } from "./stage.js";

const CHARTS = 20;
const PHONE = { viewport: { width: 390, height: 800 } };

const normal = (text) => text.toLowerCase().replace(/\s+/g, " ").trim();
const shows = (text, fact) => fact.every((choices) => choices.some((it) => normal(text).includes(normal(it))));

/** The name and the dose in each row of a section. */
const medicationRows = (page, heading) =>
  page
    .locator("section", { hasText: heading })
    .locator("li")
    .evaluateAll((all) =>
      all.map((it) => [
        it.querySelector("strong").textContent,
        Array.from(it.querySelectorAll(".dose"), (dose) => dose.textContent).join(" "),
      ]),
    );

/** Each starts on the page that one tap on Home opens, and yields `[kind, isRight, what]` for each answer. */
const QUESTIONS = {
  async *Medications(page, { medications, older, stopped }) {
    const rows = await medicationRows(page, "Current medications");
    const olderRows = await medicationRows(page, "Older prescriptions");
    for (const [names, ...dose] of older)
      yield ["older prescriptions", olderRows.some((it) => shows(it[0], [names]) && shows(it[1], dose)), [names, dose]];
    for (const [names, ...dose] of medications)
      yield [
        dose.length ? "medications with a dose" : "medications without one",
        rows.some((it) => shows(it[0], [names]) && shows(it[1], dose)),
        [names, dose],
      ];
    for (const name of stopped)
      yield ["stopped ones left out", ![...rows, ...olderRows].some((it) => shows(it[0], [[name]])), name];
  },
  async *Allergies(page, { allergies }) {
    const rows = await page.locator("main .entry").allInnerTexts();
    for (const fact of allergies)
      yield [
        fact.length > 1 ? "allergies with a reaction" : "allergies without one",
        rows.some((it) => shows(it, fact)),
        fact,
      ];
  },
  async *Results(page, { test }) {
    if (!test) return;
    const names = await page.locator(".result-name > strong").allTextContents();
    const row = page.locator(".result").nth(names.findIndex((it) => test.names.map(normal).includes(normal(it))));
    await row.locator("summary").click();
    await row.locator("table").waitFor();
    const value = Number.parseFloat(await row.locator("summary .reading strong").first().innerText());
    const exact = Number.parseFloat(await row.locator("table .reading strong").first().innerText());
    // The row may round a calculated value to one decimal or four digits. The table has it as it was sent.
    const isRounded = Math.abs(value - test.value) <= (test.value >= 10 ? 0.0501 : 5.01e-4 * test.value);
    const [line] = await row.locator(".graph polyline").evaluateAll((all) => all.map((it) => it.points.length));
    yield [
      "latest values with a graph",
      isRounded && Math.abs(exact - test.value) <= 1e-9 * test.value && line === test.points,
      { ...test, shown: [value, exact, line] },
    ];
    if (test.flag)
      yield ["flags", (await row.locator("summary .tag").allInnerTexts()).map(normal).includes(test.flag), test];
  },
  async *"Visit notes"(page, { note }) {
    const text = normal(await page.locator("main").innerText());
    const lacking = note?.filter((it) => !text.includes(normal(it)));
    if (lacking) yield ["last notes", !lacking.length, lacking.slice(0, 8)];
  },
};

async function rawTexts(patient, source, record) {
  const [names, found] = [fhirNames(source), []];
  for (const address of ["#/", "#/records", `#/record/${record.id}`, ...PAGES.map((it) => `#/health${it}`)]) {
    await (await patient.go(address)).page.evaluate(unfoldAll);
    const text = await patient.page.locator("main").innerText();
    if (text.includes("could not be loaded")) found.push(text);
    found.push(...(text.match(RAW) ?? []), ...text.match(/\w+/g).filter((it) => names.has(it)));
  }
  return [...new Set(found)];
}

await check(async (stage) => {
  const [all, doctor, right] = [charts(), await userOf(stage, "doctor-a"), {}];
  if (all.length !== CHARTS) throw new Error(`the test data has ${all.length} of ${CHARTS} charts`);
  // Even the smallest sample has a chart from each of the four sources.
  const interval = Math.floor(CHARTS / scaled(CHARTS, 5));
  const sample = all.filter((_, at) => (at + 1) % interval === 0);
  for (const [at, { name, text }] of sample.entries()) {
    const record = await store(doctor, await newUser(stage, `patient-${at}`), utf8(text), { title: "Hospital chart" });
    const [patient, answers] = [await stage.visitor(`patient-${at}`, PHONE), expected(JSON.parse(text))];
    for (const [topic, ask] of Object.entries(QUESTIONS)) {
      await patient.go("#/");
      await patient.click(topic);
      for await (const [kind, isRight, what] of ask(patient.page, answers)) {
        if (isRight) right[kind] = (right[kind] ?? 0) + 1;
        else stage.wrong.push(`${name}, ${kind}: ${JSON.stringify(what).slice(0, 200)}`);
      }
    }
    const raw = await rawTexts(patient, text, record);
    if (raw.length) stage.wrong.push(`${name} shows ${raw.join(", ").slice(0, 200)}`);
    await patient.page.context().close();
  }
  const counts = Object.entries(right)
    .sort()
    .map(([kind, count]) => `${count} ${kind}`);
  return `${sample.length} charts, ${stage.wrong.length} wrong. Right: ${counts.join(", ")}`;
});
