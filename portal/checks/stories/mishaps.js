// Odd texts, a clock that is off, a lost connection, two tabs, the back button, a browser that is left alone.

import { signUp } from "./sign-up.js";

const SCRIPT = '<img src=x onerror="alert(1)"><script>alert(1)</script>';
const TITLES = [SCRIPT, "בדיקת דם 🩺 2026", "W".repeat(200)];
const HOUR_MS = 3_600_000;

async function add(patient, title) {
  await patient.unfold("Add a document");
  await patient.fill({ title, text: SCRIPT });
  return patient.click("Add document");
}

export async function mishaps(stage) {
  const patient = await stage.visitor();
  const context = patient.page.context();
  await context.clock.setSystemTime(Date.now() - 5 * HOUR_MS);
  await patient.click("Sign up");
  const words = await signUp(patient, "+447700900101", { name: `مريض تجريبي 🙂 ${"x".repeat(180)}` });
  await patient.go("#/records");
  for (const title of TITLES) await add(patient, title);
  await patient.sees(...TITLES);
  await patient.shot("odd-titles");
  await patient.unfold("Add a document");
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
  await patient.click("Add document");
  await patient.click("Order");
  await patient.sees("2026-02-31", /must not be given.*stopped/i, "order.json");
  await patient.shot("order");
  await patient.go("#/records");
  await patient.click(SCRIPT);
  await patient.page.goBack();
  await patient.fill({ "chart-search": "STOPPED penicillin" });
  await patient.sees("Matches: 1");
  await patient.fill({ "chart-search": "onerror" });
  await patient.sees("Matches: 3");
  await patient.shot("searched");
  await patient.click("Sharing");
  await patient.submit("Let a hospital add records", {}, "Connect the hospital");
  await patient.sees(/add records until/);
  await patient.go("#/records");

  await context.setOffline(true);
  const adding = add(patient, "Written in a tunnel");
  await patient.sees("You are offline.");
  await patient.page.locator("[aria-disabled]").waitFor();
  await context.setOffline(false);
  await adding;
  await patient.sees("The document was added.");
  if ((await patient.page.getByText("Written in a tunnel").count()) !== 1)
    stage.wrong.push("not once, after a lost connection");

  await patient.click("Written in a tunnel");
  const other = await stage.tab(context);
  await other.page.goto(patient.page.url());
  await other.click("Hide");
  await patient.click("Hide");
  await patient.sees("The record is hidden from everyone but you");
  await other.page.close();

  await context.clock.setSystemTime(Date.now());
  await patient.page.reload();
  await patient.sees("Recovery phrase");
  const swapped = words.split(" ").with(4, "hospitall").join(" ");
  await patient.fill({ words: swapped });
  await patient.page.locator("form button").click();
  await patient.sees("Check the spelling of word 5.");

  const german = await stage.visitor("doctor-a", { locale: "de-DE", serviceWorkers: "allow" });
  await german.click("Termine");
  await german.shot("german");
  await german.page.waitForFunction(() => navigator.serviceWorker.controller);
  await german.page.context().setOffline(true);
  await german.page.reload();
  await german.sees("Sie sind offline.");
  // This page was never visited, and nothing was reloaded while online.
  await german.go("#/verify");
  await german.page.locator("main form").first().waitFor();
}
