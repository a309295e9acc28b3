// A person of a network's folder, as the commands know them.

import { existsSync, readFileSync } from "node:fs";
import { random, unpem } from "../bytes.js";
import { hmac } from "../crypto/hash.js";
import { signingKey, signingKeyIn } from "../crypto/signature.js";
import { encryptionKey, encryptionKeyIn } from "../crypto/x25519.js";
import { connect } from "../health/person.js";
import { direct } from "./grpc.js";
import { Folder, unknown } from "./network.js";
import { readPair } from "./pair.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { Options } from "../health/person.js" */
/** @import { Entry } from "./network.js" */
/**
 * All that is asked of somebody's two private keys, so that an HSM or a key service can hold them.
 * @typedef {object} Keys
 * @property {(digest: Bytes) => Uint8Array | Promise<Uint8Array>} sign a SHA-256 digest with the certificate's ECDSA key: DER, or the two numbers side by side
 * @property {(other: Bytes) => Uint8Array | Promise<Uint8Array>} agree X25519 of the encryption key and another's public key
 */

/**
 * @param {string} dir of a whole network, or of one host @param {string} name as for `--as`
 * @param {Options & { channel?: string, keys?: Keys }} [options]
 */
export async function fromFolder(dir, name, options = {}) {
  const folder = new Folder(dir);
  const [user, channel] = [folder.user(name), folder.channel(options.channel)];
  const tls = readPair(folder.path(user.tls_certificate_file), folder.path(user.tls_key_file));
  const transport = direct(channel.name, folder.peers(channel), tls);
  // Read at each use, because a circle can be created while a program runs.
  if (!channel.name.includes("-circle-"))
    transport.circles = () => circlesOf(new Folder(dir), channel.name, user.msp_id);
  return connect(transport, await walletOf(folder, user, options.keys), options);
}

/** @param {Folder} folder @param {string} parent @param {string} org */
const circlesOf = (folder, parent, org) =>
  folder
    .circles(parent)
    .map((it) => ({ channel: it.name, members: Object.keys(folder.peers(it)) }))
    .filter((it) => it.members.includes(org));

/** An administrator acts by the certificate alone, and has neither id nor encryption key. @param {Folder} folder @param {Entry} user @param {Keys} [held] */
async function walletOf(folder, user, held) {
  const beside = (/** @type {string} */ name) => folder.path(user.certificate_file, "../../../carecord", name);
  const read = (/** @type {string} */ name) =>
    existsSync(beside(name)) ? [new Uint8Array(readFileSync(beside(name)))] : [];
  const id = existsSync(beside("subject.id")) ? folder.text(beside("subject.id")).trim() : "";
  if (!id && user.role && user.role !== "hospital-admin")
    throw unknown(`${user.name} is not registered`, `carecord identity register ${user.name}`);
  const [mspId, certificate] = [user.msp_id, folder.text(user.certificate_file)];
  if (held) {
    const key = signingKeyIn((digest) => held.sign(digest), unpem(certificate));
    return { id, identity: { mspId, certificate, key }, keys: [await encryptionKeyIn((other) => held.agree(other))] };
  }
  const secrets = ["encryption.key", "encryption.former"].flatMap(read);
  const keys = await Promise.all((secrets.length ? secrets : [random(32)]).map(encryptionKey));
  keys[0].retired = read("ids.secret")[0];
  const pair = readPair(folder.path(user.certificate_file), folder.path(user.key_file));
  return {
    id,
    identity: { mspId, certificate: pair.cert, key: await signingKey(unpem(pair.key)) },
    keys,
    decisions: read("decisions.key")[0] ?? (secrets[0] && (await hmac(secrets[0], ["carecord-decision-key-v1"]))),
  };
}
