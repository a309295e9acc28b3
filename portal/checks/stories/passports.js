// A health credential from its issuer to an offline verifier, and a link to somebody without an account.

import { HOLDER, VACCINATION } from "../../../sdk/javascript/test/samples.js";
import { numberOf } from "./sign-up.js";

const TITLE = "Second vaccination";
/** How long a portal caches the trust list. */
const TRUST_MS = 2100;

/** Returns each passport's file, and a picture of its code as the patient's page shows it. */
export async function issued({ stage, alice, doctor, registrar }) {
  await registrar.click("Credential issuers");
  await registrar.submit("Add an issuer", { who: { label: "doctor-a" } }, "Add issuer");
  await registrar.shot("issuers");
  await alice.click("Sharing");
  await alice.fill({ search: "doctor-a", who: { label: "doctor-a (HospitalA)" } });
  await alice.click("Give access");
  await doctor.go(`#/patient/${await numberOf(alice)}`);
  const file = {
    name: "vaccination.json",
    mimeType: "application/json",
    buffer: Buffer.from(JSON.stringify(VACCINATION)),
  };
  await doctor.submit("Add a document", { title: TITLE, kind: { label: "Vaccination" }, file }, "Add document");
  stage.secret(HOLDER.family);
  for (const more of [{}, { eu: true, country: "de", dose: "2", doses: "2" }]) {
    await doctor.click("Documents");
    await doctor.click(TITLE);
    await doctor.unfold("Health credential");
    await doctor.fill({ ...HOLDER, ...more });
    await doctor.shot("issuing");
    await doctor.click("Issue credential");
  }
  await alice.page.waitForTimeout(TRUST_MS);
  const held = async (kind, shot) => {
    await (await alice.go("#/")).click("Health credentials");
    await alice.sees(/^Valid$/);
    await alice.shot("passports");
    await alice.click(`${kind}: ${TITLE}`);
    await alice.sees("Verified: issued by HospitalA.", HOLDER.family);
    await alice.shot(shot);
    return { picture: await alice.page.locator(".qr").screenshot(), file: await alice.saved("Download") };
  };
  return {
    card: await held("Health card", "health-card"),
    certificate: await held("EU certificate", "eu-certificate"),
  };
}

export async function revoked({ doctor }) {
  await doctor.click("Documents");
  await doctor.click(TITLE);
  await doctor.submit("Health credential", {}, "Revoke credentials");
  await doctor.page.waitForTimeout(TRUST_MS);
}

export async function passports(cast) {
  const [{ card, certificate }, guard] = [
    await issued(cast),
    await cast.stage.visitor(undefined, { serviceWorkers: "allow" }),
  ];
  await guard.page.evaluate(() => navigator.serviceWorker.ready);
  await guard.click("Verify a health credential");
  await guard.page.context().setOffline(true);
  await guard.page.reload();
  await guard.fill({ code: `${certificate.file.buffer}` });
  await guard.click("Verify");
  await guard.sees("You are offline.", "Verified: issued by", "COVID-19 (Comirnaty)", "Dose 2 of 2");
  await guard.shot("verify");
  await guard.page.context().setOffline(false);
  await revoked(cast);
  await guard.fill({ code: "", passport: card.file });
  await guard.click("Verify");
  await guard.sees("Not valid: this credential was revoked.");
  await guard.shot("verify-revoked");
  await (await cast.alice.go("#/")).click("Health credentials");
  await cast.alice.sees("Not valid");
}

/** Returns the link, and a picture of its code. */
export async function shared({ alice }, titles, passcode) {
  await alice.click("Sharing");
  await alice.click("Share by link");
  for (const title of titles) await alice.page.getByLabel(new RegExp(`^${title} \\(`)).check();
  await alice.fill({ passcode });
  await alice.click("Create link");
  await alice.shot("links");
  return {
    address: await alice.page.locator("main code").textContent(),
    picture: await alice.page.locator(".qr").screenshot(),
  };
}

export async function link(cast) {
  const { stage, alice } = cast;
  await alice.go("#/records");
  await alice.submit(
    "Add a document",
    { title: "Rash diary", text: stage.secret("It itches at night.") },
    "Add document",
  );
  const [{ address }, friend] = [await shared(cast, [TITLE, "Rash diary"], "open sesame"), await stage.visitor()];
  stage.secret(JSON.parse(Buffer.from(address.split("shlink:/")[1], "base64url")).key);
  const open = async (passcode) => {
    await friend.go(new URL(address).hash);
    await friend.fill({ passcode });
    await friend.shot("shared-closed");
    await friend.click("Open");
  };
  await open("wrong");
  await friend.sees("The passcode is incorrect.");
  await open("open sesame");
  await friend.sees("It itches at night.", "COVID-19 vaccine, mRNA");
  await friend.shot("shared");
  await alice.go("#/activity");
  await alice.unfold("Someone with a shared link");
  await alice.sees(
    "Someone opened a record through a shared link",
    "Someone entered a wrong passcode for a shared link",
  );
  await alice.go("#/links");
  await alice.click("Revoke link");
  await open("open sesame");
  await friend.sees("This link is invalid or no longer available.");
}
