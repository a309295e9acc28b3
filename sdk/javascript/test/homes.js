// HOMES=all puts all patients of a test network on home channels. HOMES=mixed leaves Alice and Hospital B's patients on the main channel.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { fromFolder } from "../src/node/index.js";

export const HOMES = process.env.HOMES;

export async function createHomes(run) {
  if (!HOMES) return;
  assert.ok(["all", "mixed"].includes(HOMES), "HOMES is all or mixed");
  if (HOMES === "mixed") await run("identity", "register", "alice");
  await run("home", "create", "HospitalA", "--witness", "HospitalB,Research");
  if (HOMES === "all") await run("home", "create", "HospitalB", "--witness", "HospitalA,Research");
}

/** How many users of the directory and of its portals are on a home channel. */
export async function patientsAtHome(dir) {
  const read = (under, pattern) =>
    readdirSync(`${dir}/${under}`, { recursive: true })
      .filter((it) => pattern.test(it))
      .map((it) => readFileSync(`${dir}/${under}/${it}`, "utf8").trim());
  const members = read("portals", /\/patients\/\w+\.json$/).map((it) => JSON.parse(it).id);
  const { contracts, gateway } = await fromFolder(dir, "registrar-a");
  const ids = [...read("organizations", /\/subject\.id$/), ...members];
  const channels = await Promise.all(ids.map((id) => contracts.homes.channelOf(id)));
  return channels.filter((it) => it !== gateway.transport.channel).length;
}
