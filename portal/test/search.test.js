// How the search of a chart matches words and cuts snippets.

import assert from "node:assert/strict";
import { test } from "node:test";
import { part, readableText } from "../web/app/letters/layout.js";
import { entryText, hasFileWithoutText } from "../web/app/search/entry-text.js";
import { comparable, hasAll, patternsOf, snippetOf } from "../web/app/search/match.js";
import { corrected } from "../web/app/search/spelling.js";
import { SYNONYMS } from "../web/app/search/synonyms.js";

const finds = (query, text) => hasAll(comparable(text), patternsOf(query));
const snippet = (query, text) =>
  snippetOf(text, patternsOf(query))
    .map((run) => (run.isMatch ? `<${run.text}>` : run.text))
    .join("");

test("all words must occur, in any order, case and accent", () => {
  for (const [query, text, expected] of [
    ["KNEE left", "Left knee", true],
    ["knee right", "Left knee", false],
    ["sjogren", "Sjögren", true],
    ["fuss", "Fuß", true],
    ["impfung", "Tetanusimpfung", true],
    ['"crohn\'s",', "Crohn’s disease", true],
    ["糖尿", "2型糖尿病", true],
    ["ct", "CT of the head", true],
    ["ct", "infection", false],
    ["4.8", "418", false],
    ["a+b (c", "a+b c", true],
  ])
    assert.equal(finds(query, text), expected, query);
});

test("an everyday word finds the record's word, but one drug does not find another", () => {
  for (const [query, text, expected] of [
    ["tetanus", "Tdap", true],
    ["tetanus", "Ltd", false],
    ["flu shot", "Influenza, high dose\nImmunization", true],
    ["flu", "Fluoxetine", false],
    ["Blood thinners", "Warfarin 3 mg", true],
    ["Blutverdünner", "Apixaban", true],
    ["blood thinner", "Blood pressure", false],
    ["warfarin", "Apixaban", false],
    ["heart attack", "Acute myocardial infarction", true],
    ["high blood pressure", "Blood pressure: high", true],
    ["heart attack", "Systemic lupus", false],
    ["covid", "Coronary heart disease", false],
    ["antibiotics", "Amoxicillin", true],
    ["sugar", "Hemoglobin A1c", true],
  ])
    assert.equal(finds(query, text), expected, query);
  for (const term of [...SYNONYMS.values()].flat()) assert.equal(comparable(term).trim(), term);
});

test("one slip is corrected, but not in a number, a short word or a word that is found", () => {
  const texts = ["warfarin 1000 mg", "gout", "ileum ilium"];
  for (const typed of ["warfrin", "warfarrin", "warferin", "wrafarin"])
    assert.deepEqual(corrected([typed], texts), ["warfarin"]);
  assert.deepEqual(corrected(["tetnus"], texts), ["tetanus"]);
  const kept = ["10000", "goat", "ilium", "wrfrin"];
  assert.deepEqual(corrected(kept, texts), kept);
});

test("a snippet marks the words as they were written", () => {
  assert.equal(snippet("fuss sjogren", "Fuß\nGroßer Fuß bei Sjo\u0308gren"), "Großer <Fuß> bei <Sjo\u0308gren>");
});

test("a snippet of a long line has the match, and cuts no word", () => {
  const found = snippet("tetanus", `${"Größe 12345 ".repeat(99)}no tetanus cover ${"12345 ".repeat(99)}`);
  assert.match(found, /^… ((Größe|12345) )+no <tetanus> cover (12345 )+…$/);
});

test("a letter's cells stay apart, and struck-out text is marked", () => {
  const cells = [part("td", ["War", part("b", ["farin"])]), part("td", [part("del", ["5 mg"]), " 3 mg"])];
  assert.equal(readableText([part("tr", cells)]).trim(), "Warfarin | [✕ 5 mg] 3 mg |");
});

test("every field that a reader can see is searched, and a scan is known to have no text", () => {
  const entry = {
    value: "alpha",
    dose: ["beta"],
    reactions: ["gamma"],
    components: [{ name: "delta", value: "epsilon" }],
    attachments: [{ text: "zeta" }, { title: "theta" }],
    sections: [{ title: "iota", layout: ["kappa"] }],
    narrative: ["lambda"],
    details: [{ text: "omicron" }, { text: "bookkeeping", technical: true }],
    codes: [{ code: "115", display: "sigma" }],
    sources: [{ by: "omega" }],
  };
  assert.ok(finds("alpha beta gamma delta epsilon zeta theta", entryText(entry)));
  assert.ok(finds("iota kappa lambda omicron sigma 115 omega", entryText(entry)));
  assert.ok(!finds("bookkeeping", entryText(entry)));
  assert.ok(hasFileWithoutText(entry));
});
