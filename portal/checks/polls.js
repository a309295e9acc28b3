// home-polls: the cost of the first hospital's polls, and of an idle minute, in the network at CARECORD_DIR.
// Each clinician polls once a minute. So half of them share one round of the portal's questions, and a burst here has both.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { get } from "node:https";
import { text } from "node:stream/consumers";
import { setTimeout } from "node:timers/promises";
import { Portal, utf8 } from "../../sdk/javascript/src/index.js";
import { fromFolder } from "../../sdk/javascript/src/node/index.js";
import { signedIn } from "../test/polling-clinician.js";

const BURSTS = 5;
/** The portal's answers are out of date after this pause, which also gives the idle work. */
const PAUSE_MS = 31_000;
/** One in so many clinicians has a patient at a distant hospital. */
const VISITED_EVERY = 5;

const dir = process.env.CARECORD_DIR;
const read = (path) => readFileSync(path, "utf8");
const { nodes, users } = JSON.parse(read(`${dir}/network.json`));
const peers = nodes.filter((node) => node.role === "peer");
const pidIn = (file) => /\d+/.exec(read(file))[0];
const nodePids = nodes.map((node) => pidIn(node.pid_file));
const portalPid = pidIn(`${dir}/portals/H00/pid`);
const sum = (numbers) => numbers.reduce((total, number) => total + number, 0);
const median = (numbers) => numbers.toSorted((a, b) => a - b)[numbers.length >> 1];

/** Milliseconds of CPU time by thread. The kernel's figure for a whole process is too coarse. */
function threadTimes(pids) {
  const times = new Map();
  for (const pid of pids)
    for (const thread of readdirSync(`/proc/${pid}/task`)) {
      try {
        times.set(thread, Number.parseInt(read(`/proc/${pid}/task/${thread}/schedstat`), 10) / 1e6);
      } catch {
        // The thread has just ended.
      }
    }
  return times;
}

async function cost(pids, work) {
  const before = threadTimes(pids);
  const began = performance.now();
  await work();
  const ms = performance.now() - began;
  return { ms, cpuMs: sum([...threadTimes(pids)].map(([thread, time]) => time - (before.get(thread) ?? 0))) };
}

async function callsAt({ operations_address: address, operations_tls: tls }) {
  const options = {
    servername: tls.server_name,
    ca: read(tls.ca_file),
    cert: read(tls.client_certificate_file),
    key: read(tls.client_key_file),
  };
  const answer = await new Promise((resolve, reject) =>
    get(`https://${address}/metrics`, options, resolve).on("error", reject),
  );
  const series = /^grpc_server_unary_requests_received\{method="(?:Evaluate|Endorse|ProcessProposal)".* (\d+)$/gm;
  return sum([...(await text(answer)).matchAll(series)].map((match) => Number(match[1])));
}

const calls = async () => sum(await Promise.all(peers.map(callsAt)));

const portal = await Portal.at(`http://${/^listen = "(.*)"/m.exec(read(`${dir}/portals/H00/portal.toml`))[1]}`);
const names = users.map((user) => user.name).filter((name) => name.startsWith("clinician-"));
const clinicians = await Promise.all(names.map((name) => signedIn(dir, portal, name)));
const [near, far] = await Promise.all(["near-0001", "far-0001"].map((name) => fromFolder(dir, name)));
const terms = { verbs: ["read"], purposes: ["TREAT"], until: Math.floor(Date.now() / 1000) + 86_400 };
await near.consent.give({ grantee: { role: "practitioner", org: "H00MSP" }, ...terms });
const visitors = clinicians.filter((_, number) => number % VISITED_EVERY === 0);
for (const { id } of visitors) await far.consent.give({ grantee: { subject: id }, ...terms });
await near.records.add(utf8("letter"));
await far.records.add(utf8("letter"));
for (const clinician of clinicians) await clinician.hasNews();
await setTimeout(PAUSE_MS);

const idleRates = [];
const polls = [];
for (let burst = 0; burst < BURSTS; burst++) {
  const idle = await cost(nodePids, () => setTimeout(PAUSE_MS));
  const idleRate = idle.cpuMs / idle.ms;
  idleRates.push(idleRate);
  const half = clinicians.filter((_, number) => number % 2 === burst % 2);
  const before = await calls();
  const { ms, cpuMs } = await cost([...nodePids, portalPid], () => Promise.all(half.map((one) => one.hasNews())));
  polls.push({ calls: ((await calls()) - before) / half.length, cpuMs: (cpuMs - idleRate * ms) / half.length });
}

// Cheap polls count only if they find what is new.
await far.records.add(utf8("a result"));
const news = await Promise.all(clinicians.map((clinician) => clinician.hasNews()));
assert.deepEqual(
  news,
  clinicians.map((clinician) => visitors.includes(clinician)),
);
console.log(
  JSON.stringify({
    poll_calls: median(polls.map((poll) => poll.calls)),
    poll_cpu_ms: median(polls.map((poll) => poll.cpuMs)),
    idle_cpu_ms: (60_000 * sum(idleRates)) / BURSTS / peers.length,
  }),
);
process.exit(0);
