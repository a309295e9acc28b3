// Three claims: one goes to the deductible, one is denied, and one is paid. Then instalments, an appeal and an invoice.

import assert from "node:assert/strict";
import { atPlan, readPlans } from "../../../sdk/javascript/src/claims/index.js";
import { randomId } from "../../../sdk/javascript/src/index.js";
import { newUser } from "../people.js";
import { fund, seesRow, upload } from "./cast.js";

const [VISIT, SURGERY] = ["185349003", "232717009"];
const USERS = [
  ["patient", "patient"],
  ["doctor", "practitioner"],
  ["clerk", "insurer", "Insurer"],
];
const now = () => Math.floor(Date.now() / 1000);

export async function claims(stage) {
  const cast = { stage, sdk: {} };
  await stage.net.run("circle", "create", "HospitalA");
  for (const [part, ...who] of USERS) cast.sdk[part] = await newUser(stage, `billing-${part}`, ...who);
  await fund(stage, cast.sdk.clerk, 1_000_000);
  await fund(stage, cast.sdk.patient, 10_000);
  for (const [part] of USERS) cast[part] = await stage.visitor(`billing-${part}`);
  await owes(cast.patient, [], false);
  await cast.patient.submit(
    "Connect your insurer",
    { search: "billing-clerk", who: { label: "billing-clerk (Insurer)" } },
    "Give access",
  );
  await cast.patient.sees("does not handle your hospital's bills yet");
  cast.paper = await enrol(cast, "100");
  await cast.patient.click("Give access");
  await cast.patient.sees("Your insurer now has access.");
  cast.statements = await decide(cast);
  for (const step of [settle, statements, instalments, appeal, invoice]) await step(cast);
}

async function enrol({ stage, sdk, doctor, clerk }, deductible) {
  await clerk.go("#/plans");
  await clerk.submit("New plan", { deductible, code: stage.secret(SURGERY), allowed: "5000" }, "Create plan");
  const plan = await clerk.submit("Enrol a patient", { id: sdk.patient.id }, "Enrol", "saved");
  await clerk.shot("plans");
  await doctor.go(`#/billing/${sdk.patient.id}`);
  await doctor.page.getByText("Import a plan file").click();
  await doctor.fill({ plan });
  await doctor.click("Import");
  return readPlans(`${plan.buffer}`)[0];
}

async function decide(cast) {
  const { doctor, clerk } = cast;
  const claim = async (fields, verb, status) => {
    await doctor.fill(fields);
    await doctor.click("Submit claim");
    await doctor.sees("Claim submitted.");
    await clerk.go("#/");
    await clerk.page.locator("tr", { hasText: "In review" }).getByRole("link").click();
    await clerk.click(verb);
    await clerk.sees(status);
    return clerk.saved("Download statement");
  };
  const deductible = await claim({ code: VISIT, charge: "60" }, "Approve", "Applied to deductible");
  const denied = await claim({ code: SURGERY, charge: "900" }, "Confirm denial", "Denied");
  await enrol(cast, "40");
  await doctor.unfold("Request prior authorisation");
  await doctor.page.locator("details [name=code]").fill(SURGERY);
  const request = await doctor.saved("Create request");
  await clerk.go("#/plans");
  await clerk.submit("Review a prior authorisation request", { request }, "Open request");
  await clerk.click("Authorise for 90 days");
  const paid = await claim({ code: SURGERY, charge: "4040", request }, "Approve", "Payment pending");
  await clerk.shot("claim");
  return { deductible, denied, paid };
}

async function settle({ sdk, patient, doctor, clerk }) {
  await clerk.go("#/");
  await clerk.sees("The patient has not confirmed the visit.");
  await clerk.click("Release hold");
  await clerk.shot("claims");
  await clerk.click("Release hold");
  await clerk.click("Release hold");
  await clerk.click("Pay and close");
  await clerk.sees(/Claims closed: 3\. Amount transferred: 3,200\.00/);
  await doctor.go("#/money");
  await doctor.sees(/3,200\.00\sCARE/);
  await doctor.go(`#/billing/${sdk.patient.id}`);
  await owes(patient, [], true);
  for (const amount of ["60.00", "900.00", "4,040.00"]) await seesRow(patient, "Processed", amount, "Not known");
  for (const visitor of [patient, doctor, clerk]) await visitor.misses(/Paid/);
  await patient.shot("bills-unknown");
}

async function statements({ stage, patient, doctor, statements: files }) {
  const add = (visitor, statement) => visitor.submit("Add a statement", { statement }, "Add statement");
  await add(patient, upload(`${files.paid.buffer}`.replaceAll("84000", "94000")));
  await patient.sees("does not match a current decision");
  await owes(patient, [], true);
  for (const file of Object.values(files)) await add(patient, file);
  await seesRow(patient, "Applied to deductible", new RegExp(`60.00.CARE.*${VISIT}.0.00.CARE60.00`));
  await seesRow(patient, "Denied", "No prior authorisation", /0\.00.CARE0\.00.CARE900\.00.CARE written off/);
  await seesRow(patient, "Paid by insurer", /4,040\.00.*3,200\.00.CARE840\.00/);
  await owes(patient, ["900.00"], false);
  await patient.page.locator("tr", { hasText: "Applied to deductible" }).getByRole("button").click();
  await patient.sees("You noted a payment of");
  await owes(await stage.visitor("billing-patient"), ["840.00"], false);
  await add(doctor, files.denied);
  await seesRow(doctor, "Denied", "900.00");
  await doctor.shot("billing");
}

/** The share of a claim counts once, also when it moves into a payment plan. */
async function instalments({ sdk, paper, patient, statements }) {
  const { outcome } = JSON.parse(statements.paid.buffer);
  const terms = {
    currency: "CARE",
    principal: 84_000,
    fee: 600,
    lateFee: 100,
    graceDays: 5,
    intervalDays: 30,
    count: 3,
  };
  const plan = {
    ...terms,
    id: randomId(),
    patient: sdk.patient.id,
    claims: [JSON.parse(outcome).claim],
    firstDue: now() + 86_400,
  };
  await atPlan(sdk.clerk, paper).contracts.claims.createPlan(
    plan,
    privately(paper, { outcomes: JSON.stringify([outcome]) }),
  );
  await owes(patient, ["840.00"], false);
  await atPlan(sdk.patient, paper).contracts.claims.acceptPlan(plan.id);
  await owes(patient, ["846.00"], false);
  await seesRow(patient, "282.00", "Not due yet");
  await patient.shot("bills");
}

async function appeal({ sdk, paper, patient, statements }) {
  const { claim } = JSON.parse(JSON.parse(statements.denied.buffer).outcome);
  await atPlan(sdk.patient, paper).contracts.claims.appeal(
    { claim, grounds: randomId().repeat(2) },
    privately(paper, {}),
  );
  await owes(patient, ["846.00"], true);
  await seesRow(patient, "Under appeal", "Not known");
  await patient.misses("Denied");
}

async function invoice({ sdk, patient }) {
  const terms = { currency: "CARE", depositPayer: "1800", depositPayee: "0", mode: "uni", rate: "60" };
  const { id } = await sdk.patient.contracts.channels.open({ ...terms, payee: sdk.doctor.id, expires: now() + 86_400 });
  const hash = randomId().repeat(2);
  await sdk.doctor.contracts.channels.invoice(id, { hash, meterSeconds: 600, extras: "0", total: "600" });
  await owes(patient, ["852.00"], true);
  await patient.sees("Visit invoices");
  await sdk.patient.contracts.channels.payInvoice(id, hash);
  await owes(patient, ["846.00"], true);
  await patient.unfold("Who viewed your bills");
  await patient.sees(/billing-clerk (opened|viewed)/);
  await patient.click("Remove access");
  await patient.sees("No insurer can see your bills.");
  await patient.go("#/money");
  await patient.sees(/94\.00\sCARE/);
  await patient.shot("money");
}

const privately = ({ plan }, transient) => ({ transient, endorsers: [plan.insurer, ...plan.network] });

/** Checks the total on the Bills page. */
async function owes(patient, amounts, isIncomplete) {
  await patient.go("#/insurance");
  const none = isIncomplete ? "Not known yet" : "Nothing to pay";
  assert.equal(
    await patient.page.locator(".figure").textContent(),
    amounts.map((it) => `${it}\u00a0CARE`).join(" + ") || none,
  );
  assert.equal(await patient.page.getByText("are not included").count(), Number(isIncomplete));
}
