// portal-speed: how long a patient with 500 records waits until her medications are on the screen.
// Each time runs from the start of the navigation, through Home and one tap, to the list. It needs a quiet machine.

import { bundle, newUser, store, times, userOf } from "./people.js";
import { note, prescription, result } from "./resources.js";
import { check } from "./stage.js";

const [RECORDS, RESULTS_PER_RECORD, TESTS, ROUNDS] = [500, 4, 40, 5];
const [FIRST_MS_MAX, LATER_MS_MAX] = [3000, 1000];

function visit(number) {
  const day = new Date(Date.UTC(2016, 0, 1 + 7 * number)).toISOString().slice(0, 10);
  const results = Array.from({ length: RESULTS_PER_RECORD }, (_, at) =>
    result(`Test ${(RESULTS_PER_RECORD * number + at) % TESTS}`, day, 4 + (number % 9) / 10),
  );
  const orders = number % 50 ? [] : [prescription(`Medicine ${String.fromCharCode(65 + number / 50)}`, "Once daily")];
  return bundle(...results, ...orders, note(day, `Visit ${number}. ${"The patient is well. ".repeat(40)}`));
}

/** In the page: taps "Medications" as soon as Home offers it, and notes when all ten are drawn. */
function impatientPatient() {
  window.usable = new Promise((resolve) => {
    new MutationObserver(() => {
      if (location.hash !== "#/health/medications") document.querySelector('.tiles a[href$="medications"]')?.click();
      if (document.querySelectorAll(".dose").length === 10) requestAnimationFrame(() => resolve(performance.now()));
    }).observe(document, { subtree: true, childList: true });
  });
}

async function usableAfter(page, address) {
  await page.goto(address, { waitUntil: "commit" });
  const ms = await page.evaluate(() => window.usable);
  await page.evaluate(() => navigator.serviceWorker.ready);
  await page.goto("about:blank");
  return ms;
}

const median = (all) => all.sort((a, b) => a - b)[all.length >> 1];

await check(async (stage) => {
  const [patient, doctor] = [await newUser(stage, "long-history"), await userOf(stage, "doctor-a")];
  await times(RECORDS, (at) => store(doctor, patient, visit(at), { title: `Visit ${at}`, kind: "visit" }));
  const [firsts, laters] = [[], []];
  for (let round = 0; round < ROUNDS; round++) {
    const context = await stage.browser.newContext({ locale: "en-GB" });
    await context.addInitScript(impatientPatient);
    const page = await context.newPage();
    firsts.push(await usableAfter(page, (await stage.net.run("portal", "open", "--as", "long-history")).link));
    laters.push(await usableAfter(page, stage.net.url));
    await context.close();
  }
  const [first, later] = [median(firsts), median(laters)];
  if (first > FIRST_MS_MAX) stage.wrong.push("the first sign-in is too slow");
  if (later > LATER_MS_MAX) stage.wrong.push("a later visit is too slow");
  return `${RECORDS} records are usable after ${Math.round(first)} ms in a new browser, and after ${Math.round(later)} ms on the next visit (medians of ${ROUNDS})`;
});
