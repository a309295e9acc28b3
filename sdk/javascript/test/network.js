// A demonstration network for tests, made by the program that CARECORD_BIN names.

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { connect, encryptionKey, makeWords, secretsOf, signingKey } from "../src/index.js";
import { createHomes } from "./homes.js";

/** The program at a network's folder. */
export function commands(dir, cwd = dir, program = process.env.CARECORD_BIN ?? "carecord") {
  const options = { cwd, maxBuffer: 1 << 28 };
  options.env = { ...process.env, CARECORD_DIR: dir, CARECORD_OUTPUT: "json", CARECORD_QUIET: "true" };
  const text = async (...args) => (await promisify(execFile)(program, args, options)).stdout;
  /** One that goes on: `next()` is what it says next, and `kill()` ends it at once. */
  const start = (...args) => {
    const child = spawn(program, args, { ...options, stdio: ["ignore", "pipe", "inherit"] });
    const [lines, ended] = [createInterface(child.stdout)[Symbol.asyncIterator](), once(child, "exit")];
    const next = async (said = "") => {
      const { value, done } = await lines.next();
      if (done) throw new Error(`carecord ${args[0]} has ended`);
      return value === "}" ? JSON.parse(`${said}}`) : next(said + value);
    };
    return { next, pid: child.pid, kill: () => Promise.all([child.kill("SIGKILL"), ended]) };
  };
  return { dir, text, run: async (...args) => JSON.parse(await text(...args)), start };
}

function inNewDirectory() {
  const root = mkdtempSync(`${tmpdir()}/carecord-js-`);
  const { dir, text, run, start } = commands(`${root}/net`, root);
  const down = async () => {
    await run("network", "down");
    rmSync(root, { recursive: true });
  };
  const file = (name, content) => {
    writeFileSync(`${root}/${name}`, content);
    return name;
  };
  return { root, dir, run, text, start, file, down };
}

export async function network(...people) {
  const net = inNewDirectory();
  const { portals } = await net.run("network", "up", "--demo", "--detach");
  try {
    await createHomes(net.run);
    for (const name of people) await net.run("identity", "register", name);
  } catch (error) {
    await net.down();
    throw error;
  }
  return { ...net, url: portals[0] };
}

/** The network of `carecord portal demo`. `address` is the one that it prints. */
export async function portalDemo() {
  const net = inNewDirectory();
  const { portal, address } = await net.run("portal", "demo");
  return { ...net, url: portal.replace("localhost", "127.0.0.1"), address };
}

export const codeFor = async (url, phone) =>
  (await (await fetch(`${url}/api/outbox`)).json()).find((it) => it.to === phone).code;

export async function verified(portal, url, phone) {
  const registration = await portal.register(phone);
  return portal.verify(registration, await codeFor(url, phone));
}

export async function signUp(portal, url, phone, who = { role: "patient" }) {
  const [{ reference }, secrets] = [await verified(portal, url, phone), await secretsOf(await makeWords())];
  return { secrets, member: await portal.signUp(reference, secrets, who) };
}

export async function personOf(portal, { secrets, member }, options) {
  const identity = {
    mspId: portal.network.organisation,
    certificate: member.certificate[0],
    key: await signingKey(secrets.signing),
  };
  const person = await connect(
    portal.transport,
    { id: member.id, identity, keys: [await encryptionKey(await secrets.encryption(0))] },
    options,
  );
  await person.registerKey();
  return person;
}
