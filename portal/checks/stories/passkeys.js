// Passkeys with Chromium's virtual authenticator, and what is left to a device that was signed out.

import assert from "node:assert/strict";
import { base64, Portal, secretsOf } from "../../../sdk/javascript/src/index.js";
import { numberOf, signIn, signUp } from "./sign-up.js";

const SIGNED_OUT = "This device was signed out.";
const AUTHENTICATOR = {
  protocol: "ctap2",
  transport: "internal",
  hasResidentKey: true,
  hasUserVerification: true,
  isUserVerified: true,
};
const ANDROID = "Mozilla/5.0 (Linux; Android 10; K) AppleWebKit/537.36 Chrome/150.0.0.0 Mobile Safari/537.36";

/** A browser at the portal's host name. After `becomeFresh` it has nothing but its passkeys, as if they had synced to it. */
async function withAuthenticator(stage, { hasPrf = true, userAgent } = {}) {
  const [visitor, origin] = [
    await stage.visitor(undefined, { userAgent }),
    stage.net.url.replace("127.0.0.1", "localhost"),
  ];
  const { page } = visitor;
  await page.goto(origin);
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("WebAuthn.enable");
  await devtools.send("WebAuthn.addVirtualAuthenticator", { options: { ...AUTHENTICATOR, hasPrf } });
  const becomeFresh = async (address) => {
    await page.goto(`${origin}/icon.svg`);
    await devtools.send("Storage.clearDataForOrigin", { origin, storageTypes: "all" });
    await page.goto(`${origin}/${address}`);
    await visitor.settled();
  };
  return Object.assign(await visitor.settled(), { becomeFresh });
}

const close = (...visitors) => Promise.all(visitors.map((it) => it.page.context().close()));

/** The names of the browser's databases and caches, apart from the portal's own pages. */
export const storesOf = (visitor) =>
  visitor.page.evaluate(async () =>
    [...(await indexedDB.databases()).map((it) => it.name), ...(await caches.keys())].filter(
      (it) => !/^files-[0-9a-f]{12}$/.test(it),
    ),
  );

async function addPasskey(visitor, address) {
  await visitor.go(address);
  await visitor.click("Add a passkey");
  await visitor.sees("Your passkey was added.");
}

/** In the page: all that the stored data gives without the portal. */
async function readStored() {
  const result = (request) => new Promise((done) => request.addEventListener("success", () => done(request.result)));
  const database = await result(indexedDB.open("carecord"));
  const [store] = database.objectStoreNames;
  const key = await result(database.transaction(store).objectStore(store).get("key"));
  database.close();
  const bytes = await (await caches.match("/device")).arrayBuffer();
  const plain = await crypto.subtle.decrypt({ name: "AES-GCM", iv: bytes.slice(0, 12) }, key, bytes.slice(12));
  return JSON.parse(new TextDecoder().decode(plain));
}

/** In the page: stores the session in the format of releases without device tokens. */
async function storeAsEarlierRelease(kept) {
  const key = await crypto.subtle.generateKey({ name: "AES-GCM", length: 256 }, false, ["encrypt", "decrypt"]);
  const iv = crypto.getRandomValues(new Uint8Array(12));
  const sealed = await crypto.subtle.encrypt(
    { name: "AES-GCM", iv },
    key,
    new TextEncoder().encode(JSON.stringify(kept)),
  );
  await (await caches.open("device")).put("/device", new Response(new Blob([iv, sealed])));
  const opening = indexedDB.open("carecord");
  opening.onupgradeneeded = () => opening.result.createObjectStore("device").put(key, "key");
  await new Promise((done) => opening.addEventListener("success", done));
  opening.result.close();
  localStorage.setItem("signed-in", "device 1");
}

/** Returns how long a reload took, in milliseconds. */
export async function lostDevice(stage) {
  const { net } = stage;
  const [name, title] = ["Trial Patient Pk3", "Letter about the knee"].map((it) => stage.secret(it));
  const phone = await withAuthenticator(stage, { userAgent: ANDROID });
  const words = await signUp(phone, "+447700900311", { name }, (step) => phone.shot(`sign-up-${step}`));
  const file = net.file("knee", "The knee has healed.");
  await net.run("record", "add", file, "--patient", await numberOf(phone), "--as", "doctor-a", "--title", title);
  await (await phone.go("#/account/passkey")).shot("passkey-offer");
  await addPasskey(phone, "#/account/passkey");
  await (await phone.go("#/account")).click("Add a passkey");
  await phone.sees("This device already has a passkey");
  await Promise.all([
    phone.page.waitForEvent("load"),
    phone.page.getByText("Sign out", { exact: true }).last().click(),
  ]);

  await phone.becomeFresh("#/records");
  await phone.shot("sign-in");
  await phone.fill({ stays: true });
  await phone.click("Sign in with a passkey");
  await phone.sees(title);
  const before = await phone.waited();
  await phone.page.reload();
  await phone.sees(title);
  const reloadMs = (await (await phone.settled()).waited()) - before;
  const { device, ...rest } = await phone.page.evaluate(readStored);
  assert.deepEqual([...Object.keys(device), ...Object.keys(rest)], ["account", "token", "locked"]);
  await phone.page.evaluate(() => caches.open("chart"));

  const laptop = await withAuthenticator(stage);
  await signIn(laptop, words, true);
  await (await laptop.go("#/account")).shot("account-devices");
  await laptop.click("Sign out device");
  await laptop.sees("Chrome on Android was signed out.");
  await phone.page.evaluate(() => location.assign("#/sharing"));
  await assertSignedOut(phone, name);
  await assert.rejects((await Portal.at(net.url)).ask("devices/resume", device), { code: "CR-POR-013" });
  await phone.click("Sign in with a passkey");
  await phone.sees("This passkey no longer works.");

  // The phone turns up again. Then the laptop is lost, with its browser closed.
  await (await laptop.go("#/records")).sees(title);
  await laptop.page.goto("about:blank");
  await signIn(phone, words);
  await (await phone.go("#/account")).click("Sign out device");
  await laptop.page.goto(phone.page.url());
  await assertSignedOut(laptop, name);
  await addPasskey(phone, "#/account");
  await close(phone, laptop);
  return reloadMs;
}

async function assertSignedOut(visitor, name) {
  await visitor.sees("Use your recovery phrase", SIGNED_OUT);
  await visitor.misses(name);
  assert.deepEqual(await storesOf(visitor), []);
}

export async function staffPasskey(stage) {
  const [doctor, name] = [await withAuthenticator(stage), "Trial Clinician Pk5"];
  const words = await signUp(doctor, "+447700900312", { name, role: { label: "Clinician" } });
  await signIn(doctor, words);
  const [code] = /[0-9a-f]{8}/.exec(await doctor.page.locator("form [role=alert]").textContent());
  const registrar = await stage.visitor("registrar-a");
  await registrar.click("Approve", code);
  await (await registrar.go("#/account")).sees("This session");
  await registrar.misses("Passkeys");
  await signIn(doctor, words);
  await doctor.sees("Sign in faster next time.");
  await addPasskey(doctor, "#/account");
  await doctor.becomeFresh("#/account");
  await doctor.click("Sign in with a passkey");
  await doctor.sees(name, "Temporary session");
  await doctor.click("Remove passkey");
  await doctor.page.reload();
  await doctor.click("Sign in with a passkey");
  await doctor.sees("This passkey no longer works.");
  await close(doctor, registrar);
}

/** Makes the page's provider give the PRF only when a passkey is created, or only when it is used. */
function withholdPrf(atCreation) {
  const { prototype } = PublicKeyCredential;
  window.realResults ??= prototype.getClientExtensionResults;
  prototype.getClientExtensionResults = function () {
    const isCreation = this.response instanceof AuthenticatorAttestationResponse;
    return isCreation === atCreation ? {} : window.realResults.call(this);
  };
}

async function withPartialPrf(stage) {
  const patient = await withAuthenticator(stage);
  await patient.page.evaluate(() => sessionStorage.setItem("return-to", "#/account"));
  await signUp(patient, "+447700900319", { name: "Trial Patient Np3" });
  await patient.sees("This session");
  await patient.page.evaluate(withholdPrf, false);
  await patient.click("Add a passkey");
  await patient.sees("This passkey cannot encrypt data");
  await patient.page.evaluate(withholdPrf, true);
  await patient.click("Add a passkey");
  await patient.sees("Remove passkey");
  await close(patient);
}

export async function withoutPrf(stage) {
  await withPartialPrf(stage);
  const patient = await withAuthenticator(stage, { hasPrf: false });
  await patient.page.evaluate(() => sessionStorage.setItem("return-to", "#/account"));
  await signUp(patient, "+447700900313", { name: "Trial Patient Np2" });
  await patient.sees("This session");
  await patient.click("Add a passkey");
  await patient.sees("This passkey cannot encrypt data");
  await (await patient.go("#/account")).misses("Remove passkey");
  await close(patient);
}

/** A browser that was signed in before the upgrade stays so, until the user signs all other devices out. */
export async function earlierRelease(stage) {
  const [owner, old, name] = [await stage.visitor(), await stage.visitor(), "Trial Patient Er8"];
  const secrets = await secretsOf((await signUp(owner, "+447700900314", { name })).split(" "));
  const portal = await Portal.at(stage.net.url);
  const { id, role, certificate } = await portal.member(secrets);
  const keys = { signing: base64(secrets.signing), encryption: [base64(await secrets.encryption(0))] };
  const who = { id, role, name, mspId: portal.network.organisation, certificate: certificate[0] };
  await old.page.evaluate(storeAsEarlierRelease, { ...who, ...keys, joined: true, stays: true });
  await (await old.go("#/account")).sees("29 Feb 1980", "sign in once more with your recovery phrase");
  await (await owner.go("#/account")).click("Sign out all other devices");
  await old.page.evaluate(() => dispatchEvent(new Event("online")));
  await assertSignedOut(old, name);
  await close(owner, old);
}
