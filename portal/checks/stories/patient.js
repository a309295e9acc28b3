// A patient's first day, and the same person on a second browser.

import { daysAhead } from "../resources.js";
import { numberOf, signIn, signUp } from "./sign-up.js";

const RESULT = {
  resourceType: "Observation",
  status: "final",
  code: { text: "Haemoglobin" },
  effectiveDateTime: daysAhead(-2),
  valueQuantity: { value: 11.2, unit: "g/dL" },
  referenceRange: [{ low: { value: 12, unit: "g/dL" }, high: { value: 15.5, unit: "g/dL" } }],
};

/** Answers how long the patient waited, in milliseconds. */
export async function firstDay(stage) {
  const { net } = stage;
  const [name, blood, letter] = [
    "Trial Patient Qx7",
    "Blood count of November",
    "Letter of the counselling centre",
  ].map((it) => stage.secret(it));
  const patient = await stage.visitor();
  await patient.shot("welcome");
  await patient.click("Sign up");
  const words = await signUp(patient, "+44 7700 900100", { name }, (step) => patient.shot(`sign-up-${step}`));
  await patient.sees("No one else has looked");
  await patient.shot("home-empty");
  const id = await numberOf(patient);
  await patient.shot("account");

  const store = (file, ...card) =>
    net.run("record", "add", file, "--patient", id.replace(/.{4}/g, "$& "), "--as", "doctor-a", ...card);
  await store(
    net.file("result", JSON.stringify(RESULT)),
    "--title",
    blood,
    "--kind",
    "result",
    "--date",
    RESULT.effectiveDateTime,
    "--source",
    "Central laboratory",
  );
  const { record } = await store(
    net.file("letter", stage.secret("What was said in confidence.")),
    "--title",
    letter,
    "--kind",
    "letter",
  );
  await store(net.file("old", "Stored without a title."));
  await patient.click("Home");
  await patient.click("A new result");
  await patient.sees("Haemoglobin", "11.2 g/dL");
  await patient.go("#/records");
  await patient.unfold("Source data and earlier versions");
  await patient.click(blood);
  await patient.sees("11.2 g/dL", "Range: 12 to 15.5 g/dL", "Below range");
  await patient.shot("record");
  await patient.go("#/records");
  await patient.click(letter);
  await patient.click("Hide");
  await patient.sees("The record is hidden", "Untitled document from ");
  await patient.shot("records");

  await patient.click("Sharing");
  await patient.fill({ search: "doctor-b", who: { label: "doctor-b (HospitalB)" }, days: { label: "One month" } });
  await patient.sees("2 of your records and all new ones. Records that stay hidden: 1.");
  await patient.click("Give access");
  await patient.sees("doctor-b has access until");
  await patient.shot("sharing");

  const doctor = await stage.visitor("doctor-b", { serviceWorkers: "block" });
  await doctor.shot("patients");
  await doctor.click(name);
  await doctor.sees("11.2 g/dL");
  await doctor.click("Documents");
  await doctor.unfold("Source data and earlier versions");
  await doctor.sees(blood);
  await doctor.misses(letter);
  await doctor.shot("chart");
  await doctor.click(blood);
  await doctor.sees("11.2 g/dL");
  await doctor.page.locator(".banner", { hasText: name }).getByText("Born 29 Feb 1980").waitFor();
  await doctor.shot("chart-record");
  const opened = new URL(doctor.page.url()).hash;
  await doctor.go(`#/record/${record.id}`);
  await doctor.sees("You do not have access to this record.");
  await patient.click("Home");
  await patient.unfold("doctor-b");
  await patient.sees(`doctor-b opened a record: ${blood}`, "doctor-b viewed the list");

  await patient.click("Sharing");
  await patient.click("Revoke access");
  await doctor.go(opened);
  await doctor.sees("You do not have access to this record.");
  await doctor.shot("refused");
  await patient.click("Home");
  await patient.unfold("doctor-b");
  await patient.sees(`doctor-b tried to open a record: ${blood}`);
  await patient.shot("home");

  const again = await stage.visitor();
  await again.click("Sign in");

  await again.shot("sign-in");
  await signIn(again, words);
  await again.unfold("doctor-b");
  await again.sees(name, `doctor-b tried to open a record: ${blood}`);
  await again.click(blood);
  await again.sees("11.2 g/dL");
  return { words, waited: (await patient.waited()) + (await again.waited()) };
}
