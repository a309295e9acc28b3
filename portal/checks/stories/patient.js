// A patient's first day, and the same person on a second browser.

import { codeFor } from "../../../sdk/javascript/test/network.js";

const RESULT = {
  resourceType: "Observation",
  status: "final",
  code: { text: "Haemoglobin" },
  effectiveDateTime: "2026-11-30",
  valueQuantity: { value: 11.2, unit: "g/dL" },
  referenceRange: [{ low: { value: 12, unit: "g/dL" }, high: { value: 15.5, unit: "g/dL" } }],
};

/** Answers the twelve words. */
export async function signUp(visitor, phone, last, shot = async () => {}) {
  await visitor.fill({ phone });
  await shot("number");
  await visitor.click("Send me a code");
  await visitor.fill({ code: await codeFor(visitor.stage.net.url, phone.replaceAll(" ", "")) });
  await shot("code");
  await visitor.click("Continue");
  const words = await visitor.page.locator(".words li").allTextContents();
  await shot("words");
  await visitor.click("I have written them down");
  await visitor.fill({ word2: words[2], word6: words[6], word10: words[10], ...last });
  await shot("name");
  await visitor.click("Make my account");
  return visitor.stage.secret(words.join(" "));
}

export async function numberOf(visitor) {
  await visitor.click("Account");
  return (await visitor.page.locator("dd code").textContent()).replaceAll(" ", "");
}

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
  await patient.sees("Your account is ready.", "Nobody but you has looked");
  await patient.shot("overview-empty");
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
    "2026-11-30",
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
  await patient.click("Records");
  await patient.click(blood);
  await patient.sees("11.2 g/dL", "usual: 12 g/dL to 15.5 g/dL", "Below the usual range");
  await patient.shot("record");
  await patient.click("Records");
  await patient.click(letter);
  await patient.click("Hide it");
  await patient.sees("The record is hidden", "Record of ");
  await patient.shot("records");

  await patient.click("Sharing");
  await patient.fill({ search: "doctor-b", who: { label: "doctor-b (HospitalB)" }, days: { label: "A month" } });
  await patient.sees("2 of your records and all new ones. Records that stay hidden: 1.");
  await patient.click("Let them read");
  await patient.sees("doctor-b may read until");
  await patient.shot("sharing");

  const doctor = await stage.visitor("doctor-b");
  await doctor.shot("patients");
  await doctor.click(name);
  await doctor.misses(letter);
  await doctor.shot("chart");
  await doctor.click(blood);
  await doctor.sees("11.2 g/dL");
  const opened = new URL(doctor.page.url()).hash;
  await doctor.go(`#/record/${record.id}`);
  await doctor.sees("You may not open this record.");
  await patient.click("Overview");
  await patient.sees(`doctor-b opened a record: ${blood}`, "doctor-b looked through the list");

  await patient.click("Sharing");
  await patient.click("End it");
  await doctor.go(opened);
  await doctor.sees("You may not open this record.");
  await doctor.shot("refused");
  await patient.click("Overview");
  await patient.sees(`doctor-b tried to open a record: ${blood}`);
  await patient.shot("overview");

  const again = await stage.visitor();
  await again.click("Sign in");
  await again.fill({ words });
  await again.shot("sign-in");
  await again.page.locator("form button").click();
  await again.sees(name, `doctor-b tried to open a record: ${blood}`);
  await again.click(blood);
  await again.sees("11.2 g/dL");
  return { words, waited: (await patient.waited()) + (await again.waited()) };
}
