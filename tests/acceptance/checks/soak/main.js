// Takes the network of soak.sh through busy, trickling and quiet periods, and prints the verdict as one line of JSON.
// Options: --hours=N simulated hours or --real-minutes=N, and --plant-leaks, which only soak.sh reads.
// The file that SOAK_SAMPLES names gets the readings of each quiet period, as a line of JSON.

import { appendFileSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { parseArgs } from "node:util";
import { eventually, RealClock, SkippingClock } from "./clock.js";
import { isDatabaseLog, judge, kindOf } from "./judge.js";
import { storeAndOpen, syncDelivers, WORK } from "./load.js";
import { fileSizes, MEMBERS, readAll, servers, start } from "./network.js";
import { isAtWork, watchHeap } from "./processes.js";
import { alertsAndGaps, startPrometheus } from "./prometheus.js";
import { Tab } from "./tab.js";

/** @import { Quiet, Reading } from "./judge.js" */

/** A cycle is a day, or less in a run that would have fewer than these. */
const CYCLES_MIN = 6;
const WARM_UP_CYCLES = 2;
/** A real warm-up needs work, but no long silences. Each of the allocator's arenas must have seen a busy period. */
const REAL_WARM_UP = { cycles: 5, seconds: 30 };
/** How often each kind of work is done in a busy period. */
const BUSY_ROUNDS = 2;
/** The part of a cycle in which work trickles in. The rest is quiet. */
const TRICKLE_SHARE = 0.25;
const READINGS = 16;
const GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;
/** A database keeps two diagnostic logs, and begins a new one at 1 MiB. */
const DATABASE_LOG_BYTES_MAX = 3 << 20;
const LISTENERS = ["Rust listener", "JavaScript listener"];

const { values: options } = parseArgs({
  options: { hours: { type: "string" }, "real-minutes": { type: "string" }, "plant-leaks": { type: "boolean" } },
});
const isReal = "real-minutes" in options;
const runSeconds = isReal ? Number(options["real-minutes"]) * 60 : Number(options.hours) * 3600;

startPrometheus();
process.env.LD_PRELOAD = process.env.SOAK_PRELOAD;
const asClerk = ["Insurer", "clerk", "plan.json"];
const watched = [
  ...servers(),
  start(LISTENERS[0], process.env.SOAK_LISTENER, "print-events", ...asClerk),
  start(LISTENERS[1], process.execPath, "--expose-gc", `${import.meta.dirname}/listener.js`, ...asClerk),
];
for (const { pid } of watched) watchHeap(pid);
// One refresh of the inbox is over a hundred calls. After each skip, they would cost more than the rest of the network.
const tab = await Tab.open(isReal ? "inbox" : "schedule");
const work = [...WORK, () => tab.readChart()];
const clock = isReal ? new RealClock() : new SkippingClock(process.env.SOAK_CLOCK, activities());

/** @returns {import("./clock.js").Activities} */
function activities() {
  const orderers = watched.filter(({ name }) => name.endsWith(" orderer"));
  const others = watched.filter((server) => !orderers.includes(server));
  return {
    orderers: orderers.map((orderer) => () => isAtWork(orderer.pid)),
    others: () => tab.isWaiting || others.some(({ pid }) => isAtWork(pid)),
  };
}

/** @param {number} seconds */
async function passUntil(seconds) {
  while (clock.now() < seconds) await clock.step();
}

/** @param {() => Promise<unknown>} kind */
async function busyWith(kind) {
  for (let round = 0; round < BUSY_ROUNDS; round++) await kind();
}

/** @param {number} seconds @returns {Promise<Quiet>} */
async function cycle(seconds) {
  await Promise.all(work.map(busyWith));
  const trickleBegins = clock.now();
  for (const [index, kind] of work.entries()) {
    await kind();
    await passUntil(trickleBegins + (seconds * TRICKLE_SHARE * (index + 1)) / work.length);
  }
  const quiet = await quietUntil(trickleBegins + seconds);
  appendFileSync(process.env.SOAK_SAMPLES, `${JSON.stringify(quiet)}\n`);
  return quiet;
}

/** @param {number} end @returns {Promise<Quiet>} */
async function quietUntil(end) {
  const readings = [await read()];
  const before = allFileSizes();
  const begins = clock.now();
  const seconds = Math.max(end - begins, (READINGS - 1) * clock.stepSeconds);
  for (let index = 1; index < READINGS; index++) {
    // Readings at equal distances can keep step with a timer, and see only one phase of it.
    const early = index < READINGS - 1 ? (index * GOLDEN_RATIO) % 1 : 0;
    await passUntil(begins + (seconds * (index - early)) / (READINGS - 1));
    readings.push(await read());
  }
  const growth = allFileSizes();
  for (const [path, bytes] of Object.entries(before)) growth[path] = (growth[path] ?? 0) - bytes;
  return { readings, growth: Object.fromEntries(Object.entries(growth).filter(([, bytes]) => bytes !== 0)) };
}

/** @returns {Record<string, number>} */
const allFileSizes = () => Object.assign({}, ...MEMBERS.map(fileSizes));

/** @returns {Promise<Reading>} */
async function read() {
  const reading = await readAll(watched);
  reading.gauges.tab = await tab.gauges();
  Object.assign(reading.gauges.machine, {
    backups: readdirSync("backups").length,
    "temporary files": readdirSync("network-tmp").length,
    "files beside the data": Object.keys(allFileSizes()).filter((path) => kindOf(path) !== "data").length,
  });
  return { ...reading, seconds: clock.now() };
}

/** @param {string} listener */
const eventsHeardBy = (listener) => readFileSync(`${listener}.log`, "utf8").split("ClaimChanged").length - 1;

/** A process that has stopped working is flat too. So each must still do its work. @param {string[]} earlierBackups */
async function whatNoLongerWorks(earlierBackups) {
  const wrong = [];
  const requests = tab.requests;
  await passUntil(clock.now() + 60);
  if (!(await eventually(() => tab.requests > requests))) wrong.push("the tab no longer asks for news");
  const heard = LISTENERS.map(eventsHeardBy);
  await Promise.all(work.map((kind) => kind()));
  for (const [index, listener] of LISTENERS.entries()) {
    const hears = () => eventsHeardBy(listener) > heard[index];
    if (!(await eventually(hears))) wrong.push(`the ${listener} missed the last claim`);
  }
  if (!(await eventually(syncDelivers))) wrong.push("sync did not deliver the last change");
  const newBackups = readdirSync("backups").filter((name) => !earlierBackups.includes(name));
  for (const member of MEMBERS)
    if (!newBackups.some((name) => name.startsWith(member))) wrong.push(`${member} took no scheduled backup`);
  await storeAndOpen("HospitalA", "alice");
  return wrong;
}

function oversizedDatabaseLogs() {
  /** @type {Record<string, number>} */
  const sizes = {};
  for (const [path, bytes] of Object.entries(allFileSizes()))
    if (isDatabaseLog(path)) sizes[dirname(path)] = (sizes[dirname(path)] ?? 0) + bytes;
  const oversized = Object.keys(sizes).filter((database) => sizes[database] > DATABASE_LOG_BYTES_MAX);
  return oversized.map((database) => `the diagnostic logs of ${database} have ${sizes[database]} bytes`);
}

writeFileSync(process.env.SOAK_SAMPLES, "");
const cycles = Math.max(CYCLES_MIN, Math.round(runSeconds / 86_400));
const cycleSeconds = runSeconds / cycles;
const periods = [];
const warmUp = isReal ? REAL_WARM_UP : { cycles: WARM_UP_CYCLES, seconds: cycleSeconds };
for (let index = 0; index < warmUp.cycles; index++) periods[0] = await cycle(warmUp.seconds);
const warm = { seconds: clock.now(), skips: clock.skips, backups: readdirSync("backups") };
for (let index = 0; index < cycles; index++) periods.push(await cycle(cycleSeconds));
const hours = ((clock.now() - warm.seconds) / 3600).toFixed(1);
const time = isReal ? `${hours} real hours` : `${hours} simulated hours in ${clock.skips - warm.skips} skips`;

const { wrong, memory, idle, blocks } = judge(periods);
wrong.push(...oversizedDatabaseLogs());
wrong.push(...(await whatNoLongerWorks(warm.backups).catch((error) => [`at the end, ${error.message}`])));
const { critical, warning, unscraped } = await alertsAndGaps(watched);
for (const alert of critical) wrong.push(`the critical alert ${alert} fired`);
for (const name of unscraped) wrong.push(`Prometheus did not scrape ${name}`);
wrong.push(...(await tab.close()));

const [most] = memory.toSorted((a, b) => b.grown / b.allowed - a.grown / a.allowed);
const figure = [
  `${time}: ${wrong.length} violations in ${watched.length} processes and a tab`,
  `nearest to its limit is the ${most.resource} of ${most.name}, with ${most.grown} of ${most.allowed} KiB`,
  `${blocks.sent} blocks sent for ${blocks.committed} committed`,
  `at most ${idle.perDay} transactions a day on an idle channel`,
  `${critical.size} critical alerts, and ${warning.size ? `the warnings ${[...warning].join(", ")}` : "no warning"}`,
].join("; ");
console.log(JSON.stringify({ figure, wrong }));
