// Makes the screenshots of docs/start/portal-tour.md: `scripts/javascript.sh check portal tour`, with CARECORD_BIN set.

import { fileURLToPath } from "node:url";
import { check } from "./stage.js";
import { numberOf, signUp } from "./stories/patient.js";

const IMAGES = fileURLToPath(new URL("../../docs/images", import.meta.url));
const WIDTH = 1000;
const MARGIN = 12;
const [PATIENT, BLOOD, LETTER] = ["Demo Patient", "Blood count", "Counselling letter"];
const RESULT = {
  resourceType: "Observation",
  status: "final",
  code: { text: "Haemoglobin" },
  effectiveDateTime: "2026-11-30",
  valueQuantity: { value: 11.2, unit: "g/dL" },
  referenceRange: [{ low: { value: 12, unit: "g/dL" }, high: { value: 15.5, unit: "g/dL" } }],
};

/** @typedef {Parameters<Parameters<typeof check>[0]>[0]} Stage */
/** @typedef {Awaited<ReturnType<Stage["visitor"]>>} Visitor */

/**
 * Saves the page from its top to the end of one element.
 * @param {Visitor} visitor
 * @param {string} name
 * @param {string} [last] selects that element; by default, the page's last content
 */
async function picture({ page }, name, last = "main > :last-child") {
  await page.setViewportSize({ width: WIDTH, height: 800 });
  await page.mouse.move(0, 0);
  const bottom = await page.$eval(last, (element) => element.getBoundingClientRect().bottom + scrollY);
  const clip = { x: 0, y: 0, width: WIDTH, height: Math.ceil(bottom) + MARGIN };
  await page.screenshot({ path: `${IMAGES}/portal-${name}.png`, fullPage: true, clip });
}

/**
 * A patient signs up, and her hospital files two records.
 * @param {Stage} stage
 * @returns {Promise<Visitor>}
 */
async function newPatient(stage) {
  const patient = await stage.visitor();
  await picture(patient, "welcome");
  await patient.click("Sign up");
  await signUp(patient, "+44 7700 900100", { name: PATIENT });
  const id = await numberOf(patient);
  for (const [title, kind, content] of [
    [LETTER, "letter", "A confidential letter."],
    [BLOOD, "result", JSON.stringify(RESULT)],
  ]) {
    const file = stage.net.file(kind, content);
    await stage.net.run("record", "add", file, "--title", title, "--kind", kind, "--patient", id, "--as", "doctor-a");
  }
  return patient;
}

await check(async (stage) => {
  const patient = await newPatient(stage);
  await patient.click("Records");
  await patient.click(LETTER);
  await patient.click("Hide it");
  await patient.click("Records");
  await patient.click(BLOOD);
  await patient.sees("11.2 g/dL");
  await picture(patient, "record");

  await patient.click("Sharing");
  await patient.fill({ search: "doctor-b", who: { label: "doctor-b (HospitalB)" }, days: { label: "A month" } });
  await patient.click("Let them read");
  await patient.sees("doctor-b may read until");
  await picture(patient, "sharing");

  const doctor = await stage.visitor("doctor-b");
  await doctor.click(PATIENT);
  await doctor.misses(LETTER);
  await picture(doctor, "clinician");
  await doctor.click(BLOOD);
  await doctor.sees("11.2 g/dL");
  const opened = new URL(doctor.page.url()).hash;

  await patient.click("End it");
  await doctor.go(opened);
  await doctor.sees("You may not open this record.");
  await patient.click("Overview");
  await patient.sees(`doctor-b tried to open a record: ${BLOOD}`);
  await picture(patient, "overview", "main section");

  const operator = await stage.visitor("Admin@HospitalA");
  await operator.sees("all nodes are healthy");
  await picture(operator, "operator");
  return `screenshots are in ${IMAGES}`;
});
