// The vectors for codes and currencies, which the Rust SDK runs too.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { annexOf } from "../src/claims/annex.js";
import { blind } from "../src/claims/bill.js";
import {
  canonicalCode,
  canonicalModifier,
  codesToAuthorise,
  counterparts,
  diagnosisCodes,
  serviceCodes,
  systemsOf,
} from "../src/claims/codes.js";
import { currency } from "../src/claims/currencies.js";
import { tagOf } from "../src/claims/opening.js";

const vectors = JSON.parse(readFileSync(new URL("../../rust/vectors/codes.json", import.meta.url), "utf8"));
const tagKey = "07".repeat(32);
/** @param {string[]} codes */
const tags = (codes) => Promise.all(codes.map((it) => tagOf(tagKey, it)));
const authorised = await tags(vectors.plan.authorised);
const services = (await tags(vectors.plan.services)).map((tag) => ({ tag, authorisation: authorised.includes(tag) }));
const plan = { tagKey, schedule: JSON.stringify({ services, excluded: await tags(vectors.plan.excluded) }) };

/** @type {Record<string, (input: string) => unknown>} */
const FUNCTIONS = {
  canonicalCode,
  canonicalModifier,
  serviceCodes: (code) => serviceCodes(plan, code),
  codesToAuthorise: (code) => codesToAuthorise(plan, code),
  diagnosisCodes: (code) => diagnosisCodes(plan, [code]),
  counterparts: (code) => counterparts([code]),
  systemsOf: (code) => systemsOf([code]),
  decimals: (code) => currency(code).decimals,
};

for (const [name, cases] of Object.entries(vectors.cases))
  test(`${name} gives the results of the Rust SDK`, async () => {
    for (const [input, expected] of Object.entries(cases)) {
      if (expected === null) assert.throws(() => FUNCTIONS[name](input), { code: "CR-CLI-001" });
      else assert.deepEqual(await FUNCTIONS[name](input), expected, input);
    }
  });

test("a code without a system is refused only if a rule could be missed", async () => {
  await assert.rejects(serviceCodes(plan, "12345"), /no system/);
  await assert.rejects(diagnosisCodes(plan, ["Z00"]), /no system/);
  const plain = { tagKey, schedule: JSON.stringify({ services: [], excluded: [] }) };
  assert.deepEqual(await serviceCodes(plain, "12345"), ["12345"]);
});

test("codes that other services share are groups", async () => {
  const centre = canonicalCode("revenue|0450");
  const lists = [["cpt|99283"], [centre], ["cpt|99283", centre], ["ndc|1"], ["rxnorm|1"]];
  const bill = { day: "2024-03-05", items: lists.map((codes) => ({ codes, charge: 1 })) };
  const { lines } = await annexOf(plan, bill, (await blind(plan, bill, "")).services);
  const [drug, found] = [await tags(["group|medication"]), lines.map((it) => it.groups?.codes)];
  assert.deepEqual(found, [undefined, undefined, await tags([centre]), drug, drug]);
  assert.notDeepEqual(lines[3].groups.systems, lines[4].groups.systems);
});
