// life-events: a records office's tasks for patients on a home channel, first with the manual's commands and then in the portal.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readdirSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { promisify } from "node:util";
import { commands } from "../../sdk/javascript/test/network.js";
import { check } from "./stage.js";
import { officeDay } from "./stories/office.js";

const guide = (name) => readFileSync(new URL(`../../docs/guides/${name}.md`, import.meta.url), "utf8");
const blocksOf = (text) => Array.from(text.matchAll(/```sh\n(.*?)```/gs), (found) => found[1]);
/** The office's guide refers to the auditor's for this task. */
const REVIEW = blocksOf(guide("auditor"))
  .find((it) => it.includes("emergency review"))
  .replaceAll("--as auditor", "--as officer-1");
const BLOCKS = blocksOf(
  guide("records-office")
    // Only a witness approves a link, and here HospitalB is none.
    .replace("proof.txt --as registrar-b", "proof.txt --as registrar-insurer")
    .replace("## Review emergency accesses", () => `\`\`\`sh\n${REVIEW}\`\`\``),
);
/** The guide begins on the demo network, which has these people. This check needs other witnesses, so it makes its own. */
const DEMO_PEOPLE = `
for person in alice doctor-a; do carecord identity register $person; done
for officer in officer-1 officer-2; do
  carecord identity register $officer --organisation HospitalA --role auditor
  carecord office appoint $officer --as registrar-a
  carecord office appoint $officer --as registrar-b
done`;

await check(async (stage) => {
  const { net } = stage;
  const env = {
    ...process.env,
    CARECORD_DIR: net.dir,
    PATH: `${dirname(process.env.CARECORD_BIN)}:${process.env.PATH}`,
  };
  const shell = async (script) =>
    (await promisify(execFile)("bash", ["-eo", "pipefail", "-c", script], { cwd: net.root, env })).stdout;
  await net.run("home", "create", "HospitalA", "--witness", "Insurer,Research");
  await shell(DEMO_PEOPLE);
  for (const block of BLOCKS) {
    const refusal = /^# refused: (\S+)/.exec(block)?.[1];
    await (refusal ? assert.rejects(shell(block), ({ stderr }) => stderr.includes(refusal)) : shell(block));
  }
  const { actions } = await net.run("audit", "list", "--ward", "alice", "--as", "executor");
  actions.push(...(await net.run("audit", "list", "--as", "carol")).actions);
  for (const it of "hold releaseHold setRetention request addVersion withdraw linkAccount unlinkAccount review recordDeath acceptGuardian".split(
    " ",
  ))
    assert.ok(actions.includes(it), `the log lacks ${it}`);
  const verify = BLOCKS.find((it) => it.includes("sha256sum"));
  const stories = await officeDay({ stage, shell, verify, passDays: (days) => passDays(net, days) });
  return `${BLOCKS.length} recipes of the manual and ${stories} stories in the browser, on a home channel`;
});

/** Restarts the network with its clock ahead. The runner has compiled the library that does this. */
async function passDays(net, days) {
  await net.run("network", "down");
  writeFileSync(process.env.CARECORD_CLOCK, new BigInt64Array([BigInt(days * 86_400)]));
  process.env.LD_PRELOAD = process.env.CARECORD_CLOCK_LIBRARY;
  const [{ run }, links] = [commands(net.dir, net.root), `${net.dir}/portals/HospitalA/handover`];
  // A sign-in link expires by the time of its file, which the library does not shift.
  const later = Date.now() / 1000 + days * 86_400;
  net.run = (...args) =>
    run(...args).finally(() => readdirSync(links).map((it) => utimesSync(`${links}/${it}`, later, later)));
  await net.run("network", "up", "--detach");
}
