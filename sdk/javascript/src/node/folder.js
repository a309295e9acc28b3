// A person of a network's folder, as the commands know them.

import { existsSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { random, unpem } from "../bytes.js";
import { hmac } from "../crypto/hash.js";
import { signingKey } from "../crypto/signature.js";
import { encryptionKey } from "../crypto/x25519.js";
import { CarecordError } from "../error.js";
import { connect } from "../health/person.js";
import { direct } from "./grpc.js";

/** @typedef {Record<string, string>} Entry of `network.json` */
/** @typedef {{ schema: string, users: Entry[], nodes: Entry[], channels: { name: string, organisations: string[] }[] }} NetworkFile */

const WHOLE_NETWORK = "carecord.network/v1";

/** @param {string} dir of a whole network @param {string} name as for `--as` @param {{ channel?: string, patienceMs?: number }} [options] */
export async function fromFolder(dir, name, options = {}) {
  if (!existsSync(resolve(dir, "network.json"))) throw unknown(`there is no network in ${dir}`);
  /** @type {NetworkFile} */
  const file = JSON.parse(text(resolve(dir, "network.json")));
  if (file.schema !== WHOLE_NETWORK)
    throw unknown(`the folder has the form ${file.schema}`, "on one host of several, use `direct` or `Portal`");
  const [user, ...namesakes] = file.users.filter((it) => [it.name, `${it.name}@${it.organisation}`].includes(name));
  if (!user || namesakes.length)
    throw unknown(`the network has no one user "${name}"`, "NAME@ORGANISATION tells namesakes apart");
  const channel = file.channels.find((it) => it.name === (options.channel ?? it.name));
  if (!channel) throw unknown(`the network has no channel "${options.channel}"`);
  const peers = file.nodes
    .filter((it) => it.role === "peer" && channel.organisations.includes(it.organisation))
    .map((it) => [
      it.msp_id,
      { address: it.address, dialled: it.local_address, serverName: it.tls_server_name, ca: text(it.tls_ca_file) },
    ]);
  const tls = { cert: text(user.tls_certificate_file), key: text(user.tls_key_file) };
  return connect(direct(channel.name, Object.fromEntries(peers.reverse()), tls), await walletOf(user), options);
}

/** An administrator acts by the certificate alone, and has neither id nor encryption key. @param {Entry} user */
async function walletOf(user) {
  const beside = (/** @type {string} */ name) => resolve(user.certificate_file, "../../../carecord", name);
  const secrets = ["encryption.key", "encryption.former"]
    .map(beside)
    .filter(existsSync)
    .map((path) => new Uint8Array(readFileSync(path)));
  if (!existsSync(beside("subject.id")) && user.role && user.role !== "hospital-admin") {
    throw unknown(`${user.name} is not registered`, `carecord identity register ${user.name}`);
  }
  return {
    id: existsSync(beside("subject.id")) ? text(beside("subject.id")).trim() : "",
    identity: {
      mspId: user.msp_id,
      certificate: text(user.certificate_file),
      key: await signingKey(unpem(text(user.key_file))),
    },
    keys: await Promise.all((secrets.length ? secrets : [random(32)]).map(encryptionKey)),
    decisions: existsSync(beside("decisions.key"))
      ? new Uint8Array(readFileSync(beside("decisions.key")))
      : secrets[0] && (await hmac(secrets[0], ["carecord-decision-key-v1"])),
  };
}

/** @param {string} path */
const text = (path) => readFileSync(path, "utf8");

/** @param {string} cause @param {string} [hint] */
const unknown = (cause, hint) => new CarecordError("CR-CLI-002", cause, { class: "NOT_FOUND", hint });
