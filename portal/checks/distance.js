// portal-distance: how long a visiting doctor waits for a chart of 100 records, beside the program in CARECORD_BASELINE_BIN.
// The time runs from the click in the patient list until the summary is drawn. It needs a quiet machine.

import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { fileURLToPath } from "node:url";
import { distantNetwork } from "./distance/network.js";
import { browser } from "./stage.js";

const [ROUND_TRIP_MS, ROUNDS, RATIO_MAX] = [100, 5, 0.5];
/** For reading the list. */
const PAUSE_MS = 4000;
/** The list fetches a chart's titles only if the device does not know the patient's name yet. */
const CASES = { "with titles from the list": true, "without them": false };

/** In the page: milliseconds until all ten medications are drawn. @param {HTMLElement} link @returns {Promise<number>} */
const timedClick = (link) =>
  new Promise((resolve, reject) => {
    const start = performance.now();
    setTimeout(reject, 60_000, new Error("the summary does not appear"));
    new MutationObserver(() => {
      if (document.querySelectorAll(".dose").length === 10)
        requestAnimationFrame(() => resolve(performance.now() - start));
    }).observe(document, { subtree: true, childList: true });
    link.click();
  });

/** In the page. */
const forgetTitles = async () => (await (await import("/app/session.js")).resume()).forgetCards();

/** The time of each case. @param {import("playwright-core").Browser} chromium @param {() => Promise<string>} signInLink */
async function visit(chromium, signInLink) {
  const times = [];
  for (const hasTitles of Object.values(CASES)) {
    const page = await chromium.newPage({ locale: "en-GB", reducedMotion: "reduce", serviceWorkers: "block" });
    await page.goto(await signInLink());
    const patient = page.getByRole("link", { name: "Ann Example" });
    await patient.waitFor({ timeout: 60_000 });
    if (!hasTitles) await page.evaluate(forgetTitles);
    await page.waitForTimeout(PAUSE_MS);
    times.push(await patient.evaluate(timedClick));
    await page.close();
  }
  return times;
}

/** @param {number[]} all */
const median = (all) => all.sort((a, b) => a - b)[all.length >> 1];

/** @param {string} root */
async function measure(root) {
  const baseline = await distantNetwork(process.env.CARECORD_BASELINE_BIN, mkdtempSync(`${root}/`), 7150);
  const current = await distantNetwork(process.env.CARECORD_BIN, mkdtempSync(`${root}/`), 7250);
  const [chromium, rounds] = [await browser(), []];
  while (rounds.length < ROUNDS) rounds.push([await visit(chromium, baseline), await visit(chromium, current)]);
  await chromium.close();
  const results = Object.keys(CASES).map((name, at) => {
    const [before, now] = [0, 1].map((side) => Math.round(median(rounds.map((it) => it[side][at]))));
    const text = `${name}: ${now} ms, ${(now / before).toFixed(2)} of the baseline's ${before} ms`;
    return { text, wrong: now > RATIO_MAX * before ? [`too slow ${text}`] : [] };
  });
  return { figure: results.map((it) => it.text).join("; "), wrong: results.flatMap((it) => it.wrong) };
}

/** Runs this script again on the doctor's host. */
function onTestHosts() {
  const root = mkdtempSync(`${tmpdir()}/carecord-distance-`);
  const hosts = fileURLToPath(new URL("distance/hosts.sh", import.meta.url));
  process.exitCode = spawnSync(hosts, [ROUND_TRIP_MS, ...process.argv, root], { stdio: "inherit" }).status ?? 1;
  rmSync(root, { recursive: true });
}

if (process.argv[2]) console.log(JSON.stringify(await measure(process.argv[2])));
else onTestHosts();
