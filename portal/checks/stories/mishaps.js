// Odd texts, a clock that is off, a lost connection, two tabs, the back button, a browser that is left alone.

import { signUp } from "./patient.js";

const SCRIPT = '<img src=x onerror="alert(1)"><script>alert(1)</script>';
const TITLES = [SCRIPT, "בדיקת דם 🩺 2026", "W".repeat(200)];
const HOUR_MS = 3_600_000;

async function add(patient, title) {
  await patient.unfold("Add a record");
  await patient.fill({ title, text: SCRIPT });
  return patient.click("Add the record");
}

export async function mishaps(stage) {
  const patient = await stage.visitor();
  const context = patient.page.context();
  await context.clock.setSystemTime(Date.now() - 5 * HOUR_MS);
  await patient.click("Sign up");
  const words = await signUp(patient, "+447700900101", { name: `مريض تجريبي 🙂 ${"x".repeat(180)}` });
  await patient.click("Records");
  for (const title of TITLES) await add(patient, title);
  await patient.sees(...TITLES);
  await patient.shot("odd-titles");
  await patient.unfold("Add a record");
  const order = {
    resourceType: "MedicationRequest",
    status: "stopped",
    doNotPerform: true,
    medicationCodeableConcept: { text: "Penicillin" },
    authoredOn: "2026-02-31",
  };
  await patient.fill({
    title: "Order",
    file: { name: "order.json", mimeType: "application/json", buffer: Buffer.from(`\ufeff${JSON.stringify(order)}`) },
  });
  await patient.click("Add the record");
  await patient.click("Order");
  await patient.sees("MedicationRequest · 2026-02-31", /^stopped$/, "Must not be done", "order.json");
  await patient.shot("order");
  await patient.click("Records");
  await patient.click(SCRIPT);
  await patient.page.goBack();
  await patient.fill({ search: "STOPPED 2026-02" });
  await patient.sees("No title has these words.");
  await patient.click("Search inside the records");
  await patient.sees("order.json");
  await patient.misses(SCRIPT);
  await patient.shot("searched");
  await patient.click("Sharing");
  await patient.submit("Let a hospital add records", {}, "Let them add");
  await patient.sees("may add records until");
  await patient.click("Records");

  await context.setOffline(true);
  const adding = add(patient, "Written in a tunnel");
  await patient.sees("There is no network.");
  await patient.page.locator("[aria-disabled]").waitFor();
  await context.setOffline(false);
  await adding;
  await patient.sees("The record is stored.");
  if ((await patient.page.getByText("Written in a tunnel").count()) !== 1)
    stage.wrong.push("not once, after a lost connection");

  await patient.click("Written in a tunnel");
  const other = await stage.tab(context);
  await other.page.goto(patient.page.url());
  await other.click("Hide it");
  await patient.click("Hide it");
  await patient.sees("The record is hidden from everybody but you.");
  await other.page.close();

  await context.clock.setSystemTime(Date.now());
  await patient.page.reload();
  await patient.sees("Your twelve words");
  const swapped = words.split(" ").with(4, "hospitall").join(" ");
  await patient.fill({ words: swapped });
  await patient.page.locator("form button").click();
  await patient.sees("Word number 5 is misspelt.");

  const german = await stage.visitor("doctor-a", { locale: "de-DE" });
  await german.click("Termine");
  await german.shot("german");
  await german.page.evaluate(() => navigator.serviceWorker.ready);
  await german.page.reload();
  await german.settled();
  await german.page.context().setOffline(true);
  await german.page.reload();
  await german.sees("Es gibt kein Netz.");
}
