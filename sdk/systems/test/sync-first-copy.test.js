// A chart that `carecord sync` has only begun to copy does not pass for the whole chart.

import assert from "node:assert/strict";
import { test } from "node:test";
import { network } from "../../javascript/test/network.js";
import { eventually } from "../../javascript/test/waiting.js";
import { result } from "./ehr.js";
import { ALL, sceneOn } from "./scene.js";

const RESULTS = 80;

test("a first copy that is killed leaves a notice, which the next round removes", async (t) => {
  const net = await network("doctor-a");
  const { person, server, line, sync, names, missing } = await sceneOn(net, t);
  t.after(() => net.down());
  for (let index = 0; index < RESULTS; index++)
    server.resources.push(result(`r${index}`, "1", { code: { text: `Test ${index}` } }));

  const running = net.start(...line(), "--every", "600");
  t.after(running.kill);
  await eventually(async () => (await person.records.mine()).length > 1);
  await running.kill();
  // The notice is read first, so a copy that ends in between still counts as whole.
  const isAnnounced = (await missing()).includes("*");
  assert.ok(isAnnounced || (await names()).length === ALL.length + RESULTS);

  await sync();
  assert.deepEqual(await missing(), []);
  assert.equal((await names()).length, ALL.length + RESULTS);
});
