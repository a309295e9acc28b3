// Four hospitals on the hosts of `hosts.sh`. The first has a home channel, and the fourth has the visiting doctor and the portal.

import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { pause } from "../../../sdk/javascript/src/wire/patience.js";
import { commands } from "../../../sdk/javascript/test/network.js";

const HOSTS = [1, 2, 3, 4];
const HOME = ["Hospital1", "--witness", "Hospital2,Hospital3"];
/** A witness can accept only once the proposal has reached it. */
const [ACCEPT_TRIES, ACCEPT_PAUSE_MS] = [30, 1000];

/** Returns a function that makes a sign-in link for the doctor. @param {string} program @param {string} root an empty directory @param {number} firstPort */
export async function distantNetwork(program, root, firstPort) {
  /** @param {number} host @param {string[]} args */
  const at = (host, ...args) => commands(`${root}/${host}`, root, "ip").run("netns", "exec", host, program, ...args);
  for (const host of HOSTS) {
    const place = ["--host", `10.77.0.${host}`, "--first-port", firstPort, ...(host < 4 ? ["--orderer"] : [])];
    await at(host, "org", "new", `Hospital${host}`, ...place, "--out", `${host}.card`);
  }
  const cards = HOSTS.map((host) => `${host}.card`);
  const { words } = await at(1, "network", "draft", ...cards, "--channel", "care", "--out", "care.network");
  await Promise.all(HOSTS.map((host) => at(host, "network", "join", "care.network", "--words", words)));
  /** @param {number} host @returns {Promise<unknown>} */
  const accept = (host, tries = ACCEPT_TRIES) =>
    pause(ACCEPT_PAUSE_MS)
      .then(() => at(host, "home", "accept", ...HOME))
      .catch((error) => (tries > 1 ? accept(host, tries - 1) : Promise.reject(error)));
  await Promise.all([at(1, "home", "create", ...HOME), accept(2), accept(3)]);
  await at(4, "identity", "register", "visitor", "--role", "practitioner");
  await at(1, "identity", "register", "author", "--role", "practitioner");
  await at(1, "identity", "register", "patient", "--role", "patient");
  const fill = fileURLToPath(new URL("fill.js", import.meta.url));
  await promisify(execFile)("ip", ["netns", "exec", "1", process.execPath, fill, root]);
  await at(4, "portal", "add", "Hospital4");
  return async () => (await at(4, "portal", "open", "--as", "visitor")).link;
}
