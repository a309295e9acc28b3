// What the rows of a chart say, from FHIR as other systems write it.

import assert from "node:assert/strict";
import { test } from "node:test";
import { MEASURES, observationOf } from "../web/app/entries/measures.js";
import { rounded } from "../web/app/health/rounding.js";
import { pageText } from "./rendered.js";

// The pages need the browser that `rendered.js` sets up.
const { listedNames } = await import("../web/app/health/names.js");

const SNOMED = "http://snomed.info/sct";
const daysAgo = (days) => new Date(Date.now() - days * 86_400_000).toISOString();
const coded = (system, code, display) => ({ coding: [{ system, code, display }] });
const order = (dosage, more) => ({
  resourceType: "MedicationRequest",
  status: "active",
  intent: "order",
  medicationCodeableConcept: { text: "Drug 5 mg tablet" },
  dosageInstruction: [dosage].flat(),
  ...more,
});
const dose = (value, unit) => ({ doseAndRate: [{ doseQuantity: { value, unit } }] });
const every = (frequency, period, periodUnit, more) => ({
  timing: { repeat: { frequency, period, periodUnit, ...more } },
});
const condition = (text, status, more) => ({
  resourceType: "Condition",
  code: { text },
  clinicalStatus: status && coded("http://terminology.hl7.org/CodeSystem/condition-clinical", status),
  ...more,
});
const measured = (code, name, value, unit, more) => ({
  resourceType: "Observation",
  status: "final",
  code: coded("http://loinc.org", code, name),
  effectiveDateTime: "2026-03-01T09:00:00Z",
  valueQuantity: { value, unit },
  ...more,
});
const systolic = (value, more) => measured("8480-6", "Intravascular Systolic", value, "mm[Hg]", more);
const diastolic = (value, more) => measured("8462-4", "BP Diastolic", value, "mm[Hg]", more);

async function checkDose(dosage, expected) {
  const text = await pageText("medications", [order(dosage)]);
  assert.equal(/Drug 5 mg tablet (.*?)( More details)? Hospital/.exec(text)[1], expected);
}

test("coded fields that the instruction already says are not repeated", async () => {
  const oral = { route: coded(SNOMED, "26643006", "Oral route") };
  await checkDose(
    { text: "One tablet daily", ...dose(1, "TAB"), ...every(1, 1, "d"), ...oral },
    "One tablet daily · by mouth",
  );
  await checkDose({ text: "1 tablet PO BID", ...dose(5, "mg"), ...every(2, 1, "d"), ...oral }, "1 tablet PO BID");
  await checkDose({ text: "200mg every 8 hours", ...dose(200, "MG"), ...every(3, 1, "d") }, "200mg every 8 hours");
  await checkDose({ text: "1 g intravenously", route: { text: "IV" } }, "1 g intravenously");
  await checkDose({ text: "20 units", route: { text: "Subcutaneous route" } }, "20 units · under the skin");
  await checkDose({ text: "100 mcg", ...dose(0.1, "mg") }, "100 mcg");
  await checkDose({ text: "1/2 tablet prn", ...dose(0.5, "tablet"), asNeededBoolean: true }, "1/2 tablet prn");
  await checkDose(
    { text: "Zweimal täglich 2,5 mg", ...dose(2.5, "mg"), ...every(2, 1, "d") },
    "Zweimal täglich 2,5 mg",
  );
});

test("coded fields add what the instruction does not say", async () => {
  await checkDose({ text: "With food", ...dose(10, "mg"), ...every(2, 1, "d") }, "With food · 10 mg twice a day");
  await checkDose(
    { text: "1 tablet daily", asNeededCodeableConcept: { text: "pain" } },
    "1 tablet daily · as needed for pain",
  );
  await checkDose({ ...dose(15, "mg"), ...every(1, 1, "wk", { dayOfWeek: ["mon"] }) }, "15 mg once a week: Monday");
  const maxDosePerPeriod = { numerator: { value: 4, unit: "g" }, denominator: { value: 1, unit: "day" } };
  await checkDose({ text: "1 g prn", maxDosePerPeriod }, "1 g prn · maximum dose: 4 g per 1 day");
  const steps = [2, 1].map((sequence) => ({ sequence, text: `${40 / sequence} mg daily` }));
  await checkDose(steps, "Step 1: 40 mg daily Step 2: 20 mg daily");
});

test("a coded dose that contradicts the instruction is shown beside it", async () => {
  for (const [text, fields, other] of [
    ["15 mg weekly", { ...dose(15, "mg"), ...every(1, 1, "d") }, "15 mg once a day"],
    ["15 mg once a week in the morning", every(1, 1, "d"), "once a day"],
    ["100 mcg daily", dose(100, "mg"), "100 mg"],
    ["10 mg for 5 days", dose(5, "mg"), "5 mg"],
    ["1 tablet 2 times daily", dose(2, "tablet"), "2 tablet"],
    ["1 tablet twice daily", every(1, 1, "d"), "once a day"],
    ["1 tablet every other day", every(1, 1, "d"), "once a day"],
    ["1 1/2 tablets, or 2.5 mg", dose(5, "mg"), "5 mg"],
  ])
    await checkDose({ text, ...fields }, `${text} The same entry also says: ${other}`);
});

test("the patient's instruction replaces the pharmacy's only if nothing is lost", async () => {
  const patientInstruction = "Take 1 tablet in the morning.";
  const text = "850 mg, DAILY, Disp-60 tablet, R-0";
  await checkDose({ text, patientInstruction, ...dose(850, "mg") }, `${patientInstruction} 850 mg per dose`);
  for (const other of ["850 mg daily", "1 tablet twice daily", "1 tablet daily, hold if pulse is below 50"])
    await checkDose({ text: other, patientInstruction }, `${other} · ${patientInstruction}`);
  const whole = await pageText("medications", [order({ text, patientInstruction, ...dose(850, "mg") })], {
    isUnfolded: true,
  });
  assert.ok(whole.includes(text));
});

test("only a course that ran out over a year ago is listed apart", async () => {
  const isApart = async (text, days, more) =>
    (await pageText("medications", [order({ text }, { authoredOn: daysAgo(days), ...more })])).includes(
      "Older prescriptions",
    );
  assert.ok(await isApart("1 capsule 6-hourly for 5 days", 900));
  for (const text of ["2 daily for 5 days, then 1 daily for 5 days", "1 daily, Until Wed 5/27/2020", "bis 27.05.2020"])
    assert.ok(await isApart(text, 900), text);
  assert.ok(await isApart("1 daily", 900, { dispenseRequest: { validityPeriod: { end: daysAgo(500) } } }));
  const counted = (count) => ({ dosageInstruction: [{ text: "1 daily", ...every(1, 1, "d", { count }) }] });
  assert.ok(await isApart("", 900, counted(365)));
  assert.ok(!(await isApart("", 900, counted(730))));
  assert.ok(!(await isApart("1 capsule 6-hourly for 5 days", 100)));
  assert.ok(!(await isApart("1 daily for 90 days", 900, { dispenseRequest: { numberOfRepeatsAllowed: 11 } })));
  for (const text of [
    "1 daily",
    "2 daily for 5 days, then 1 daily",
    "1 daily for 5 days as needed",
    "for 3 days every month",
    "Hold until 5/27/2020",
    "2 daily until 5/27/2020, then 1 daily",
  ])
    assert.ok(!(await isApart(text, 900)), text);
});

test("a code without a name is only in the details", async () => {
  const reaction = [{ manifestation: [coded(SNOMED, "49727002")], description: "cough", severity: "moderate" }];
  const allergy = { resourceType: "AllergyIntolerance", code: coded(SNOMED, "91936005"), reaction };
  const row = await pageText("allergies", [allergy]);
  assert.match(row, /Allergy without a name The hospital sent only a code\. Reaction: cough \(moderate\)/);
  assert.doesNotMatch(row, /\d{8}/);
  assert.match(await pageText("allergies", [allergy], { isUnfolded: true }), /91936005.*49727002/);
  const second = { ...allergy, reaction: [{ manifestation: [coded(SNOMED, "39579001"), { text: "Rash" }] }] };
  assert.match(await pageText("allergies", [second]), /Reaction: Rash, a symptom without a name/);
});

test("entries with different codes stay apart, whatever their text", async () => {
  const condition = (code, display) => ({
    resourceType: "Condition",
    code: { ...coded("http://hl7.org/fhir/sid/icd-10", code, display), text: "Unknown condition" },
  });
  const page = await pageText("conditions", [condition("D09", "Carcinoma in situ"), condition("O24", "Diabetes")]);
  assert.match(page, /Carcinoma in situ/);
  assert.match(page, /Diabetes/);
  assert.doesNotMatch(page, /Unknown condition|Recorded 2 times/);
  const nameless = (code) => ({ type: "AllergyIntolerance", name: `code ${code}`, hasOnlyCode: true });
  assert.equal(listedNames(["1", "2", "2"].map(nameless)), "Allergy without a name (2)");
});

test("a home medicine that the patient reported is neither a proposal nor a prescription", async () => {
  const reported = { intent: "proposal", reportedBoolean: true };
  const requester = (type) => ({ requester: { type, display: "Jo Example" } });
  const text = (type) =>
    pageText("medications", [order({ text: "20 mg daily" }, { ...reported, ...requester(type) })], {
      isUnfolded: true,
    });
  assert.match(await text("Patient"), /Reported by the patient/);
  assert.doesNotMatch(await text("Patient"), /Only proposed|Prescribed by/);
  assert.match(await text("Practitioner"), /Only proposed/);
});

test("a row keeps the side of a body site, and drops what a terminology adds", async () => {
  const bodySite = [{ text: "Knee", ...coded(SNOMED, "82169009", "Left knee") }];
  const text = await pageText("conditions", [condition("Arthritis (disorder)", "active", { bodySite })]);
  assert.match(text, /Arthritis Body site: Knee, Left knee/);
});

test("a repeated diagnosis has one row, unless its entries differ", async () => {
  const repeats = ["2020", "2021", "2022"].map((onsetDateTime, at) =>
    condition("Diabetes", at ? undefined : "active", { onsetDateTime }),
  );
  const text = await pageText("conditions", repeats);
  assert.equal(text.match(/Diabetes/g).length, 1);
  assert.match(text, /Recorded 3 times/);
  assert.match(await pageText("conditions", repeats, { isUnfolded: true }), /2020.*2022.*2021/);
  const sides = ["Left", "Right"].map((side) => condition("Cataract", "active", { bodySite: [{ text: side }] }));
  assert.equal((await pageText("conditions", sides)).match(/Cataract/g).length, 2);
  assert.match(
    await pageText("medications", [order({ text: "1 daily" }), order({ text: "2 daily" })]),
    /1 daily.*2 daily|2 daily.*1 daily/,
  );
});

test("a missing status is explained once, above the rows that lack it", async () => {
  const unsure = ["Angina", "Asthma", "Gout"].map((name) => condition(name));
  const text = await pageText("conditions", [...unsure, condition("Migraine", "active")]);
  assert.match(text, /Migraine.*do not say whether the following still apply\. Angina.*Asthma.*Gout/);
  assert.doesNotMatch(text, /Status not recorded/);
  assert.match(
    await pageText("conditions", [unsure[0], condition("Migraine", "active")]),
    /Angina Status not recorded/,
  );
});

test("pressures are paired only if they are of one measurement", async () => {
  const high = { interpretation: [coded("http://terminology.hl7.org/CodeSystem/v3-ObservationInterpretation", "H")] };
  assert.match(
    await pageText("results", [systolic(155, high), diastolic(85)]),
    /Blood pressure .*155\/85 mmHg Systolic: high/,
  );
  for (const apart of [
    [systolic(155), diastolic(85, { effectiveDateTime: "2026-03-01T15:00:00Z" })],
    [systolic(155, { bodySite: { text: "Left arm" } }), diastolic(85, { bodySite: { text: "Right arm" } })],
    [systolic(155), systolic(140), diastolic(85)],
  ])
    assert.match(await pageText("results", apart), /^(?!.*\/85)(?=.*155 mmHg)(?=.*85 mmHg)/);
});

test("a calculated value is rounded, but not across its range, and the table keeps it", async () => {
  for (const [exact, shown] of [
    ["173.8120909", "173.8"],
    ["8,78113934", "8,781"],
    ["1.025", "1.025"],
    ["170.18", "170.18"],
    ["0.00012345", "0.0001234"],
  ])
    assert.equal(rounded(exact, "", {}), shown);
  assert.equal(rounded("24.96", "kg/m2", { high: 25 }), "24.96");
  const index = [measured("39156-5", "BMI", 23.491, "kg/m2")];
  assert.match(await pageText("results", index), /23\.5 kg\/m²/);
  assert.match(await pageText("results", index, { isUnfolded: true }), /23\.491 kg\/m²/);
});

test("a range says its kind in words", async () => {
  const span = { low: { value: 50 }, high: { value: 100 } };
  for (const [range, line] of [
    [{ ...span, text: "Critical Range" }, "Critical Range: 50 to 100"],
    [{ ...span, text: "50.0-100.0", type: { text: "Normal Range" } }, "Range: 50 to 100"],
    [{ ...span, text: "toxic above 150" }, "Range: 50 to 100 · toxic above 150"],
    [{ text: "50-100" }, "Range: 50–100"],
  ]) {
    const text = await pageText("results", [measured("8867-4", "Pulse", 70, "/min", { referenceRange: [range] })]);
    assert.ok(text.endsWith(` ${line}`), text);
  }
});

test("a summary has laboratory results before vital signs and body sizes", async () => {
  const category = [coded("http://terminology.hl7.org/CodeSystem/observation-category", "vital-signs")];
  const tests = [
    measured("8302-2", "Body height", 170, "cm", { category }),
    measured("8867-4", "Pulse", 70, "/min", { category }),
    measured("2823-3", "Potassium", 4.1, "mmol/L", { effectiveDateTime: "2025-01-01" }),
  ];
  assert.match(await pageText("", tests, { role: "practitioner" }), /Potassium.*Pulse.*Body height/);
});

test("a dangerous reading from home warns until a better one follows, for a week", async () => {
  const reading = (measure, values, days = 0) => ({
    ...observationOf(measure, values),
    effectiveDateTime: daysAgo(days),
  });
  const page = (...own) => pageText("results", [], { own });
  assert.match(
    await page(reading("pressure", [225, 135])),
    /^Your reading of 225\/135 mmHg on .* is very high\. Sit quietly.*emergency services/,
  );
  assert.match(await page(reading("glucose", [2.8])), /is very low\. Eat or drink something sugary/);
  const dangerous = {
    pressure: [170, 125],
    pulse: [32],
    temperature: [40],
    fahrenheit: [104],
    glucose: [25],
    glucoseMass: [50],
    oxygen: [88],
  };
  const normal = {
    pressure: [124, 78],
    pulse: [70],
    temperature: [37],
    fahrenheit: [98.6],
    glucose: [5.5],
    glucoseMass: [99],
    oxygen: [97],
  };
  for (const measure of Object.keys(MEASURES).filter((name) => !["weight", "pounds"].includes(name))) {
    assert.match(await page(reading(measure, dangerous[measure])), /^Your reading/, measure);
    assert.doesNotMatch(await page(reading(measure, normal[measure])), /Your reading|Very/, measure);
  }
  assert.doesNotMatch(await page(reading("pressure", [225, 135], 1), reading("pressure", [130, 80])), /Your reading/);
  assert.match(await page(reading("pressure", [225, 135], 8)), /^(?!Your reading).*Very high/);
});

test("her own entry beside the hospital's raises no alarm", async () => {
  const medicationCodeableConcept = { text: "Warfarin 5 mg" };
  const own = [
    {
      resourceType: "MedicationStatement",
      status: "active",
      medicationCodeableConcept,
      dosage: [{ text: "With my supper" }],
    },
  ];
  const text = await pageText("medications", [order({ text: "Once daily" }, { medicationCodeableConcept })], { own });
  assert.match(text, /^Current medications(?=.*Once daily)(?=.*Self-reported With my supper)(?!.*disagree)/);
});

test("a doctor's red box folds old critical results, and never a recent one", async () => {
  const interpretation = [coded("http://terminology.hl7.org/CodeSystem/v3-ObservationInterpretation", "HH")];
  const critical = (name, days, at) =>
    measured(`100${at}-0`, name, 9, "mmol/L", { interpretation, effectiveDateTime: daysAgo(days) });
  const old = ["Lactate", "Calcium", "Urea"].map((name, at) => critical(name, 900, at));
  const text = await pageText("results", [...old, critical("Potassium", 1, 3)], { role: "practitioner" });
  assert.match(text, /^Potassium: 9 mmol\/L[^:]* Older critical results: 3 Critical results/);
});

test("entries to compare give their doses as their rows do", async () => {
  const orders = [1, 2].map((count) =>
    order({ text: `${count} tablet daily`, ...dose(count, "TAB"), ...every(1, 1, "d") }),
  );
  const text = await pageText("medications", orders, { role: "practitioner" });
  assert.match(text, /^Entries to compare: 1 .*active, \d tablet daily at Hospital/);
  assert.doesNotMatch(text, /recorded as/);
});

test("an entry that only says that nothing is known is marked as such", async () => {
  const notAsked = {
    resourceType: "AllergyIntolerance",
    code: { ...coded(SNOMED, "1631000175102"), text: "Not on File" },
  };
  assert.match(
    await pageText("allergies", [notAsked]),
    /No current allergy is recorded\..* no information on this\. It says: “Not on File”\.$/,
  );
  const noProblems = condition("No information about problems", "active");
  assert.match(await pageText("conditions", [noProblems]), /^Current conditions No current condition/);
  const real = { ...notAsked, reaction: [{ manifestation: [{ text: "Hives" }] }] };
  assert.doesNotMatch(await pageText("allergies", [real]), /no information/);
});

test("a value is not repeated in other units", async () => {
  const url = "http://hl7.org/fhir/StructureDefinition/iso21090-PQ-translation";
  const valueQuantity = { value: 170, unit: "cm", extension: [{ url, valueQuantity: { value: 1700, unit: "mm" } }] };
  const text = await pageText("results", [measured("8302-2", "Height", 170, "cm", { valueQuantity })]);
  assert.match(text, /170 cm/);
  assert.doesNotMatch(text, /iso21090/);
});

test("an order is not current if the statement of the same course ended years ago", async () => {
  const request = order({ text: "1 tablet daily" }, { authoredOn: "2017-09-25" });
  const statement = (start) => ({
    resourceType: "MedicationStatement",
    status: "completed",
    medicationCodeableConcept: request.medicationCodeableConcept,
    dosage: [{ text: "One tablet every day" }],
    effectivePeriod: { start, end: "2018-09-25" },
  });
  assert.match(
    await pageText("medications", [request, statement("2017-09-25")]),
    /Older prescriptions.*course ended in 2018/,
  );
  assert.doesNotMatch(await pageText("medications", [request, statement("2016-01-01")]), /Older prescriptions/);
});

test("an old order gives its year without doubt, and a course that should be over is doubted", async () => {
  const page = (text, authoredOn) => pageText("medications", [order({ text }, { authoredOn })]);
  assert.match(await page("1 daily", "2019-05-28"), /^Current medications Drug 5 mg tablet Dated 2019 1 daily/);
  assert.match(await page("1 daily for 5 days", daysAgo(60)), /Drug 5 mg tablet May have ended/);
  for (const text of [await page("1 daily", daysAgo(400)), await page("1 daily for 5 days", daysAgo(3))])
    assert.match(text, /^Current medications Drug 5 mg tablet 1 daily/);
});

test("a stopped entry says that its medicine also has a current one", async () => {
  const stopped = order({ text: "2 daily" }, { status: "stopped", authoredOn: daysAgo(90) });
  const page = (...others) => pageText("medications", [stopped, ...others], { isUnfolded: true });
  assert.match(await page(order({ text: "1 daily" }, { authoredOn: daysAgo(9) })), /2 daily Another entry .* current/);
  assert.doesNotMatch(await page(), /Another entry/);
});

test("what is written for the pharmacy stays in the details", async () => {
  const patientInstruction = "1 tab Oral (given by mouth) 2 times a day. Refills: 0.";
  const text = "25 mg = 1 tab, Oral, BID, 60 tab, 0 Refill(s)";
  await checkDose({ text, patientInstruction }, "1 tab by mouth 2 times a day. 25 mg per dose");
  for (const other of ["25 mg = 1 tab, Oral, TID", "50 mg = 2 tab, Oral, BID", "1 tab, Oral, BID, with food only"])
    await checkDose({ text: other, patientInstruction }, `${other} · 1 tab by mouth 2 times a day.`);
  await checkDose({ text: "Oral, 2 tab, 0 Refill(s)" }, "Oral, 2 tab");
  await checkDose({ text: "0 Refill(s)" }, "No dose is recorded.");
  await checkDose({ text: "Take 1 daily., Starting Tue 5/28/2019, Normal" }, "Take 1 daily. Starting Tue 5/28/2019");
  const medicationCodeableConcept = { text: "template non-formulary (medication) (atenolol (atenolol 25 mg tablet))" };
  assert.match(
    await pageText("medications", [order({}, { medicationCodeableConcept })]),
    /ions atenolol 25 mg tablet /,
  );
});

test("a diagnosis with a severity leads its repeat without one", async () => {
  const asthma = (text, recordedDate) => condition("Asthma", "active", { severity: text && { text }, recordedDate });
  const text = await pageText("conditions", [asthma(undefined, "2022"), asthma("Mild", "2021")]);
  assert.match(text, /^Current conditions Asthma Severity: Mild(?!.*Asthma)/);
  assert.match(await pageText("conditions", [asthma("Severe", "2022"), asthma("Mild", "2021")]), /Severe.*Mild/);
});

test("her own blood pressure and the hospital's are one test", async () => {
  const own = [{ ...observationOf("pressure", [124, 78]), effectiveDateTime: "2026-04-01T09:00:00Z" }];
  const text = await pageText("results", [systolic(155), diastolic(85)], { own });
  assert.match(text, /^Vital signs Blood pressure 2 results 124\/78 mmHg Self-reported.*155\/85 mmHg/);
  assert.equal(text.match(/Blood pressure/g).length, 1);
});

test("a value keeps a synonym that could say something else", async () => {
  const value = (text, display) => {
    const valueCodeableConcept = { text, ...coded(SNOMED, "1234567", display) };
    return pageText("results", [measured("1-8", "Test", 0, "", { valueQuantity: undefined, valueCodeableConcept })]);
  };
  assert.match(await value("Yellow", "Yellow colour"), /Yellow$/);
  assert.match(await value("Detected", "Not detected"), /Not detected/);
});

test("a doctor's summary names the rows that it folds, and folds no high-risk allergy", async () => {
  const allergies = [..."ABCDEFGHIJKL"].map((letter, at) => ({
    resourceType: "AllergyIntolerance",
    code: { text: `Allergen ${letter}` },
    criticality: at < 6 ? "high" : "low",
  }));
  const text = await pageText("", allergies, { role: "practitioner" });
  assert.equal(text.match(/High risk/g).length, 6);
  assert.match(text, /6 more : Allergen G; .*Allergen L/);
  assert.doesNotMatch(await pageText("", allergies), /6 more/);
});
