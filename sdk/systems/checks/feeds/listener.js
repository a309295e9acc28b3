// The listener of `carecord sync`, and an independent sender.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, renameSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { certificates } from "../../test/certificates.js";
import { PYTHON } from "../python.js";
import { atTheEnd, HERE, net, WORK } from "../stage.js";
import { FEED, ZONE } from "./cases.js";

export const SOURCE = ["sync", "mllp://127.0.0.1:0", "--name", "Feed", "--as", "doctor-a", ...ZONE];

/** @type {string[] | undefined} */
let tls;

/** Starts the listener on a free port, and tells the sender. @returns {Promise<{ pid?: number, kill(): Promise<unknown> }>} */
export async function listen() {
  tls ??= certificates(WORK);
  const listener = net.start(...SOURCE, ...tls);
  atTheEnd(listener.kill);
  const { address } = await listener.next();
  writeFileSync(`${WORK}/port.new`, address.split(":")[1]);
  renameSync(`${WORK}/port.new`, `${WORK}/port`);
  return listener;
}

/**
 * Sends copies of the sample feed, and calls `onAcknowledged` with the number of acknowledgements so far.
 * @param {[number, number]} copies The first and the last. @param {(count: number) => unknown} onAcknowledged
 * @returns {Promise<{ acknowledged: number, seconds: number }>}
 */
export async function send(copies, onAcknowledged = () => {}) {
  const line = ["-B", `${HERE}feeds/send.py`, FEED, WORK, ...copies.map(String)];
  const sender = spawn(`${PYTHON}/python`, line, { stdio: ["ignore", "pipe", "inherit"] });
  const ended = once(sender, "exit");
  atTheEnd(() => sender.kill());
  const lines = [];
  for await (const text of createInterface(sender.stdout)) onAcknowledged(lines.push(text));
  const [code] = await ended;
  if (code !== 0) throw new Error(`the sender has ended with ${code}`);
  return { acknowledged: lines.length - 1, seconds: Number(lines.at(-1)) };
}

/** The number of messages on the listener's disk. */
export const storedMessages = () =>
  readdirSync(`${net.dir}/sync/Feed/messages`, { recursive: true, withFileTypes: true }).filter(
    (entry) => entry.isFile() && /^[0-9a-f]{32}$/.test(entry.name),
  ).length;
