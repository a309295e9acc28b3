// Claims from consent to payment, and what follows: correction, void, hold, denial, appeal and the end of cover.

import assert from "node:assert/strict";
import { appendFileSync, readFileSync } from "node:fs";
import { atPlan, explanation, listClaims, readPlans } from "../../../sdk/javascript/src/claims/index.js";
import { randomId } from "../../../sdk/javascript/src/index.js";
import { amountsOn } from "../claims-clerk.js";
import { newUser } from "../people.js";
import { scan } from "../scan.js";
import { fund, seesRow } from "./cast.js";

const [VISIT, TEST, SURGERY] = ["185349003", "43396009", "232717009"];
const USERS = [
  ["patient", "patient"],
  ["doctor", "practitioner"],
  ["clerk", "insurer", "Insurer"],
];
const now = () => Math.floor(Date.now() / 1000);
const inDays = (days) => new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10);

export async function claims(stage) {
  const cast = { stage, sdk: {} };
  await stage.net.run("circle", "create", "HospitalA");
  for (const [part, ...who] of USERS) cast.sdk[part] = await newUser(stage, `billing-${part}`, ...who);
  await fund(stage, cast.sdk.clerk, 1_000_000);
  await fund(stage, cast.sdk.patient, 10_000);
  for (const [part] of USERS) cast[part] = await stage.visitor(`billing-${part}`);
  await owes(cast.patient, [], false);
  await cast.patient.submit("Connect your insurer", { who: { label: "Insurer" } }, "Give access");
  await cast.patient.sees("Your insurer now has access.", "No insurance cover is recorded");
  cast.paper = await enrol(cast);
  for (const step of [
    decide,
    settle,
    bills,
    correct,
    holdAndDeny,
    instalments,
    appeal,
    invoice,
    byBank,
    endCover,
    paying,
  ])
    await step(cast);
}

async function newPlan({ sdk, doctor, clerk }, fields) {
  await clerk.go("#/plans");
  const plan = await clerk.submit("New plan", fields, "Create plan", "saved");
  await doctor.go(`#/billing/${sdk.patient.id}`);
  await doctor.page.getByText("Import a plan file").click();
  await doctor.fill({ plan });
  await doctor.click("Import");
  return readPlans(`${plan.buffer}`)[0];
}

/** The hospital gets the plan file before the patient joins. */
async function enrol(cast) {
  const { stage, sdk, patient, clerk } = cast;
  const paper = await newPlan(cast, { deductible: "100", code: stage.secret(SURGERY), allowed: "5000" });
  await clerk.shot("plans");
  await clerk.go("#/members");
  await clerk.submit("Enrol a patient", { id: sdk.patient.id, from: inDays(-30), number: "M-1" }, "Enrol");
  await clerk.sees("The patient is enrolled.", "M-1");
  await clerk.submit("Enrol a patient", { id: sdk.patient.id, until: inDays(500) }, "Enrol");
  await clerk.sees("already has cover on some of these days");
  await clerk.shot("members");
  // From here on the clerk works in a browser that has never seen the plan file.
  await clerk.page.context().close();
  cast.clerk = await stage.visitor("billing-clerk");
  await (await cast.clerk.go("#/members")).sees("Member M-1");
  await patient.go("#/insurance");
  await patient.sees(/100\.00.USD of 100\.00.USD remaining/);
  return paper;
}

async function file({ sdk, doctor }, number, ...services) {
  await doctor.go(`#/billing/${sdk.patient.id}`);
  for (const [at, [code, charge, day = inDays(0)]] of services.entries()) {
    if (at) await doctor.click("Add a service");
    await doctor.fill({ number, [`code-${at + 1}`]: code, [`charge-${at + 1}`]: charge, [`day-${at + 1}`]: day });
  }
  await doctor.click("Submit claim");
  await doctor.sees("Claim submitted.");
}

const atInsurer = async ({ clerk }, number) => (await clerk.go("#/")).click(`Claim ${number}`);
const atHospital = async ({ sdk, doctor }, number) =>
  (await doctor.go(`#/billing/${sdk.patient.id}`)).click(`Claim ${number}`);

/** The decision must equal its preview. */
async function confirm(cast, number, verb, status) {
  const preview = await amountsOn(await atInsurer(cast, number));
  await cast.clerk.click(verb);
  await cast.clerk.sees("Your decision was recorded.", status);
  assert.deepEqual(await amountsOn(cast.clerk), preview);
}

async function releaseAll(clerk) {
  await clerk.go("#/");
  while (await clerk.page.getByRole("button", { name: "Release hold" }).count()) await clerk.click("Release hold");
  return clerk;
}

async function decide(cast) {
  const { patient, doctor, clerk } = cast;
  await file(cast, "A", [VISIT, "60"]);
  await owes(patient, [], true);
  await seesRow(patient, "In review", "60.00", "Not decided yet");
  await confirm(cast, "A", "Approve", "Applied to deductible");
  await owes(patient, ["60.00 USD"], false);
  await patient.sees(/40\.00.USD of 100\.00.USD remaining/);
  await file(cast, "B", [SURGERY, "900", inDays(-3)]);
  await confirm(cast, "B", "Confirm denial", "Denied");
  const request = await doctor.submit(
    "Request prior authorisation",
    { code: SURGERY, from: inDays(0) },
    "Create request",
    "saved",
  );
  await file(cast, "C", [SURGERY, "4040"], [TEST, "50"]);
  await (await atInsurer(cast, "C")).sees("request for this claim is unanswered");
  await clerk.go("#/plans");
  await clerk.submit("Review a prior authorisation request", { request }, "Open request");
  await clerk.click("Authorise service");
  await (await atInsurer(cast, "C")).shot("claim");
  await confirm(cast, "C", "Approve", "Payment pending");
}

async function settle({ sdk, patient, doctor, clerk }) {
  await owes(patient, ["910.00 USD"], false);
  await seesRow(patient, "Payment pending", /Nothing so far3,240\.00.USD approved/);
  await doctor.go(`#/billing/${sdk.patient.id}`);
  await clerk.go("#/");
  for (const visitor of [patient, doctor, clerk]) await visitor.misses(/Paid/);
  await clerk.sees("The patient has not confirmed the visit.");
  await clerk.click("Release hold");
  await clerk.shot("claims");
  await (await releaseAll(clerk)).click("Pay and close");
  await clerk.sees(/Claims closed: 3\. Amount transferred: 3,240\.00/);
  await doctor.go("#/money");
  await doctor.sees(/3,240\.00\sCARE/);
}

async function bills(cast) {
  const { stage, sdk, patient, doctor } = cast;
  await owes(patient, ["910.00 USD"], false);
  await seesRow(patient, "Applied to deductible", "Check-up", /60\.00.USD0\.00.USD60\.00/);
  await seesRow(patient, "Denied", "No prior authorisation", /USD0\.00.USD0\.00.USD900\.00.USD written off/);
  await seesRow(patient, "Paid by insurer", /4,090\.00.USD3,240\.00.USD850\.00/);
  assert.equal(await patient.page.getByText(/Paid/).count(), 1);
  await patient.click("I have paid this", "Applied to deductible");
  await patient.sees("You noted a payment of");
  await (await stage.visitor("billing-patient")).sees(/You owe 850\.00.USD/);
  await patient.page.locator("tr", { hasText: "Paid by insurer" }).getByRole("link").first().click();
  const shown = await amountsOn(await patient.settled());
  assert.deepEqual(
    shown.lines.map((it) => [it.submitted, it.insurer, it.patient, `${it.reasons}`]),
    [
      [404_000, 320_000, 84_000, "covered,deductible,coinsurance"],
      [5000, 4000, 1000, "covered,coinsurance"],
    ],
  );
  await patient.shot("bill");
  assert.deepEqual(await amountsOn(await atHospital(cast, "C")), shown);
  await doctor.go(`#/billing/${sdk.patient.id}`);
  await seesRow(doctor, "Denied", "900.00");
  await doctor.shot("billing");
}

/** The paid claim loses a line, so the hospital is overpaid. */
async function correct(cast) {
  const { patient, doctor, clerk } = cast;
  await (await atHospital(cast, "C")).unfold("Correct this claim");
  await doctor.shot("correction");
  await doctor.click("Remove service 2");
  await doctor.click("Submit correction");
  await doctor.sees("Corrected claim submitted.");
  await owes(patient, [], true);
  await confirm(cast, "C", "Approve", /overpaid 40\.00/);
  await owes(patient, ["840.00 USD"], false);
  await (await releaseAll(clerk)).click("Pay and close");
  await clerk.go("#/payments");
  await seesRow(clerk, "billing-doctor", /coinsurance.*40\.00.CARE/);
  await clerk.unfold("Show claims");
  await clerk.sees(/-40\.00.USD/);
  await clerk.shot("payments");
}

async function holdAndDeny(cast) {
  const { patient, doctor, clerk } = cast;
  await file(cast, "D", [TEST, "200"]);
  await (await atInsurer(cast, "D")).submit(
    "Put this claim on hold",
    { reason: "Send the <b>report</b>" },
    "Put on hold",
  );
  await owes(patient, ["840.00 USD"], true);
  await seesRow(patient, "On hold", "Send the <b>report</b>");
  await clerk.submit("Deny this claim", { reason: "No report came", member: true }, "Deny");
  await owes(patient, ["1,040.00 USD"], false);
  await seesRow(patient, "Denied", "No report came");
  await clerk.submit("Reopen this claim", {}, "Reopen");
  await confirm(cast, "D", "Approve", "Payment pending");
  await (await releaseAll(clerk)).click("Pay and close");
  await clerk.sees(/Amount transferred: 120\.00/, /overpayments of 40\.00/);
  await (await atHospital(cast, "D")).submit("Void this claim", {}, "Void claim");
  await doctor.sees(/overpaid 160\.00/);
  await owes(patient, ["840.00 USD"], false);
  await seesRow(patient, "Voided", /160\.00.USD to be returned/);
}

/** The share of a claim counts once, also when it moves into a payment plan. */
async function instalments({ sdk, paper, patient }) {
  const [, , { claim }] = await listClaims(atPlan(sdk.patient, paper));
  const outcome = JSON.stringify((await explanation(sdk.clerk, paper, claim)).outcome);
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
    claims: [claim.id],
    firstDue: now() + 86_400,
  };
  await atPlan(sdk.clerk, paper).contracts.claims.createPlan(
    plan,
    privately(paper, { outcomes: JSON.stringify([outcome]) }),
  );
  await owes(patient, ["840.00 USD"], false);
  await atPlan(sdk.patient, paper).contracts.claims.acceptPlan(plan.id);
  await owes(patient, ["846.00 CARE"], false);
  await seesRow(patient, "282.00", "Not due yet");
  await patient.sees(/840\.00.CARE plus a fee of 6\.00.CARE/);
  await patient.shot("bills");
}

async function appeal(cast) {
  const { patient } = cast;
  const letter = await (await atHospital(cast, "B")).submit(
    "Appeal the decision",
    { grounds: "It was an emergency" },
    "Submit appeal",
    "saved",
  );
  assert.match(`${letter.buffer}`, /It was an emergency/);
  await owes(patient, ["846.00 CARE"], true);
  await seesRow(patient, "Under appeal", "Not decided yet");
  await patient.misses("Denied");
}

async function invoice({ sdk, patient }) {
  const terms = { currency: "CARE", depositPayer: "1800", depositPayee: "0", mode: "uni", rate: "60" };
  const { id } = await sdk.patient.contracts.channels.open({ ...terms, payee: sdk.doctor.id, expires: now() + 86_400 });
  const hash = randomId().repeat(2);
  await sdk.doctor.contracts.channels.invoice(id, { hash, meterSeconds: 600, extras: "0", total: "600" });
  await owes(patient, ["852.00 CARE"], true);
  await patient.sees("Visit invoices", "Billed minutes: 10");
  await sdk.patient.contracts.channels.payInvoice(id, hash);
  await owes(patient, ["846.00 CARE"], true);
  await patient.unfold("Who viewed your bills");
  await patient.sees(/billing-clerk (opened|viewed)/);
  await patient.go("#/money");
  await patient.sees(/94\.00\sCARE/);
  await patient.shot("money");
}

const atMember = ({ sdk, paper, clerk }) => clerk.go(`#/member/${paper.plan.id}/${sdk.patient.id}`);

/** A plan that pays by bank starts tomorrow. Its claim is settled after the patient has withdrawn her consent. */
async function byBank(cast) {
  const { patient, doctor, clerk, sdk } = cast;
  const { plan } = await newPlan(cast, { method: { label: "Bank transfer" } });
  await (await atMember(cast)).submit("Change plan", { from: inDays(1) }, "Change plan");
  await doctor.go(`#/billing/${sdk.patient.id}/${plan.id}`);
  await doctor.fill({ number: "E", "code-1": VISIT, "charge-1": "100", "day-1": inDays(1) });
  await doctor.click("Submit claim");
  await (await patient.go("#/insurance")).click("Remove access");
  await patient.sees("No insurer can see your bills.");
  await confirm(cast, "E", "Approve", "Payment pending");
  await (await releaseAll(clerk)).sees(/Bank transfer of 80\.00.USD to HospitalA/);
  await clerk.fill({ reference: "ACH-77" });
  await clerk.shot("bank-transfer");
  await clerk.click("Record and close");
  await seesRow(await clerk.go("#/payments"), "ACH-77", "80.00");
}

const BILLING = `
[billing]
payee = "Klinikum Beispiel"
iban = "de89 3704 0044 0532 0130 00"
link = "https://pay.hospital.example/"
`;

const settingsOf = (stage) => `${stage.net.dir}/portals/HospitalA/portal.toml`;
const hasBilling = (stage) => readFileSync(settingsOf(stage), "utf8").includes(BILLING);

/** It restarts the portal, so a check that searches the portal's memory calls it before its stories. */
export async function configureBilling(stage) {
  appendFileSync(settingsOf(stage), BILLING);
  await stage.net.run("portal", "restart", "HospitalA");
}

/** A bill in euros, before and after the hospital has configured its bank details. */
async function paying(cast) {
  const { stage, clerk, doctor } = cast;
  const sdk = { patient: await newUser(stage, "billing-payer") };
  const { plan } = await newPlan({ ...cast, sdk }, { billed: { label: "EUR" }, method: { label: "Bank transfer" } });
  const patient = await (await stage.visitor("billing-payer")).go("#/insurance");
  await patient.submit("Connect your insurer", { who: { label: "Insurer" } }, "Give access");
  await (await clerk.go("#/members")).submit("Enrol a patient", { id: sdk.patient.id, from: inDays(-1) }, "Enrol");
  await doctor.go(`#/billing/${sdk.patient.id}/${plan.id}`);
  await doctor.fill({ number: "F", "code-1": VISIT, "charge-1": "260", "day-1": inDays(0) });
  await doctor.click("Submit claim");
  await (await atInsurer(cast, "F")).click("Approve");
  await (await patient.go("#/insurance")).click("How to pay");
  if (!hasBilling(stage)) {
    await patient.sees("Ask HospitalA for its bank details.");
    await configureBilling(stage);
  }
  await patient.page.goto("about:blank");
  await patient.page.goto((await stage.net.run("portal", "open", "--as", "billing-payer")).link);
  await patient.sees("You owe");
  await (await patient.go("#/insurance")).click("How to pay");
  await patient.sees("DE89 3704 0044 0532 0130 00", "Pay online at pay.hospital.example");
  assert.match(
    await scan(await patient.page.locator(".payment-code").screenshot()),
    /^BCD\n.*\nEUR52\.00\n\n\nClaim F$/s,
  );
  await patient.shot("how-to-pay");
}

async function endCover(cast) {
  const { patient, clerk } = cast;
  await (await atMember(cast)).submit("Renew cover", { until: inDays(900) }, "Renew cover");
  await clerk.sees("The cover was updated.", inDays(900).slice(0, 4));
  await clerk.shot("member");
  await clerk.submit("End cover", { until: inDays(0) }, "End cover");
  await confirm(cast, "E", "Confirm denial", /overpaid 80\.00/);
  await owes(patient, ["846.00 CARE", "100.00 USD"], true);
  await seesRow(patient, "Denied", "Not insured on this date");
}

const privately = ({ plan }, transient) => ({ transient, endorsers: [plan.insurer, ...plan.network] });

/** Checks the total on the Bills page. */
async function owes(patient, amounts, isIncomplete) {
  await patient.go("#/insurance");
  const none = isIncomplete ? "Not known" : "Nothing to pay";
  assert.equal(
    await patient.page.locator(".figure").textContent(),
    amounts.map((it) => it.replace(" ", "\u00a0")).join(" + ") || none,
  );
  assert.equal(await patient.page.getByText("are not included").count(), Number(isIncomplete));
}
