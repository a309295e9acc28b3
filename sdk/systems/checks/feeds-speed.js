// feeds-speed: the listener's throughput on one connection, and its memory at ten times the sample feed.

import { readFileSync } from "node:fs";
import { listen, send, storedMessages } from "./feeds/listener.js";
import { check, expect } from "./stage.js";

const RATE_MIN = 200;
const GROWTH_MAX = 1.1;

await check(async () => {
  const { pid } = await listen();
  const residentMiB = () => Number(/RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]) / 1024;
  const first = await send([1, 1]);
  const before = residentMiB();
  const rest = await send([2, 10]);
  const after = residentMiB();
  const count = first.acknowledged + rest.acknowledged;
  const rate = Math.round(count / (first.seconds + rest.seconds));
  expect(storedMessages() === count, `${storedMessages()} of ${count} messages are stored`);
  expect(rate >= RATE_MIN, `${rate} messages a second are fewer than ${RATE_MIN}`);
  expect(after <= before * GROWTH_MAX + 2, "the memory has grown");
  return `${count} messages at ${rate} a second on one connection. ${before.toFixed(1)} MiB of memory after the feed, and ${after.toFixed(1)} MiB after ten times as much`;
});
