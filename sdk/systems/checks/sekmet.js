// The foreign EHR.

import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { freeAddress } from "../../javascript/test/ports.js";
import { PYTHON } from "./python.js";
import { atTheEnd, WORK } from "./stage.js";

/** Writes its settings; answers its address, and how its program is run. */
export async function configured(peers = {}) {
  const { port } = await freeAddress();
  const url = `http://127.0.0.1:${port}/fhir`;
  const settings = {
    base_url: url,
    host: "127.0.0.1",
    port,
    validation: { inbound: "off" },
    simulator: { enabled: false },
    log_inbound: false,
    peers,
  };
  writeFileSync(`${WORK}/settings.yaml`, JSON.stringify(settings));
  return { url, options: { cwd: WORK, env: { ...process.env, SEKMET_CONFIG: `${WORK}/settings.yaml` } } };
}

export async function sekmet() {
  const { url, options } = await configured();
  const child = spawn(`${PYTHON}/sekmet`, ["serve", "--host", "127.0.0.1"], { ...options, stdio: "ignore" });
  atTheEnd(() => child.kill("SIGKILL"));
  const text = async (method, path, body) => {
    const answer = await fetch(url + path, { method, body, headers: { "content-type": "application/fhir+json" } });
    if (!answer.ok) throw new Error(`sekmet answers ${answer.status} to ${method} ${path}: ${await answer.text()}`);
    return answer.text();
  };
  while (!(await text("GET", "/metadata").catch(() => child.exitCode !== null))) await setTimeout(200);
  const change = async (name, how) =>
    text("PUT", `/${name}`, JSON.stringify(how(JSON.parse(await text("GET", `/${name}`)))));
  /** Answers the names under which it keeps a transaction's resources. */
  const load = async (bundle) =>
    JSON.parse(await text("POST", "", bundle)).entry.map((it) =>
      it.response.location.split("/_history")[0].split("/").slice(-2).join("/"),
    );
  return { url, text, change, load };
}
