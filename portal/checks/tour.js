// Makes the screenshots of docs/start/portal-tour.md: `scripts/javascript.sh check portal tour`, with CARECORD_BIN set.

import { fileURLToPath } from "node:url";
import { portalDemo } from "../../sdk/javascript/test/network.js";
import { browser, check } from "./stage.js";

const IMAGES = fileURLToPath(new URL("../../docs/images", import.meta.url));
const [WIDE, PHONE] = [
  { width: 1200, height: 860 },
  { width: 390, height: 800 },
];

/** @param {{ page: import("playwright-core").Page }} visitor @param {string} name */
async function picture({ page }, name, size = WIDE) {
  await page.setViewportSize(size);
  await page.mouse.move(0, 0);
  await page.evaluate(() => scrollTo(0, 0));
  await page.screenshot({ path: `${IMAGES}/portal-${name}.png` });
}

await check(tour, browser, portalDemo);

async function tour(stage) {
  const patient = await stage.visitor("alice");
  await picture(patient, "phone", PHONE);
  await picture(patient, "overview");
  await picture(await patient.click("Medications"), "medications");
  await patient.click("Results");
  await patient.page.locator(".result summary", { hasText: "A1c" }).click();
  await patient.page.locator(".graph").waitFor();
  await picture(patient, "results");
  await patient.go("#/privacy");
  await patient.fill({ subject: { label: "Mental health" } });
  await picture(await patient.click("Find records"), "sharing");

  const doctor = await stage.visitor("doctor-a");
  await picture(await doctor.click("Alice Example"), "clinician", { width: 1600, height: 1000 });
  await doctor.click("Patients");
  await doctor.fill({ search: "A-101502" });
  await doctor.page.keyboard.press("Enter");
  await doctor.click("Emergency access");
  await doctor.fill({ situation: { label: "Unconscious or unable to respond" } });
  await doctor.click("Open the emergency summary");
  await doctor.sees("Anaphylaxis");
  await picture(doctor, "emergency");

  await picture(await stage.visitor("Admin@HospitalA"), "operator");
  return `screenshots are in ${IMAGES}`;
}
