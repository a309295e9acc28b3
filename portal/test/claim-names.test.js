import assert from "node:assert/strict";
import { test } from "node:test";
import "./rendered.js";

const { isPaidToMember, planName } = await import("../web/app/claims/names.js");
const { serviceNames } = await import("../web/app/claim.js");

const paper = (letter, deductible) => ({
  billed: "USD",
  plan: {
    id: letter.repeat(32),
    insurer: "Insurer",
    network: ["Hospital"],
    registered: 1_800_000_000,
    terms: { coinsuranceBps: 1250, deductible },
  },
});

function namesOf(...plans) {
  const me = { person: { org: "Insurer" }, organisation: (org) => org, kept: { plans } };
  return plans.map((plan) => planName(me, plan).replace(/\s/g, " "));
}

test("a plan is named by the other organisation and its terms", () => {
  assert.deepEqual(namesOf(paper("a", 0), paper("b", 50_000), { ...paper("c", 0), external: true }), [
    "Hospital: 12.5% coinsurance, 0.00 USD deductible",
    "Hospital: 12.5% coinsurance, 500.00 USD deductible",
    "Hospital, USD",
  ]);
});

test("plans with the same terms have different names", () => {
  const [one, other] = namesOf(paper("a", 0), paper("b", 0));
  assert.match(one, /deductible \(created .*, aaaaaaaa\)$/);
  assert.notEqual(one, other);
});

test("a service whose code has two spellings is named once, by the name of its system", () => {
  const line = (code, charge) => ({ code, charge, diagnoses: [] });
  assert.deepEqual(serviceNames([line("http://www.ama-assn.org/go/cpt|99213", 100), line("cpt|99213", 0)]), [
    "CPT 99213",
  ]);
});

test("a remittance goes to a member only if its payee is one of its patients", () => {
  assert.ok(isPaidToMember({ remittance: { practitioner: "a" }, patients: ["a"] }));
  assert.ok(!isPaidToMember({ remittance: { practitioner: "b" }, patients: ["a"] }));
});
