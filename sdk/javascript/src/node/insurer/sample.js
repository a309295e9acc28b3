// A small network for a program's tests.

import { execFile } from "node:child_process";
import { rmSync } from "node:fs";
import { promisify } from "node:util";
import { CarecordError } from "../../error.js";
import { jsonIn, object, text } from "../../formats/json.js";

/** A hospital, an insurer, a plan and claims that wait, as `connect` takes them; by the program that CARECORD_BIN names, or `carecord`. */
export async function startNetwork() {
  /** @type {{ network: string, user: string, plans: string[] }} */
  const { network, user, plans } = JSON.parse(await carecord("network", "sample"));
  /** Stops it, and removes it. */
  const stop = () => carecord("network", "down", "--dir", network).then(() => rmSync(network, { recursive: true }));
  return { network, user, plans, stop };
}

/** @param {string[]} args */
async function carecord(...args) {
  try {
    return (await promisify(execFile)(process.env.CARECORD_BIN ?? "carecord", [...args, "-o", "json", "--quiet"]))
      .stdout;
  } catch (error) {
    const { code, cause, hint } = object(jsonIn(Object(error).stderr ?? ""));
    if (code) throw new CarecordError(text(code), text(cause), { hint: text(hint) });
    const where = "put carecord on the path, or name it in CARECORD_BIN";
    throw new CarecordError("CR-CLI-002", Object(error).message, { class: "NOT_FOUND", hint: where });
  }
}
