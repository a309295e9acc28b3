// Both sides of a claim. The peers decide each claim too, so whatever is decided here is decided as in Rust.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { askAuthorisation, atPlan, Desk, enroll, handIn, makePlan, readPlans } from "../src/claims/index.js";
import { all } from "../src/index.js";
import { fromFolder } from "../src/node/index.js";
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

test("each rule of a plan decides as the peers do", async () => {
  const made = await makePlan(atPlan(clerk, commands), { hospital: doctor.org, terms: TERMS, services: SERVICES });
  const paper = await enroll(clerk, made, alice.id, { back: 400 });
  const [desk, request] = [new Desk(clerk, paper), await askAuthorisation(doctor, paper, alice.id, "s|asked")];
  await assert.rejects(desk.answer({ ...request, code: "s|capped" }, "permit"), /another service/);
  await desk.answer(request, "permit");
  const item = (code, charge, units) => ({ code: `s|${code}`, charge, units });
  const ago = (days) => ({ day: new Date(Date.now() - days * 86_400_000).toISOString().slice(0, 10) });
  const bills = [
    [[item("capped", 5000, 2), item("excluded", 70), item("other", 1502), item("half", 6)]],
    [[item("asked", 20_000)], { requests: [request] }],
    [[item("asked", 50)], ago(1)],
    [[item("old", 50)], ago(40)],
  ];
  const reasons = [];
  for (const [items, more] of bills)
    reasons.push(...(await desk.decide(await bill(paper, items, more))).lines.flatMap((it) => it.reasons));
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
  await assert.rejects(enroll(clerk, commands, alice.id, { days: 400 }), /a member already/);
  await assert.rejects(enroll(clerk, { ...commands, members: {} }, alice.id), /has claims on this plan/);
});
