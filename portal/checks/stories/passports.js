// A passport from its issuer to a verifier without network, and a link to somebody without an account.

import { HOLDER, VACCINATION } from "../../../sdk/javascript/test/samples.js";
import { numberOf } from "./patient.js";

const TITLE = "Second vaccination";
/** A portal's idea of the issuers may be so old. */
const TRUST_MS = 2100;

/** Answers each passport's file, and a picture of its code as the patient's page shows it. */
export async function issued({ stage, alice, doctor, registrar }) {
  await registrar.click("Passports");
  await registrar.submit("Name an issuer", { who: { label: "doctor-a" } }, "Name them an issuer");
  await registrar.shot("issuers");
  await alice.click("Sharing");
  await alice.fill({ search: "doctor-a", who: { label: "doctor-a (HospitalA)" } });
  await alice.click("Let them read");
  await doctor.go(`#/patient/${await numberOf(alice)}`);
  const file = {
    name: "vaccination.json",
    mimeType: "application/json",
    buffer: Buffer.from(JSON.stringify(VACCINATION)),
  };
  await doctor.submit("Add a record", { title: TITLE, kind: { label: "Vaccination" }, file }, "Add the record");
  stage.secret(HOLDER.family);
  for (const more of [{}, { eu: true, country: "de", dose: "2", doses: "2" }]) {
    await doctor.click(TITLE);
    await doctor.unfold("Passport");
    await doctor.fill({ ...HOLDER, ...more });
    await doctor.shot("issuing");
    await doctor.click("Issue the passport");
  }
  await alice.page.waitForTimeout(TRUST_MS);
  const held = async (kind, shot) => {
    await alice.click("Passports");
    await alice.shot("passports");
    await alice.click(`${kind}: ${TITLE}`);
    await alice.sees("Genuine: HospitalA has signed it.", HOLDER.family);
    await alice.shot(shot);
    return { picture: await alice.page.locator(".qr").screenshot(), file: await alice.saved("Save as a file") };
  };
  return {
    card: await held("Health card", "health-card"),
    certificate: await held("EU certificate", "eu-certificate"),
  };
}

export async function revoked({ doctor }) {
  await doctor.click(TITLE);
  await doctor.submit("Passport", {}, "Revoke its passports");
  await doctor.page.waitForTimeout(TRUST_MS);
}

export async function passports(cast) {
  const [{ card, certificate }, guard] = [await issued(cast), await cast.stage.visitor()];
  await guard.page.evaluate(() => navigator.serviceWorker.ready);
  await guard.page.reload();
  await guard.click("Verify a passport");
  await guard.page.context().setOffline(true);
  await guard.page.reload();
  await guard.fill({ code: `${certificate.file.buffer}` });
  await guard.click("Verify");
  await guard.sees("There is no network.", "Genuine", "COVID-19 (Comirnaty)", "dose 2 of 2");
  await guard.shot("verify");
  await guard.page.context().setOffline(false);
  await revoked(cast);
  await guard.fill({ code: "", passport: card.file });
  await guard.click("Verify");
  await guard.sees("Not valid: it was revoked.");
  await guard.shot("verify-revoked");
  await cast.alice.click("Passports");
  await cast.alice.sees("Not valid");
}

/** Answers the link, and a picture of its code. */
export async function shared({ alice }, titles, passcode) {
  await alice.click("Sharing");
  await alice.click("Share by a link");
  for (const title of titles) await alice.page.getByLabel(title, { exact: true }).check();
  await alice.fill({ passcode });
  await alice.click("Make the link");
  await alice.shot("links");
  return {
    address: await alice.page.locator("main code").textContent(),
    picture: await alice.page.locator(".qr").screenshot(),
  };
}

export async function link(cast) {
  const { stage, alice } = cast;
  const [{ address }, friend] = [await shared(cast, [TITLE, "rash.txt"], "open sesame"), await stage.visitor()];
  stage.secret(JSON.parse(Buffer.from(address.split("shlink:/")[1], "base64url")).key);
  const open = async (passcode) => {
    await friend.go(new URL(address).hash);
    await friend.fill({ passcode });
    await friend.shot("shared-closed");
    await friend.click("Open");
  };
  await open("wrong");
  await friend.sees("The passcode is wrong.");
  await open("open sesame");
  await friend.sees("It itches at night.", "COVID-19 vaccine, mRNA");
  await friend.shot("shared");
  await alice.click("Overview");
  await alice.sees("Somebody with a link opened a record", "Somebody with a link gave a wrong passcode");
  await alice.go("#/links");
  await alice.click("End it");
  await open("open sesame");
  await friend.sees("This link does not open");
}
