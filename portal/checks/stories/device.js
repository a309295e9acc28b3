// What stays in a browser's profile: of a person on a shared device, on their own device, and of a shared link.

import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { chromium } from "playwright-core";
import { Portal, utf8 } from "../../../sdk/javascript/src/index.js";
import { shareByLink } from "../../../sdk/javascript/src/link/index.js";
import { fromFolder } from "../../../sdk/javascript/src/node/index.js";
import { CHROMIUM, QUIET, stopwatch } from "../stage.js";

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

/** The names of the databases and caches, and the start of the stored ciphertext. */
const storedIn = (visitor) =>
  visitor.page.evaluate(async () => ({
    names: [...(await indexedDB.databases()).map((it) => it.name), ...(await caches.keys())].filter(
      (it) => it !== "files",
    ),
    sealed: [...new Uint8Array((await (await caches.match("/device"))?.arrayBuffer()) ?? [])].slice(0, 48),
  }));

async function signIn(visitor, words, stays) {
  await visitor.go("#/sign-in");
  await visitor.fill({ words, stays });
  await visitor.page.locator("form button").click();
  await visitor.sees("Who looked");
}

async function sharedDevice(stage, profile, words) {
  await using(stage, profile, async (visitor, context) => {
    await signIn(visitor, words, false);
    const { names } = await storedIn(visitor);
    if (names.length) stage.wrong.push(`a shared device stores ${names}`);
    const other = await stage.tab(context);
    await other.page.goto(stage.net.url);
    await other.sees("Who looked");
  });
  await using(stage, profile, async (visitor, context) => {
    await visitor.sees("What you still have to trust");
    await signIn(visitor, words, false);
    await context.clock.setSystemTime(Date.now() + 11 * MINUTE_MS);
    await visitor.page.keyboard.press("Shift");
    await visitor.sees("What you still have to trust");
  });
}

async function ownDevice(stage, profile, words) {
  const { sealed } = await using(stage, profile, (visitor) =>
    signIn(visitor, words, true).then(() => storedIn(visitor)),
  );
  if (sealed.length < 48 || !filesWith(profile, Buffer.from(sealed)).length)
    stage.wrong.push("the search does not find the ciphertext even before the sign-out");
  const last = await using(stage, profile, async (visitor) => {
    await visitor.click("Account");
    const stored = await storedIn(visitor);
    await visitor.page.getByRole("button", { name: "Sign out" }).click();
    await visitor.sees("What you still have to trust");
    return stored.sealed;
  });
  for (const secret of [Buffer.from(sealed), Buffer.from(last), words])
    stage.wrong.push(...filesWith(profile, secret).map((name) => `after the sign-out ${name} holds a secret`));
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
    await visitor.click("Open a shared link");
    await visitor.fill({ link });
    await visitor.shot("shared-pasted");
    await open(await visitor.click("Continue"));
  });
  stage.wrong.push(...filesWith(profile, secret).map((name) => `a pasted link stays in ${name}`));
  await using(stage, profile, open, link);
  const cached = filesWith(profile, secret).filter((name) => /cache|storage/i.test(name));
  stage.wrong.push(...cached.map((name) => `an opened link stays in ${name}`));
}

export async function device(stage, words) {
  const profile = mkdtempSync(`${stage.net.root}/profile-`);
  await sharedDevice(stage, profile, words);
  await ownDevice(stage, profile, words);
  await sharedLink(stage, profile);
  rmSync(profile, { recursive: true });
}
