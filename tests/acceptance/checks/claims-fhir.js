// claims-fhir: claims go through every state. In each, the hospital and the member export them for fhir.resources.

import { execFileSync } from "node:child_process";
import { report, withOffice } from "./claims/support.js";

const JUDGE = `${import.meta.dirname}/../../compat/outside/read_claim_decisions.py`;
const STATES = ["submitted", "pended", "adjudicated", "denied", "appealed", "reopened", "voided", "closed"];
const EXPORTS = {
  ClaimResponse: "--format claim-response --plan plan --as doctor-a",
  ExplanationOfBenefit: "--format explanation-of-benefit --as member",
};
const [CLERK, MEMBER] = ["--plan plan --as insurer-clerk", "--patient member --plan plan"];
const [wrong, exported, seen] = [[], [], new Set()];

/** @typedef {import("./claims/support.js").Office} Office */

/** @param {Office} office @param {string} id @param {string} state @param {number} [benefit] In dollars, once decided. */
async function inspect(office, id, state, benefit) {
  const { explanation } = await office.run(`claim show ${id} ${CLERK}`);
  seen.add(explanation.entry.state);
  if (explanation.entry.state !== state) wrong.push(`a claim is ${explanation.entry.state}, not ${state}`);
  for (const [type, options] of Object.entries(EXPORTS)) {
    // Once the record is erased, only the plan file has the member's key.
    const key = state === "closed" && !options.includes("--plan") ? "--plan plan" : "";
    const text = await office.text(`claim export ${id} ${options} ${key}`);
    const { resourceType, total } = JSON.parse(text);
    const found = total?.find((it) => it.category.coding.some(({ code }) => code === "benefit"))?.amount.value;
    if (resourceType !== type || found !== benefit)
      wrong.push(`${state} ${resourceType}: the benefit is ${found}, not ${benefit}`);
    exported.push({ name: `${state} ${type}`, text });
  }
}

/** @param {Office} office */
async function lifeCycle(office) {
  const items = [
    { code: "73560", from: "2020-03-01", charge: 30055, modifier: "LT", diagnosis: "M25.562" },
    { code: "99223", from: "2020-03-01", until: "2020-03-04", units: 3, charge: 90000 },
    { code: "99213", from: "2020-07-01", charge: 5000 },
  ];
  const { id } = await office.submit({ number: "first", items }, MEMBER);
  await inspect(office, id, "submitted");
  await office.text(`claim clear ${id} --as insurer-clerk`);
  for (const [command, state, benefit] of [
    [`pend ${id} --reason documents ${CLERK}`, "pended"],
    [`reopen ${id} ${CLERK}`, "reopened"],
    [`deny ${id} --reason <unnecessary>&"late" ${CLERK}`, "denied", 0],
    [`appeal ${id} --because plan --as member`, "appealed"],
    [`adjudicate ${CLERK}`, "adjudicated", 880.44],
    [`remit ${CLERK}`, "adjudicated", 880.44],
    [`void ${id} ${CLERK}`, "voided", 0],
    [`remit ${CLERK}`, "voided", 0],
  ]) {
    await office.text(`claim ${command}`);
    await inspect(office, id, state, benefit);
  }
  const second = await office.submit({ number: "second", items: [items[1]], otherPayer: 80000 }, MEMBER);
  const erased = await office.submit({ number: "erased", items: [items[0]] }, MEMBER);
  await office.text(`record erase ${erased.record} --as member`);
  await office.text(`claim adjudicate ${CLERK}`);
  await inspect(office, second.id, "adjudicated", 100);
  await inspect(office, erased.id, "closed", 0);
}

/** @param {Office} office @param {string[]} texts @returns {(string | null)[]} The error of each resource. */
const validate = (office, texts) =>
  JSON.parse(execFileSync(process.env.PYTHON, [JUDGE, ...texts.map((it) => office.file(it))]));

const figure = await withOffice(async (office) => {
  await office.up();
  await office.text(
    "claim plan --hospital HospitalA --deductible 10000 --share 20 --filing-days 36600 --out plan --as insurer-clerk",
  );
  await office.insure("member", "--plan plan --from 2020-01-01 --until 2020-06-30");
  await lifeCycle(office).catch((error) => wrong.push(error.message));
  const texts = exported.map((it) => it.text);
  const errors = validate(office, texts).flatMap((error, at) => (error ? [`${exported[at].name}: ${error}`] : []));
  const damaged = texts.map((it) => JSON.stringify({ ...JSON.parse(it), insurer: undefined }));
  const refused = validate(office, damaged).filter(Boolean).length;
  if (refused < texts.length) wrong.push("fhir.resources accepts a resource without its insurer");
  wrong.push(...errors, ...STATES.filter((it) => !seen.has(it)).map((it) => `no claim was ${it}`));
  return `${texts.length - errors.length} of ${texts.length} resources in ${seen.size} states are valid; ${refused} damaged copies are refused`;
});
report(figure, wrong);
