// Finds the home channels, and the channel that has a patient or an object (decision 71).

import { unreachable, untrusted } from "../error.js";
import { agreed, signedByOwn } from "../health/agreed.js";
import { call, parsed } from "../health/contracts.js";
import { unlessOlderPeer } from "../health/refusals.js";
import { Cache } from "./cache.js";
import { homeName } from "./names.js";
import { channelWith, has } from "./search.js";
import { lastMove } from "./settled.js";

/** @import { Gateway } from "../gateway.js" */
/** @import { Home } from "../health/model.js" */
/** @import { Wanted } from "./search.js" */
/** @import { Located } from "./target.js" */

const LIST = "homes:List";

/** Each method takes a gateway of the main channel that does not route. */
export class Locator {
  #caller;
  /** @type {Cache<Home[]>} */
  #homes = new Cache();
  /** @type {Cache<string | undefined>} */
  #channels = new Cache();
  /** The home channels on which the caller has found something. Objects are looked for there first. @type {Set<string>} */
  #visited = new Set();
  /** @type {string | undefined} */
  #lastMove;

  /** @param {string} caller the caller's id */
  constructor(caller) {
    this.#caller = caller;
  }

  knowsHomes = () => Boolean(this.#homes.last(LIST)?.length);

  /** @param {Gateway} main */
  homes = (main, reload = false) => this.#homes.get(LIST, () => this.#list(main), reload);

  /**
   * The home channel that has it. Nothing means the main channel.
   * @param {Gateway} main @param {Located} target @param {{ reload?: boolean, refusedBy?: string }} [options]
   * @returns {Promise<Home | undefined>}
   */
  async locate(main, target, { reload = false, refusedBy } = {}) {
    if (target.by === "hospital") return this.ofOwnHospital(main, await this.homes(main, true));
    const homes = await this.homes(main, Boolean(refusedBy));
    if (!homes.length) return undefined;
    const [key, find] =
      target.by !== "object"
        ? [target.id, () => channelOf(main, target.id)]
        : [`${target.kind} ${target.id}`, () => this.#search(main, homes, target, refusedBy)];
    const channel = await this.#channels.get(key, find, reload || Boolean(refusedBy));
    if (!channel || channel === main.transport.channel) return undefined;
    const isIt = (/** @type {Home} */ it) => it.channel === channel;
    const home = homes.find(isIt) ?? (await this.homes(main, true)).find(isIt);
    if (!home) throw unreachable(`the main channel does not list the home channel ${channel}`);
    this.#visited.add(channel);
    return home;
  }

  /** Forgets where everything is, if any patient has moved since the last call. @param {Gateway} main */
  async noteMoves(main) {
    if (!(await this.homes(main)).length) return;
    const last = await lastMove(main);
    if (last !== this.#lastMove) this.#channels = new Cache();
    this.#lastMove = last;
  }

  /** The caller's own home channel. @param {Gateway} main */
  own = (main, reload = false) => this.locate(main, { by: "patient", id: this.#caller }, { reload });

  /** A patient who has moved may still have a certificate of their former hospital. @param {Gateway} main @param {Home[]} homes */
  ofOwnHospital = async (main, homes) =>
    (await this.own(main, true)) ?? homes.find((it) => it.hospital === main.identity.mspId);

  /**
   * Fails if a record of `home` is also on a channel whose key shares that hospital keeps. With a second key-share holder, it
   * could have copied the record to a patient of its own, to make the author wrap the key for other readers.
   * @param {Gateway} main @param {Home} home @param {string} id
   */
  async checkOnlyOn(main, home, id) {
    const witnessed = (await this.homes(main)).filter((it) => it.witnesses.includes(home.hospital));
    const places = [main, ...witnessed.map((it) => main.on(it).at(it.hospital))];
    const found = await Promise.all(
      places.map((it) => has(it, { kind: "record", id }, (probe) => signedByOwn(it, probe))),
    );
    if (found.includes(true)) throw untrusted("two channels have a record with this id");
  }

  /** Forgets the channel of a patient or a record that another channel lists. @param {string} channel @param {{ id?: string, owner?: string }[]} items */
  noteListed(channel, items) {
    if (items.length) this.#visited.add(channel);
    for (const { id, owner } of items)
      for (const key of owner ? [owner, `record ${id}`] : [])
        if (this.#channels.last(key) !== channel) this.#channels.forget(key);
  }

  /** The list says whose signatures count, so two organisations must confirm each change of it. @param {Gateway} main */
  async #list(main) {
    const known = this.#homes.last(LIST) ?? [];
    const listed = (await main.evaluate(call(LIST, [])).then(parsed, unlessOlderPeer)) ?? [];
    if (JSON.stringify(listed) === JSON.stringify(known)) return known;
    /** @type {Home[]} */
    const homes = parsed(await agreed(main, call(LIST, [])));
    for (const { channel, hospital } of homes)
      if (channel !== (await homeName(main.transport.channel, hospital)))
        throw untrusted(`${channel} is not the home channel of ${hospital}`);
    return homes;
  }

  /** @param {Gateway} main @param {Home[]} homes @param {Wanted} wanted @param {string} [refusedBy] */
  async #search(main, homes, wanted, refusedBy) {
    const own = await this.own(main);
    return channelWith({ main, homes, wanted, refusedBy, own, caller: this.#caller, visited: this.#visited });
  }
}

/** Only the caller's own gateway learns who is looked up. @param {Gateway} main @param {string} patient @returns {Promise<string | undefined>} */
const channelOf = async (main, patient) =>
  /^[0-9a-f]{32}$/.test(patient) ? parsed(await signedByOwn(main, call("homes:ChannelOf", [patient]))) : undefined;
