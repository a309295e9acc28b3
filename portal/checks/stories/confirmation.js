// Two patients of one name are confirmed by invitation, at the desk and at a second hospital, and a doctor tells them apart.
// It adds a portal to HospitalB, where the links of that hospital's staff lead from then on, so it runs after other stories.

import assert from "node:assert/strict";
import { all, Portal, readWords, secretsOf } from "../../../sdk/javascript/src/index.js";
import { fromFolder } from "../../../sdk/javascript/src/node/index.js";
import { personOf } from "../../../sdk/javascript/test/network.js";
import { scan } from "../scan.js";
import { stopwatch } from "../stage.js";
import { signUp } from "./sign-up.js";

const NAME = "Zoë Testmüller";
const FIRST = { name: NAME, birthDate: "1961-07-23", number: "A-700123", again: "A-700123" };
const SECOND = { name: NAME, birthDate: "1988-11-02", number: "A-700456", again: "A-700456" };

export async function confirmation(stage) {
  for (const text of [NAME, FIRST.birthDate, SECOND.birthDate]) stage.secret(text);
  await stage.net.run("identity", "register", "doctor-desk", "--organisation", "HospitalA", "--role", "practitioner");
  const [desk, doctor] = [await stage.visitor("registrar-a"), await stage.visitor("doctor-desk")];
  const first = await invited(stage, desk);
  const second = await stage.visitor();
  await sharing(
    second,
    await signUp(second, "+999700100201", { name: "Testmueller, Zoe", birthDate: SECOND.birthDate }),
  );
  await searching(doctor, first);
  await atTheDesk(desk, second);
  await atAnotherHospital(stage, first);
  await undoing(desk, doctor, first);
  await inAnEmergency(stage, doctor, second);
}

/** What a scanner reads from the printed page. */
async function scanned({ page }) {
  await page.emulateMedia({ media: "print" });
  const picture = await page.screenshot({ fullPage: true });
  await page.emulateMedia({ media: null });
  return scan(picture);
}

/** Lets the doctor read, and gives the visitor an SDK client as `person`. */
async function sharing(visitor, words) {
  const { url, dir } = visitor.stage.net;
  const [portal, secrets] = [await Portal.at(url), await secretsOf(await readWords(words))];
  const person = await personOf(portal, { secrets, member: await portal.member(secrets) });
  const [grantee, until] = [
    { subject: (await fromFolder(dir, "doctor-desk")).id },
    Math.floor(Date.now() / 1000) + 86_400,
  ];
  const grant = await person.consent.give({ grantee, verbs: ["read"], purposes: ["TREAT"], until });
  return Object.assign(visitor, { person, grant });
}

async function invited(stage, desk) {
  await desk.go("#/desk");
  await desk.shot("desk");
  await desk.fill({ ...FIRST, again: "A-700132" });
  await desk.click("Create invitation");
  await desk.sees("The two record numbers are not the same.");
  await desk.fill(FIRST);
  await desk.click("Create invitation");
  await desk.shot("invitation-letter");
  await desk.misses("1961");
  const patient = await stage.visitor();
  await patient.page.goto(await scanned(desk));
  await patient.sees("see your hospital records online");
  await patient.page.reload();
  await (await patient.settled()).shot("invitation");
  // The number, the code, the details and this question are all the screens before the chart.
  const words = await signUp(patient, "+999700100200", { name: "Zoe Sample", birthDate: FIRST.birthDate });
  await patient.sees("Is this you?");
  await (await patient.go("#/invitation")).sees("Enter your date of birth");
  await patient.fill({ birthDate: "1961-07-24" });
  await patient.click("Continue");
  await patient.sees("Attempts left: 4.");
  await patient.fill({ birthDate: FIRST.birthDate });
  await patient.click("Continue");
  await patient.click("Yes, this is me");
  await patient.sees("in the name of Zoe Sample", "Tick the box");
  await patient.shot("invitation-check");
  await patient.fill({ same: true });
  await patient.click("Yes, this is me");
  await patient.sees("has confirmed your account", "Hello, ");
  await (await patient.go("#/card")).sees("May add records");
  await patient.shot("patient-card");
  patient.card = await scanned(patient);
  return sharing(patient, words);
}

async function listed(doctor, search) {
  if (search === undefined) await doctor.go("#/");
  await doctor.page.locator(".patient-list, .empty").waitFor();
  if (search) await doctor.fill({ search });
  return doctor.page.locator("main li").allTextContents();
}

async function searching(doctor, { person, card }) {
  const [unconfirmed, confirmed] = await listed(doctor);
  assert.match(unconfirmed, /2 Nov 1988.*Not confirmed.*Same name/);
  assert.match(confirmed, /Zoë Testmüller.*23 Jul 1961.*A-700123.*Confirmed.*Same name.*Zoe Sample/);
  await doctor.shot("patient-list");
  const accesses = async () =>
    (await all(person.contracts.audit.listMine)).filter((it) => it.actor !== person.id).length;
  const before = await accesses();
  await person.records.add(Uint8Array.of(1), { card: { title: "Something new" } });
  await listed(doctor);
  assert.equal(await accesses(), before);
  assert.deepEqual(await listed(doctor, "testmuller zoe 23.7.61"), [confirmed]);
  for (const search of [card, FIRST.number]) {
    await doctor.fill({ search });
    await doctor.page.keyboard.press("Enter");
    await doctor.page.locator(`a[href="#/emergency/${person.id}"]`).waitFor();
  }
  await doctor.shot("patient-found");
  await doctor.click("Open chart");
  await doctor.sees(NAME, FIRST.number);
}

async function find(desk, patient) {
  await desk.go("#/desk");
  await desk.fill({ patient });
  await desk.click("Find account");
}

async function atTheDesk(desk, patient) {
  await patient.go("#/card");
  await patient.click("Show short code");
  await patient.shot("short-code");
  await find(desk, (await patient.page.locator(".short-code").textContent()).toLowerCase());
  await desk.fill({ ...FIRST, checked: true });
  await desk.click("Confirm account");
  await desk.sees("already belongs to another account");
  await desk.shot("desk-confirm");
  await desk.fill(SECOND);
  await desk.click("Confirm account");
  await patient.click("Check for confirmation");
  await patient.click("Yes, this is me");
  await patient.sees("Record number A-700456", "May add records");
}

async function atAnotherHospital(stage, patient) {
  const { run } = stage.net;
  await run("portal", "add", "HospitalB");
  const desk = await stage.tab(await stage.browser.newContext({ locale: "en-GB" }));
  await desk.page.addInitScript(stopwatch);
  await desk.page.goto((await run("portal", "open", "--as", "doctor-b")).link);
  await desk.sees("Find a patient");
  await find(desk, patient.card);
  await desk.fill({ ...FIRST, number: "B-42", again: "B-42", checked: true });
  await desk.click("Confirm account");
  await desk.shot("desk-visitor");
  await patient.page.goto(await scanned(desk));
  await patient.fill({ same: true, connect: false });
  await patient.click("Yes, this is me");
  await patient.sees("Record number B-42", "Record number A-700123", "Let it add records");
  await desk.page.context().close();
}

async function undoing(desk, doctor, patient) {
  await find(desk, FIRST.number);
  await desk.shot("desk-undo");
  await desk.click("Undo confirmation");
  assert.match((await listed(doctor)).join(), /B-42 \(HospitalB\).*HospitalA has withdrawn its confirmation/);
  await patient.go("#/card");
  await patient.click("Delete outdated confirmations");
  await patient.sees("were deleted", "Record number B-42");
  await patient.person.consent.revoke(patient.grant);
  assert.equal((await listed(doctor)).length, 1);
  await doctor.go(`#/patient/${patient.person.id}`);
  await doctor.misses(NAME);
}

/** Break-glass readers see no titles, and still get the confirmed identity. */
async function inAnEmergency({ net }, doctor, { person, grant }) {
  await person.consent.revoke(grant);
  for (const registrar of ["registrar-a", "registrar-b"])
    await net.run("emergency", "name", "doctor-desk", "--as", registrar);
  await (await fromFolder(net.dir, "doctor-desk")).consent.breakGlass(person.id, "Unconscious");
  await doctor.go(`#/emergency/${person.id}`);
  await doctor.sees(NAME, SECOND.number);
  await doctor.misses("Not confirmed");
}
