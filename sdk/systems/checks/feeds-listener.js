// feeds-listener: every acknowledged message is stored once, however often the listener is killed.

import { writeFileSync } from "node:fs";
import { FEED, gapsOf, judged, previewed, total } from "./feeds/cases.js";
import { listen, SOURCE, send, storedMessages } from "./feeds/listener.js";
import { reader } from "./reading.js";
import { allow, check, each, expect, net, patients, WORK } from "./stage.js";
import { chance } from "./stories/chance.js";

const MESSAGES = 1013;
const KILLS_MIN = 5;
const PATIENTS = Number(process.env.PATIENTS);

/** Kills the listener after every 10 to 70 acknowledgements, while the sender goes on. */
async function sendThroughKills() {
  const dice = chance(process.env.SEED || "1");
  let listener = await listen();
  let due = dice.between(10, 70);
  let kills = 0;
  let restarted = Promise.resolve();
  const restart = async (/** @type {number} */ count) => {
    await listener.kill();
    kills++;
    listener = await listen();
    due = count + dice.between(10, 70);
  };
  const { acknowledged } = await send([1, 1], (count) => {
    if (count < due) return;
    due = Number.POSITIVE_INFINITY;
    restarted = restart(count);
  });
  await restarted;
  await listener.kill();
  return { acknowledged, kills };
}

await check(async () => {
  const { acknowledged, kills } = await sendThroughKills();
  const stored = storedMessages();
  expect(kills >= KILLS_MIN, `the listener was killed only ${kills} times`);
  expect(acknowledged === MESSAGES && stored === MESSAGES, `${acknowledged} acknowledged, and ${stored} stored`);

  // The patients consent only now, and get all that was received before.
  const cases = (await previewed(FEED)).slice(0, PATIENTS);
  const people = await patients(1, cases.length);
  await allow(people);
  writeFileSync(`${WORK}/links.csv`, cases.map((one, at) => `${people[at].id},${one.identifier}\n`).join(""));
  await net.run(...SOURCE, "--once", "--patients", `${WORK}/links.csv`);
  const get = await reader(people);
  /** @type {any[]} */
  const charts = await each(people, (/** @type {any} */ person) => get(`Patient/${person.id}/$chart`));
  const verdicts = judged(cases.map((one, at) => ({ ...one, chart: charts[at], gaps: gapsOf(charts[at]) })));
  for (const { wrong, lost } of verdicts) for (const what of [...wrong, ...lost]) expect(false, what);
  expect(total(verdicts, "messages") >= cases.length, "the judge has found no messages");
  return `${acknowledged} messages acknowledged through ${kills} kills, and ${stored} stored. The charts of ${cases.length} patients have each of their ${total(verdicts, "messages")} messages once, and ${total(verdicts, "results arrived")} of ${total(verdicts, "results")} results`;
});
