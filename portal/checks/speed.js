// portal-speed: how long a patient with 500 records waits until her summary, with medications and results, is on the screen.
// The first time begins with the press of "Sign in" in a new browser.
// The later one begins with the navigation in a new tab, on a device that stays signed in. It needs a quiet machine.

import { makeWords, Portal, secretsOf } from "../../sdk/javascript/src/index.js";
import { personOf, verified } from "../../sdk/javascript/test/network.js";
import { bundle, store, times, userOf } from "./people.js";
import { note, prescription, result } from "./resources.js";
import { check } from "./stage.js";

const [RECORDS, RESULTS_PER_RECORD, TESTS, ROUNDS] = [500, 4, 40, 5];
const [FIRST_MS_MAX, LATER_MS_MAX] = [3000, 1000];
/** For typing the recovery phrase, and for reading the list. */
const PAUSE_MS = 4000;

function visit(number) {
  const day = new Date(Date.UTC(2016, 0, 1 + 7 * number)).toISOString().slice(0, 10);
  const results = Array.from({ length: RESULTS_PER_RECORD }, (_, at) =>
    result(`Test ${(RESULTS_PER_RECORD * number + at) % TESTS}`, day, 4 + (number % 9) / 10),
  );
  const orders = number % 50 ? [] : [prescription(`Medicine ${String.fromCharCode(65 + number / 50)}`, "Once daily")];
  return bundle(...results, ...orders, note(day, `Visit ${number}. ${"The patient is well. ".repeat(40)}`));
}

/** In the page: notes when all ten medications are drawn. */
function impatientPatient() {
  let start = 0;
  addEventListener("submit", (event) => {
    start = event.timeStamp;
  });
  window.usable = new Promise((resolve) => {
    new MutationObserver(() => {
      if (document.querySelectorAll(".dose").length === 10)
        requestAnimationFrame(() => resolve(performance.now() - start));
    }).observe(document, { subtree: true, childList: true });
  });
}

async function newPatient({ url }, words) {
  const [portal, secrets] = [await Portal.at(url), await secretsOf(words)];
  const { reference } = await verified(portal, url, "+447700900500");
  return personOf(portal, { secrets, member: await portal.signUp(reference, secrets, { role: "patient" }) });
}

async function firstSignIn(page, url, words) {
  await page.goto(`${url}/#/health`);
  await page.locator("[name=stays]").check();
  await page.locator("[name=words]").fill(words.join(" "));
  await page.waitForTimeout(PAUSE_MS);
  await page.locator("main form button").click();
  return page.evaluate(() => window.usable);
}

async function laterVisit(earlier, url) {
  const page = await earlier.context().newPage();
  await earlier.waitForTimeout(PAUSE_MS);
  await earlier.close();
  await page.goto(`${url}/#/health`, { waitUntil: "commit" });
  return page.evaluate(() => window.usable);
}

const median = (all) => all.sort((a, b) => a - b)[all.length >> 1];

await check(async (stage) => {
  const words = await makeWords();
  const [patient, doctor] = [await newPatient(stage.net, words), await userOf(stage, "doctor-a")];
  await times(RECORDS, (at) => store(doctor, patient, visit(at), { title: `Visit ${at}`, kind: "visit" }));
  const [firsts, laters] = [[], []];
  for (let round = 0; round < ROUNDS; round++) {
    const context = await stage.browser.newContext({ locale: "en-GB" });
    await context.addInitScript(impatientPatient);
    const page = await context.newPage();
    firsts.push(await firstSignIn(page, stage.net.url, words));
    laters.push(await laterVisit(page, stage.net.url));
    await context.close();
  }
  const [first, later] = [median(firsts), median(laters)];
  if (first > FIRST_MS_MAX) stage.wrong.push("the first sign-in is too slow");
  if (later > LATER_MS_MAX) stage.wrong.push("a later visit is too slow");
  return `${RECORDS} records are usable after ${Math.round(first)} ms in a new browser, and after ${Math.round(later)} ms on the next visit (medians of ${ROUNDS})`;
});
