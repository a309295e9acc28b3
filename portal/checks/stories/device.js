// What stays in a browser's profile: of a sign-up, of a person on a shared device, on their own device, and of a shared link.

import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { chromium } from "playwright-core";
import { Portal, utf8 } from "../../../sdk/javascript/src/index.js";
import { shareByLink } from "../../../sdk/javascript/src/link/index.js";
import { fromFolder } from "../../../sdk/javascript/src/node/index.js";
import { CHROMIUM, QUIET, stopwatch } from "../stage.js";
import { storesOf } from "./passkeys.js";
import { signIn, signUp } from "./sign-up.js";

const MINUTE_MS = 60_000;

/** Starts a browser on the profile, lets `work` use its first page, and closes it. */
async function using(stage, profile, work, address = stage.net.url) {
  const options = { executablePath: CHROMIUM, args: QUIET, locale: "en-GB" };
  const context = await chromium.launchPersistentContext(profile, options);
  try {
    await context.addInitScript(stopwatch);
    const visitor = await stage.tab(context);
    await visitor.page.goto(address);
    return await work(await visitor.settled(), context);
  } finally {
    await context.close();
  }
}

const filesWith = (profile, bytes) =>
  readdirSync(profile, { recursive: true }).filter(
    (name) =>
      statSync(`${profile}/${name}`, { throwIfNoEntry: false })?.isFile() &&
      readFileSync(`${profile}/${name}`).includes(bytes),
  );

/** The start of a ciphertext in Cache Storage. It must be on disk now, or a later search for it would prove nothing. */
async function ciphertextAt(visitor, profile, entry) {
  const read = async (path) => [...new Uint8Array(await (await caches.match(path)).arrayBuffer(), 0, 48)];
  const start = Buffer.from(await visitor.page.evaluate(read, entry));
  if (!filesWith(profile, start).length)
    visitor.stage.wrong.push(`the search does not find ${entry} while it is stored`);
  return start;
}

function expectGone(stage, profile, when, secrets) {
  for (const secret of secrets)
    stage.wrong.push(...filesWith(profile, secret).map((name) => `after ${when}, ${name} holds a secret`));
}

const isSignedIn = (visitor) => visitor.page.locator("header nav").waitFor();
const isSignedOut = (visitor) => visitor.page.locator("main a[href='#/sign-in']").first().waitFor();

/** Returns the recovery phrase. */
async function signUpOnSharedDevice(stage, profile) {
  const drafts = [];
  const words = await using(stage, profile, (visitor) =>
    signUp(visitor, "+447700900316", { name: "Trial Patient Sd6" }, async (step) => {
      if (["code", "words"].includes(step)) drafts.push(await ciphertextAt(visitor, profile, "/sign-up"));
    }),
  );
  const spellings = [words, JSON.stringify(words.split(" "))].flatMap((it) => [it, Buffer.from(it, "utf16le")]);
  expectGone(stage, profile, "the sign-up", [...drafts, ...spellings]);
  return words;
}

async function sharedDevice(stage, profile, words) {
  await using(stage, profile, async (visitor, context) => {
    await signIn(visitor, words);
    const names = await storesOf(visitor);
    if (names.length) stage.wrong.push(`a shared device stores ${names}`);
    const other = await stage.tab(context);
    await other.page.goto(stage.net.url);
    await isSignedIn(other);
  });
  await using(stage, profile, async (visitor, context) => {
    await isSignedOut(visitor);
    await signIn(visitor, words);
    await isSignedIn(visitor);
    await context.clock.setSystemTime(Date.now() + 11 * MINUTE_MS);
    await visitor.page.keyboard.press("Shift");
    await isSignedOut(visitor);
  });
}

async function ownDevice(stage, profile, words) {
  const first = await using(stage, profile, (visitor) =>
    signIn(visitor, words, true).then(() => ciphertextAt(visitor, profile, "/device")),
  );
  const last = await using(stage, profile, async (visitor) => {
    await visitor.go("#/account");
    const stored = await ciphertextAt(visitor, profile, "/device");
    await visitor.page.locator("main").getByText("Sign out", { exact: true }).click();
    await isSignedOut(visitor);
    return stored;
  });
  expectGone(stage, profile, "the sign-out", [first, last, words]);
}

async function sharedLink(stage, profile) {
  await stage.net.run("identity", "register", "alice");
  const [alice, portal] = [await fromFolder(stage.net.dir, "alice"), await Portal.at(stage.net.url)];
  const terms = { until: Math.floor(Date.now() / 1000) + 3600, openings: 2 };
  const { link } = await shareByLink(alice, portal, [await alice.records.add(utf8("Fit for work."))], terms);
  const secret = link.split("shlink:/")[1];
  const open = async (visitor) => {
    await visitor.click("Open");
    await visitor.sees("Fit for work.");
    if (visitor.page.url().includes(secret)) stage.wrong.push("the link stays in the address");
  };
  await using(stage, profile, async (visitor) => {
    await visitor.go("#/shared");
    await visitor.fill({ link });
    await visitor.shot("shared-pasted");
    await open(await visitor.click("Continue"));
  });
  stage.wrong.push(...filesWith(profile, secret).map((name) => `a pasted link stays in ${name}`));
  await using(stage, profile, open, link);
  const cached = filesWith(profile, secret).filter((name) => /cache|storage/i.test(name));
  stage.wrong.push(...cached.map((name) => `an opened link stays in ${name}`));
}

export async function device(stage) {
  const profile = mkdtempSync(`${stage.net.root}/profile-`);
  const words = await signUpOnSharedDevice(stage, profile);
  await sharedDevice(stage, profile, words);
  await ownDevice(stage, profile, words);
  await sharedLink(stage, profile);
  rmSync(profile, { recursive: true });
}
