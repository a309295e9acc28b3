// The judge of the check chart-conservation: it must be able to fail.

import assert from "node:assert/strict";
import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { factsOf } from "../checks/conservation/facts.js";
import { judge, passes } from "../checks/conservation/judge.js";
import { pair } from "../checks/conservation/pairs.js";
import { anyOf, quantity, shows, tokens } from "../checks/conservation/signs.js";
import { summaryView } from "../checks/conservation/views.js";

const facts = (...resources) => factsOf(resources, () => undefined);
const problem = (text) => ({ resourceType: "Condition", id: text, code: { text } });
const view = (kind, texts, more) => ({ entries: texts.map((text) => ({ kind, text })), missing: [], ...more });

test("a dose is shown only by its own number and unit", () => {
  const dose = quantity({ value: 5, unit: "mg" });
  for (const text of ["5 mg", "Warfarin: 5.0mg daily", "2-5 mg"]) assert.ok(shows(tokens(text), dose), text);
  for (const text of ["25 mg", "2.5 mg", "-5 mg", "5 mL", "5", "2024-03-05 mg"])
    assert.ok(!shows(tokens(text), dose), text);
  assert.ok(!shows(tokens("Take 25 mg"), anyOf("Take 2\n5 mg")));
});

test("only a long number may be rounded", () => {
  assert.ok(shows(tokens("4.12"), anyOf(4.1234567891)));
  assert.ok(!shows(tokens("4"), anyOf(4.1234567891)));
  assert.ok(!shows(tokens("4.12"), anyOf(4.123)));
});

test("one entry does not stand for two different facts", () => {
  const both = facts(problem("Pneumonia"), problem("Viral pneumonia"), problem("Viral pneumonia"));
  assert.deepEqual(
    judge(both, view("problem", ["Viral pneumonia"])).lost.map((it) => it.label),
    ["Condition/Pneumonia"],
  );
  assert.ok(passes(judge(both, view("problem", ["Viral pneumonia", "Pneumonia"]))));
  assert.equal(judge(both, view("allergy", ["Viral pneumonia", "Pneumonia"])).lost.length, 3);
});

test("a notice must name what is missing, and notices alone do not pass", () => {
  const both = facts(problem("Gout"), problem("Asthma"));
  assert.equal(judge(both, view("problem", ["Gout"], { missing: ["Something may be missing."] })).lost.length, 1);
  const verdict = judge(both, view("problem", ["Gout"], { missing: ["The EHR refused Condition."] }));
  assert.deepEqual([verdict.shown.length, verdict.listed.length, passes(verdict)], [1, 1, false]);
});

test("a test without a value does not replace the latest result", () => {
  const result = (id, effectiveDateTime, more) => ({
    resourceType: "Observation",
    id,
    code: { text: "K" },
    effectiveDateTime,
    ...more,
  });
  const value = { valueQuantity: { value: 6.9 } };
  const found = facts(
    result("old", "2024-01-01", value),
    result("new", "2024-01-02", value),
    result("spoilt", "2024-01-03"),
  );
  assert.deepEqual(
    found.map((it) => it.label),
    ["Observation/new"],
  );
});

test("a summary shows only what its narrative says", () => {
  const section = {
    code: { coding: [{ code: "11450-4" }] },
    text: { div: "<div><ul><li>Gout &amp; <b>tophi</b></li></ul></div>" },
  };
  const { entries } = summaryView({ entry: [{ resource: { section: [section] } }, { resource: problem("Asthma") }] });
  assert.deepEqual(entries, [{ kind: "problem", text: "Gout & tophi" }]);
});

test("a seed fixes the pairs, whose versions differ in one element", () => {
  for (let number = 0; number < 200; number++) {
    const [one, other] = pair("1", number, "p").map((it) => it.resource);
    const differing = Object.keys({ ...one, ...other }).filter((it) => !isDeepStrictEqual(one[it], other[it]));
    assert.equal(differing.length, 1, `pair ${number}: ${differing}`);
    assert.deepEqual(pair("1", number, "p"), pair("1", number, "p"));
  }
});
