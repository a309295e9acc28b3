// How the patient search reads what is typed or scanned.

import assert from "node:assert/strict";
import { test } from "node:test";
import { accountIn, isSameName, matcher, mayBePersonal, namesakesIn } from "../web/app/identity/matching.js";

const PATIENT = { names: ["Zoë Müller-O'Testø"], birthDate: "1960-05-04", recordNumber: "A-0815" };
const finds = (typed, locale = "en-GB") => matcher(typed, [locale])(PATIENT);

test("a name is found in any order and spelling", () => {
  for (const typed of ["", "zoe", "MULLER, Zoe", "mueller", "otesto mül", "a-08"]) assert.ok(finds(typed), typed);
  for (const typed of ["zoe miller", "may", "A-0816"]) assert.ok(!finds(typed), typed);
});

test("a date of birth is read as the user's locale writes it", () => {
  for (const typed of [
    "1960-05-04",
    "4.5.1960",
    "04/05/60",
    "04051960",
    "19600504",
    "4 May 1960",
    "May 4th, 1960",
    "zoe 1960",
    "zoe 4.5.60",
  ])
    assert.ok(finds(typed), typed);
  for (const typed of ["05/04/1960", "5 May 1960", "4 April 1960", "anna 4.5.1960"]) assert.ok(!finds(typed), typed);
  assert.deepEqual(
    ["5/4/1960", "4.5.1960", "4/5/1960"].map((it) => finds(it, "en-US")),
    [true, true, false],
  );
  assert.ok(finds("4. Mai 1960", "de"));
});

test("what may be a date or a name is not sent as a record number", () => {
  for (const typed of ["1960", "4.5.1960", "31.2.1960", "12251960", "040560", "04-MAY-1960", "Muller1960"])
    assert.ok(mayBePersonal(typed), typed);
  for (const typed of ["A-0815", "MRN4711", "1002345"]) assert.ok(!mayBePersonal(typed), typed);
});

test("namesakes are found despite order, accents and middle names", () => {
  const people = ["Zoë Müller", "Mueller, Zoe", "Zoe Ann Muller", "Zoe Sample"].map((name) => ({ name }));
  assert.deepEqual(namesakesIn(people), new Set(people.slice(0, 3)));
  assert.deepEqual(
    people.map((it) => isSameName(it.name, "Zoë Müller")),
    [true, true, true, false],
  );
});

test("a card is read from any portal and keyboard layout", () => {
  const id = "0123456789abcdef".repeat(2);
  for (const typed of [
    `https://b.example/#/emergency/${id}`,
    `httpsÖ--b.example-§-emergencz-${id}`,
    id.toUpperCase().replace(/..../g, "$& "),
  ])
    assert.equal(accountIn(typed), id);
  for (const typed of [`${id}0`, `https://b.example/#/record/${id}`]) assert.equal(accountIn(typed), undefined);
});
