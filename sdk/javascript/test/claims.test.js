// Each side of a claim, from enrolment to the recovery of an overpayment.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";
import { after, before, test } from "node:test";
import {
  appealClaim,
  askAuthorisation,
  atPlan,
  authorisations,
  Desk,
  eligibility,
  enroll,
  fileClaim,
  handIn,
  makePlan,
  ownExplanation,
  readPlans,
  remittanceAdvice,
  voidClaim,
  withdrawAuthorisation,
} from "../src/claims/index.js";
import { all } from "../src/index.js";
import { fromFolder } from "../src/node/index.js";
import { connect } from "../src/node/insurer/index.js";
import { storedEarlier } from "./earlier-claims.js";
import { network } from "./network.js";

const DAY = new Date().toISOString().slice(0, 10);
const TERMS = {
  currency: "CARE",
  deductible: 1500,
  coinsuranceBps: 2500,
  outOfPocketMax: 4000,
  unscheduled: "charge",
  filingDays: 30,
};
const SERVICE = { allowed: 1001, copay: 300, deductible: false, authorisation: false, excluded: false };
const SERVICES = {
  "s|capped": SERVICE,
  "s|excluded": { ...SERVICE, excluded: true },
  "s|asked": { ...SERVICE, allowed: 9000, authorisation: true },
};
let net, alice, doctor, clerk, commands;

const byClerk = (...step) => net.run("claim", ...step, "--as", "insurer-clerk");
const bill = (paper, items, more) => handIn(doctor, paper, alice.id, { day: DAY, items, ...more });
const earned = async () => Number((await net.run("money", "balance", "--as", "doctor-a")).balance.amount);
const inDays = (days) => new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10);
const one = (code, charge, more) => [{ code: `s|${code}`, charge, ...more }];
const shares = ({ done }) => done.map((it) => it.totals.insurer);
const totals = ({ done }) => done.map((it) => it.remittance.total);
const newPlan = (terms) =>
  makePlan(atPlan(clerk, commands), { hospital: doctor.org, terms: { ...TERMS, ...terms }, services: SERVICES });

async function newPatient(name, organisation = "HospitalA") {
  await net.run("identity", "register", name, "--organisation", organisation, "--role", "patient");
  await net.run("circle", "enter", name, "--with", "Insurer");
  await net.run("consent", "grant", "--to", "insurer-clerk", "--purpose", "HPAYMT", "--as", name);
  return fromFolder(net.dir, name);
}

/** A new member of a new plan. */
async function insured(name, terms) {
  const [member, paper] = [await newPatient(name), await newPlan(terms)];
  const desk = new Desk(clerk, paper);
  await desk.members.enrol(member.id, inDays(-400), inDays(30));
  const file = (number, items, more) => fileClaim(doctor, paper, member.id, { number, day: DAY, items, ...more });
  return { member, paper, desk, file };
}

async function cleared(desk) {
  const claims = await desk.claims();
  for (const { id, flags } of claims) if (flags.length) await desk.contract.clearFlags(id);
  return claims;
}

before(async () => {
  net = await network("alice", "doctor-a", "insurer-clerk");
  for (const motion of [["begin"], ["issue", "1000000", "--to", "insurer-clerk"]]) {
    await net.run("money", ...motion, "--out", "motion", "--as", "registrar-a");
    await net.run("money", "agree", "motion", "--as", "registrar-b");
  }
  await byClerk("plan", "--hospital", "HospitalA", "--deductible", "500", "--out", "plan");
  await byClerk("enroll", "alice", "--plan", "plan", "--back", "1");
  await net.run("consent", "grant", "--to", "insurer-clerk", "--purpose", "HPAYMT", "--as", "alice");
  await net.run("circle", "enter", "doctor-a", "--with", "Insurer");
  [alice, doctor, clerk] = await Promise.all(
    ["alice", "doctor-a", "insurer-clerk"].map((it) => fromFolder(net.dir, it)),
  );
  [commands] = readPlans(readFileSync(`${net.root}/plan`, "utf8"));
});
after(() => net.down());

test("commands and JavaScript go on from each other's decisions, without books, and pay each once", async () => {
  await bill(commands, [{ code: "s|first", charge: 300 }]);
  await byClerk("adjudicate", "--plan", "plan", "--books", "first");
  const second = await bill(commands, [{ code: "s|second", charge: 1200 }]);
  assert.deepEqual((await new Desk(clerk, commands).decide(second)).totals, {
    submitted: 1200,
    insurer: 800,
    patient: 400,
    writeOff: 0,
  });
  await bill(commands, [{ code: "s|third", charge: 100 }]);
  await byClerk("adjudicate", "--plan", "plan", "--books", "other");
  await byClerk("clear", "--all");
  const [desk, was] = [new Desk(clerk, commands), await earned()];
  const claims = await desk.claims();
  assert.deepEqual([(await desk.remit(claims)).map((it) => it.total), await desk.remit(claims)], [["880"], []]);
  assert.equal(await earned(), was + 880);
});

test("each rule of a plan gives the same preview and decision", async () => {
  const { member, paper, desk, file } = await insured("rules");
  const request = await askAuthorisation(doctor, paper, member.id, "s|asked");
  await assert.rejects(desk.answer({ ...request, code: "s|capped" }, "permit"), /another service/);
  await desk.answer(request, "permit");
  const item = (code, charge, units) => ({ code: `s|${code}`, charge, units });
  const ago = (days) => ({ day: inDays(-days) });
  const bills = [
    [[item("capped", 5000, 2), item("excluded", 70), item("other", 1502), item("half", 6)]],
    [[item("asked", 20_000)], { requests: [request] }],
    [[item("asked", 50)], ago(1)],
    [[item("old", 50)], ago(40)],
  ];
  const reasons = [];
  for (const [items, more] of bills) {
    const { claim } = await file(undefined, items, more);
    const proposed = await desk.propose(claim);
    assert.deepEqual(await desk.decide(claim), proposed);
    reasons.push(...proposed.lines.flatMap((it) => it.reasons));
  }
  assert.equal(
    `${[...new Set(reasons)].sort()}`,
    "aboveAllowed,coinsurance,copay,covered,deductible,excluded,late,maximum,unauthorised",
  );
});

test("a service that was claimed before is refused, and leaves nothing in the chart", async () => {
  const count = async () => (await all(atPlan(alice, commands).contracts.records.listMine)).length;
  await bill(commands, [{ code: "s|once", charge: 1 }]);
  const before = await count();
  await assert.rejects(bill(commands, [{ code: "s|once", charge: 1 }]), { code: "CR-CC-040" });
  assert.equal(await count(), before);
});

test("a member gets no second cover, by the newest file or an older one", async () => {
  const desk = new Desk(clerk, commands);
  await enroll(clerk, commands, alice.id, { days: 400 });
  await enroll(clerk, { ...commands, members: {} }, alice.id);
  await assert.rejects(desk.members.enrol(alice.id, DAY, inDays(500)), { code: "CR-CC-050" });
  assert.deepEqual(
    (await desk.members.list()).map((it) => it.until - it.from),
    [401],
  );
  assert.equal((await eligibility(doctor, commands, alice.id)).deductibleLeft, 0);
});

test("enroll warns of a plan change, and waiting warns of a cover review that fails", async (t) => {
  const { member, paper, desk, file } = await insured("moved");
  await file("1", one("a", 1000));
  await desk.decideAll();
  const warn = t.mock.method(console, "warn", () => {});
  await enroll(clerk, await newPlan(), member.id);
  assert.match(warn.mock.calls[0].arguments[0], new RegExp(`replaces plan ${paper.plan.id}`));

  // A new clerk with a damaged plan file has no key to the member's account.
  await net.run("identity", "register", "new-clerk", "--organisation", "Insurer", "--role", "insurer");
  await net.run("circle", "enter", "new-clerk", "--with", "HospitalA");
  const damaged = net.file("damaged", JSON.stringify({ ...paper, tagKey: commands.tagKey }));
  const { claims } = await connect({ network: net.dir, user: "new-clerk", plans: [`${net.root}/${damaged}`] });
  const emit = t.mock.method(process, "emitWarning", () => {});
  assert.deepEqual(await claims.waiting(), []);
  assert.match(emit.mock.calls[0].arguments[0], new RegExp(`member ${member.id} are not checked`));
  assert.deepEqual(shares(await desk.decideAll()), [0]);
});

test("a correction pays the difference, and a void is recovered from later payments", async () => {
  const { member, paper, desk, file } = await insured("corrected", { deductible: 0 });
  const settle = async () => (await desk.decideAll()) && totals(await desk.settle(await cleared(desk)));
  const { claim } = await file("N-1", one("a", 1000));
  assert.deepEqual(await settle(), ["750"]);
  const effects = [];
  for (const charge of [1000, 2000, 1000]) effects.push((await file("N-1", one("a", charge))).effect);
  assert.deepEqual([effects, await settle()], [["unchanged", "replaced", "superseded"], ["750"]]);
  await file(undefined, one("a", 1000), { claim: claim.id });
  assert.deepEqual([await settle(), (await desk.overpayments())[0].amount], [["0"], 750]);
  await voidClaim(doctor, paper, member.id, { number: "N-1" });
  const next = await file("N-2", one("b", 4000));
  await desk.decideAll().then(() => cleared(desk));
  const [payment] = await desk.remit([next.claim]);
  const { lines } = await remittanceAdvice(doctor, paper, payment.id);
  assert.deepEqual(
    [payment.total, lines.map((it) => [it.number, it.amount])],
    [
      "1500",
      [
        ["N-1", -750],
        ["N-2", 3000],
      ],
    ],
  );
  assert.equal((await voidClaim(doctor, paper, member.id, { number: "N-3" })).effect, "awaitingClaim");
  assert.equal((await file("N-3", one("c", 100))).effect, "voided");
});

test("lines have their own dates and modifiers, and a second insurer pays the member what is left", async () => {
  const { member, paper, desk, file } = await insured("lines", { deductible: 0, currency: "USD" });
  const knee = (side, from) => one("knee", 400, { modifiers: [side], from })[0];
  await file("1", [knee("LT")]);
  await file("2", [knee("lt"), knee("RT"), knee("LT", inDays(-1))]);
  const { claim } = await file("3", one("x", 1000), { otherPayer: { paid: 800 }, payee: "member" });
  assert.deepEqual(shares(await desk.decideAll()), [300, 600, 200]);
  const unreferenced = await desk.settle(await cleared(desk));
  assert.deepEqual([unreferenced.done, unreferenced.failed.length], [[], 3]);
  const { remittance } = await desk.recordPayment((await desk.previewPayment([claim])).done[0], "ACH-1");
  const own = await ownExplanation(atPlan(member, paper), claim);
  assert.deepEqual([remittance.practitioner, own.paid, own.totals.patient], [member.id, 200, 0]);
  for (const bad of [{ from: "2026-02-30" }, { from: inDays(3) }, { charge: 1.5 }, { units: 0 }])
    await assert.rejects(file("4", one("y", 1, bad)), { class: "INVALID_ARGUMENT" });
});

test("a claim reaches the insurer whole, and is paid in its plan's own currency", async () => {
  const member = await newPatient("swiss");
  const file = `${net.root}/swiss.plan`;
  await byClerk("plan", "--hospital", "HospitalA", "--currency", "CHF", "--share", "0", "--out", file);
  const [paper] = readPlans(readFileSync(file, "utf8"));
  const { claims, payments, members } = await connect({ network: net.dir, user: "insurer-clerk", plans: [file] });
  await members.enrol(member.id, inDays(-1), inDays(30));
  const items = [{ code: "s|knee", charge: 900, place: "24", modifiers: ["s|left"] }];
  const { claim } = await fileClaim(doctor, paper, member.id, { day: DAY, items, providers: ["npi|1"] });
  const { services, asSent } = await claims.open(claim);
  assert.deepEqual([services[0].modifiers, asSent.claim], [["s|left"], { day: DAY, items, providers: ["npi|1"] }]);
  await claims.decide(claim);
  const [paid] = await payments.remit([await claims.clear(claim)], { idempotencyKey: "run", reference: "R1" });
  assert.deepEqual([paid.currency, (await payments.advice(paid.id)).details.remittance.currency], ["CHF", "CHF"]);
});

test("a fee schedule may give only prices, and a modifier without one holds the claim", async () => {
  const member = await newPatient("assisted");
  const wish = { hospital: doctor.org, terms: TERMS, services: { "cpt|27447": { allowed: 2000 } } };
  const paper = await makePlan(atPlan(clerk, commands), wish);
  const desk = new Desk(clerk, paper);
  await desk.members.enrol(member.id, inDays(-9), inDays(30));
  for (const [ago, modifier] of ["cpt|LT", "cpt|80"].entries()) {
    const items = [{ code: "cpt|27447", charge: 9000, modifiers: [modifier] }];
    await fileClaim(doctor, paper, member.id, { day: inDays(-ago), items });
  }
  const { done, held } = await desk.decideAll();
  assert.deepEqual([done.map((decided) => decided.totals.allowed), held.length], [[2000], 1]);
});

test("a batch reports each claim, whatever happened to the others", async () => {
  const { member, paper, desk, file } = await insured("batch", { deductible: 0 });
  const request = await askAuthorisation(doctor, paper, member.id, "s|asked", { units: 1 });
  const claims = [];
  for (const code of ["asked", "erased", "pended", "denied", "plain"])
    claims.push((await file(code, one(code, 1400, { units: 2 }))).claim);
  await atPlan(member, paper).records.erase(claims[1].record);
  await desk.pend(claims[2], "Send the report");
  await desk.deny(claims[3], "Not necessary");
  await net.run("consent", "revoke", "--as", "batch");
  const decided = await desk.decideAll();
  assert.deepEqual(
    [shares(decided), decided.held.map((it) => it.item), decided.failed],
    [[0, 1050], [claims[0].id], []],
  );
  const paid = await desk.settle(await cleared(desk));
  assert.deepEqual([totals(paid), paid.held.length, paid.failed], [["1050"], 2, []]);
  await desk.answer(request, "permit");
  await desk.reopen(claims[2]);
  await appealClaim(doctor, paper, claims[3].id, "It was necessary");
  assert.deepEqual(shares(await desk.decideAll()), [300, 1050, 1050]);
  await withdrawAuthorisation(doctor, paper, request.asked.authorisation.id);
  assert.deepEqual(
    (await authorisations(doctor, paper, member.id)).map((it) => [it.used, it.withdrawn > 0]),
    [[1, true]],
  );
});

test("the example reports a claim that fails, and pays the next", async (t) => {
  const { member, paper, file } = await insured("example", { deductible: 0 });
  await askAuthorisation(doctor, paper, member.id, "s|asked");
  const { claim } = await file("1", one("asked", 100));
  await file("2", one("plain", 1000));
  const source = readFileSync(new URL("../examples/day.ts", import.meta.url), "utf8");
  const program = stripTypeScriptTypes(source);
  writeFileSync(`${net.root}/day.mjs`, program.replace("carecord/insurer", import.meta.resolve("carecord/insurer")));
  const args = ["day.mjs", net.dir, "insurer-clerk", net.file("example", JSON.stringify(paper))];
  const worker = spawn(process.execPath, args, { cwd: net.root });
  t.after(() => worker.kill());
  let said = "";
  for await (const chunk of worker.stderr) {
    said += chunk;
    if (said.includes("paid")) break;
  }
  assert.match(said, new RegExp(`${claim.id} failed.*paid 750`, "s"));
});

test("claims of an earlier release are adopted, counted, corrected and paid", async () => {
  const [member, paper] = [await newPatient("earlier"), await newPlan()];
  const { plan, decided } = await storedEarlier({ clerk, doctor, member }, paper, [1900, 400]);
  const desk = new Desk(clerk, plan);
  assert.deepEqual(shares(await desk.decideAll()), [300]);
  assert.deepEqual(totals(await desk.settle(await cleared(desk))), ["600"]);
  await handIn(doctor, plan, member.id, { claim: decided.id, day: DAY, items: one("1900", 2300) });
  assert.deepEqual(shares(await desk.decideAll()), [600]);
  assert.deepEqual(totals(await desk.settle(await cleared(desk))), ["300"]);
});

test("two hospitals' claims, decided at once, share one deductible and one end of cover", async () => {
  await byClerk("plan", "--hospital", "HospitalA", "--hospital", "HospitalB", "--deductible", "500", "--out", "both");
  await net.run("identity", "register", "doctor-b");
  await net.run("circle", "enter", "doctor-b", "--with", "Insurer");
  const plans = readPlans(readFileSync(`${net.root}/both`, "utf8"));
  const desks = plans.map((it) => new Desk(clerk, it, [], { plans }));
  const members = [await newPatient("at-a"), await newPatient("at-b", "HospitalB")];
  const doctors = [doctor, await fromFolder(net.dir, "doctor-b")];
  await byClerk("enroll", "at-a", "--plan", "both", "--back", "9", "--member-number", "M-7");
  await desks[0].members.enrol(members[1].id, inDays(-9), inDays(9), { memberNumber: "M-7" });
  await assert.rejects(
    desks[0].members.enrol(members[1].id, inDays(10), inDays(20), { memberNumber: "M-8" }),
    /another member number/,
  );
  for (const at of [0, 1]) await handIn(doctors[at], plans[at], members[at].id, { day: DAY, items: one("a", 1000) });
  const decide = async () => (await Promise.all(desks.map((it) => it.decideAll()))).flatMap(shares).sort();
  assert.deepEqual(await decide(), [400, 800]);
  for (const at of [0, 1]) assert.equal((await eligibility(doctors[at], plans[at], members[at].id)).deductibleLeft, 0);
  await assert.rejects(enroll(clerk, await newPlan(), members[0].id), /only one of their hospitals/);
  const warnings = [];
  await enroll(clerk, plans[0], members[0].id, { onWarning: (text) => warnings.push(text) });
  assert.match(`${warnings}`, /at other hospitals is unchanged/);
  await desks[0].members.terminate(members[0].id, inDays(-1));
  assert.deepEqual(await decide(), [0, 0]);
});

test("a family shares its deductible, a claim without a place is held, and a correction moves the deductible", async () => {
  const benefits = `currency = "USD"
    in_network = { coinsurance = "0%", deductible = 10, family_deductible = 15 }
    category = [{ name = "Emergency", codes = ["cpt|99281-99285"], places = ["23"], copay = 2 }]`;
  await byClerk("plan", "--hospital", "HospitalA", "--benefits", net.file("benefits", benefits), "--out", "family");
  const [paper] = readPlans(readFileSync(`${net.root}/family`, "utf8"));
  const [desk, parent, child] = [new Desk(clerk, paper), await newPatient("parent"), await newPatient("child")];
  for (const name of ["parent", "child"])
    await byClerk("enroll", name, "--plan", "family", "--back", "1", "--member-number", name, "--subscriber", "W1");
  const file = ({ id }, charge, place) =>
    handIn(doctor, paper, id, { number: id, day: DAY, items: [{ code: "hcpcs|99283", charge, place }] });
  await file(parent, 3000, "23");
  const unplaced = await file(child, 3000);
  const first = await desk.decideAll();
  assert.deepEqual([shares(first), first.held.map((it) => it.item)], [[1800], [unplaced.id]]);
  await desk.release(unplaced, "It was an office visit.");
  assert.deepEqual(shares(await desk.decideAll()), [2500]);
  await file(parent, 700, "23");
  assert.deepEqual(shares(await desk.decideAll()), [0, 2200]);
  const services = { "cpt|840": SERVICE };
  await assert.rejects(makePlan(atPlan(clerk, paper), { hospital: doctor.org, terms: TERMS, services }), /never apply/);
});
