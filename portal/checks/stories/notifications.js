// A patient turns notifications on and off, and an idle session ends although the page polls.

import assert from "node:assert/strict";
import { randomId } from "../../../sdk/javascript/src/index.js";
import { fromFolder } from "../../../sdk/javascript/src/node/index.js";
import { codeFor } from "../../../sdk/javascript/test/network.js";

const [USER, PHONE] = ["notified-patient", "+447700900871"];

export async function notifications(stage) {
  const { net } = stage;
  await net.run("identity", "register", USER, "--organisation", "HospitalA", "--role", "patient");
  const patient = await stage.visitor(undefined, { permissions: ["notifications"] });
  const { page } = patient;
  await page.clock.install();
  await page.addInitScript(recordNotifications);
  await page.goto("about:blank");
  await page.goto((await net.run("portal", "open", "--as", USER)).link);
  await page.locator("header nav").first().waitFor();
  await (await patient.settled()).go("#/account");
  await turnOnTexts(patient);
  const polled = page.waitForResponse((it) => it.request().postDataBuffer()?.includes("consent:ListRequests"));
  await patient.click("Turn on browser notifications");
  await polled;
  await patient.shot("notifications-on");

  const [doctor, { id }] = [await fromFolder(net.dir, "doctor-a"), await fromFolder(net.dir, USER)];
  const terms = { verbs: ["read"], purposes: ["TREAT"], until: Math.floor(Date.now() / 1000) + 86400 };
  await doctor.contracts.consent.request({ id: randomId(), patient: id, ...terms });
  // The portal refuses signatures from a clock that is more than two minutes ahead.
  await page.clock.fastForward("01:00");
  await page.waitForFunction(() => window.notified.length, undefined, { timeout: 180_000 });
  assert.deepEqual(await page.evaluate(() => window.notified), ["Carecord: There is something new in your portal."]);
  // Ten minutes after the last click, but only nine after the last poll.
  await page.clock.fastForward("09:00");
  await page.waitForFunction(() => !localStorage.getItem("signed-in"), undefined, { timeout: 30_000 });

  const again = await stage.visitor(USER, { permissions: ["notifications"] });
  await again.go("#/outbox");
  await again.sees("There is something new in your portal.");
  await again.shot("outbox");
  await again.go("#/account");
  await again.click("Turn off and delete my number");
  await again.click("Turn off browser notifications");
  await again.go("#/account");
  await again.sees("Set up text messages", "Turn on browser notifications");
  await again.misses(PHONE);
}

async function turnOnTexts(patient) {
  await patient.click("Set up text messages");
  await patient.fill({ phone: "12" });
  await patient.click("Send code");
  await patient.sees("We cannot text this number");
  await patient.fill({ phone: "+44 7700 900871" });
  await patient.click("Send code");
  await patient.shot("notifications-code");
  await patient.fill({ code: await codeFor(patient.stage.net.url, PHONE) });
  await patient.click("Turn on text messages");
  await patient.sees(`We text ${PHONE}`);
}

/** In the page: lists the notifications that the browser accepted. */
function recordNotifications() {
  window.notified = [];
  window.Notification = class extends Notification {
    constructor(title, options) {
      super(title, options);
      window.notified.push(`${this.title}: ${this.body}`);
    }
  };
}
