// What a folder says of its network: its users, and the peers of each channel.

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { textOf } from "../bytes.js";
import { CarecordError } from "../error.js";
import { membersOf, valueIn } from "../wire/config.js";
import { Message } from "../wire/protobuf.js";

/** @import { Peer } from "./grpc.js" */
/** @typedef {Record<string, string>} Entry of `network.json` */
/** @typedef {{ name: string, organisations: string[], genesis_file: string }} Channel */

const [WHOLE_NETWORK, ONE_HOST] = ["carecord.network/v1", "carecord.network/v2"];

export class Folder {
  /** @type {{ schema: string, users: Entry[], nodes: Entry[], channels: Channel[] }} */
  #file;

  /** @param {string} dir of a whole network, or of one host */
  constructor(dir) {
    this.dir = dir;
    if (!existsSync(this.path("network.json"))) throw unknown(`there is no network in ${dir}`);
    this.#file = JSON.parse(this.text("network.json"));
    if (![WHOLE_NETWORK, ONE_HOST].includes(this.#file.schema))
      throw unknown(`the folder has the form ${this.#file.schema}`, "take a newer version of this package");
  }

  /** @param {string[]} parts */
  path = (...parts) => resolve(this.dir, ...parts);

  /** @param {string} path */
  text = (path) => readFileSync(this.path(path), "utf8");

  /** @param {string} name as for `--as` */
  user(name) {
    const [user, ...namesakes] = this.#file.users.filter((it) =>
      [it.name, `${it.name}@${it.organisation}`].includes(name),
    );
    if (user && !namesakes.length) return user;
    throw unknown(`the network has no one user "${name}"`, "NAME@ORGANISATION tells namesakes apart");
  }

  /** @param {string} [name] the first if not given */
  channel(name) {
    const channel = this.#file.channels.find((it) => it.name === (name ?? it.name));
    if (!channel) throw unknown(`the network has no channel "${name}"`);
    return channel;
  }

  /** @param {string} parent */
  circles = (parent) => this.#file.channels.filter((it) => it.name.startsWith(`${parent}-circle-`));

  /** By MSP id, those of this folder first. @param {Channel} channel @returns {Record<string, Peer[]>} */
  peers(channel) {
    const members = this.#file.schema === ONE_HOST ? this.#members(channel) : undefined;
    const isOn = (/** @type {Entry} */ it) =>
      members ? Object.hasOwn(members, it.msp_id) : channel.organisations.includes(it.organisation);
    /** @type {Record<string, Peer[]>} */
    const here = {};
    for (const it of this.#file.nodes.filter((it) => it.role === "peer" && isOn(it))) {
      const peer = { address: it.address, dialled: it.local_address ?? undefined, serverName: it.tls_server_name };
      here[it.msp_id] = [...(here[it.msp_id] ?? []), { ...peer, ca: this.text(it.tls_ca_file) }];
    }
    const all = Object.entries(members ?? {}).map(([org, anchors]) => [
      org,
      distinct([...(here[org] ?? []), ...anchors]),
    ]);
    return { ...here, ...Object.fromEntries(all.filter(([, peers]) => peers.length)) };
  }

  /** The anchor peers in the newest configuration that the host has verified and kept. @param {Channel} channel */
  #members({ genesis_file: genesis }) {
    const kept = this.path(genesis.replace(/\.block$/, ".config"));
    const numbers = (existsSync(kept) ? readdirSync(kept) : []).flatMap((it) => /^\d+(?=\.block$)/.exec(it) ?? []);
    const newest = numbers.length ? `${kept}/${Math.max(...numbers.map(Number))}.block` : this.path(genesis);
    const root = new Message(new Uint8Array(readFileSync(newest))).at(2, 1, 1, 2, 1, 2);
    return Object.fromEntries(membersOf(root).map(anchorsOf));
  }
}

/** @param {Peer[]} peers */
const distinct = (peers) => peers.filter((peer) => peer === peers.find((it) => it.address === peer.address));

/** @param {Message} member a `common.ConfigGroup` @returns {[string, Peer[]]} */
function anchorsOf(member) {
  const msp = valueIn(member, "MSP").at(2);
  const ca = [...msp.all(9), ...msp.all(10)].map(textOf).join("\n");
  const anchors = valueIn(member, "AnchorPeers").messages(1);
  return [msp.text(1), anchors.map((it) => ({ address: `${it.text(1)}:${it.number(2)}`, serverName: it.text(1), ca }))];
}

/** @param {string} cause @param {string} [hint] */
export const unknown = (cause, hint) => new CarecordError("CR-CLI-002", cause, { class: "NOT_FOUND", hint });
