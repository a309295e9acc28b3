// portal-blind: after both stories, what only people may know is looked for in the portal's memory and on all disks.

import { openSync, readFileSync, readSync } from "node:fs";
import { base64, hex, secretsOf } from "../../sdk/javascript/src/index.js";
import { check } from "./stage.js";
import { configureBilling } from "./stories/claims.js";
import { firstDay } from "./stories/patient.js";
import { days } from "./stories/roles.js";

/** The portal does know these, so a search that misses them sees nothing. */
const KNOWN = { memory: "+447700900100", disk: "Trial Clinician" };

function* memoryOf(pid) {
  const memory = openSync(`/proc/${pid}/mem`);
  for (const [, from, to] of readFileSync(`/proc/${pid}/maps`, "utf8").matchAll(/^(\w+)-(\w+) rw/gm)) {
    const region = Buffer.alloc(Number(BigInt(`0x${to}`) - BigInt(`0x${from}`)));
    yield region.subarray(0, readSync(memory, region, 0, region.length, BigInt(`0x${from}`)));
  }
}

await check(async (stage) => {
  const { dir, run, file } = stage.net;
  await configureBilling(stage);
  const { signing, encryption } = await secretsOf((await firstDay(stage)).words.split(" "));
  await days(stage, 0);
  const keys = [signing.slice(36, 68), await encryption(0)];
  const canaries = [...stage.secrets, ...keys.flatMap((key) => [hex(key), base64(key)])];
  const found = new Set();
  for (const region of memoryOf(readFileSync(`${dir}/portals/HospitalA/pid`, "utf8").trim())) {
    for (const canary of [...canaries, ...keys, KNOWN.memory]) if (region.includes(canary)) found.add(canary);
  }
  await run("network", "down");
  const onDisk = (terms, ...more) =>
    run(
      "debug",
      "scan",
      "--terms",
      file("terms", terms.map((it) => `canary: ${it}`).join("\n")),
      ...more,
      "--show",
    ).then(
      () => "",
      (error) => error.stdout + error.stderr,
    );
  if (!found.delete(KNOWN.memory) || !(await onDisk([KNOWN.disk])).includes("staff"))
    stage.wrong.push("the search is blind");
  const onDisks = await onDisk(stage.secrets, "--keys", file("keys", keys.map(hex).join("\n")));
  stage.wrong.push(...Array.from(found, (it) => `in memory: ${it}`), ...(onDisks ? [onDisks] : []));
  return `${canaries.length} canaries: ${stage.wrong.length} findings in memory, on disks and in logs, or among ${stage.requests} requests`;
});
