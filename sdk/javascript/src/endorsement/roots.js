// The organisations' CA certificates, pinned at first use. They change only when two pinned organisations sign the change (decision 44).

import { CarecordError, untrusted } from "../error.js";
import { endorsedAt } from "./answer.js";
import { rootsIn } from "./organisations.js";
import { fromTwo, isForged } from "./quorum.js";

/** @import { Gateway, Identity } from "../gateway.js" */
/** @import { Roots } from "./organisations.js" */
/** @typedef {{ load(): string | null | undefined, save(text: string): void }} PinStore keeps the pins of one portal between sessions; they are public */
/** @typedef {Roots & { channel: string }} Pins */

/** After this time the configuration is read again, so that revocations and removed organisations take effect. */
const FRESH_MS = 5 * 60_000;

export class TrustRoots {
  #channel;
  #orgs;
  #store;
  /** @type {Pins | undefined} */
  #pins;
  #readAt = Number.NEGATIVE_INFINITY;
  /** @type {WeakMap<Identity, Promise<Roots>>} */
  #reading = new WeakMap();

  /** @param {string} channel the main channel @param {string[]} orgs whose peers the portal offers @param {PinStore} [store] */
  constructor(channel, orgs, store) {
    this.#channel = channel;
    this.#orgs = orgs;
    this.#store = store;
  }

  /** The roots as they were confirmed within the last five minutes. @param {Gateway} gateway @returns {Promise<Roots>} */
  async current(gateway) {
    return this.#pins && Math.abs(Date.now() - this.#readAt) < FRESH_MS ? this.#pins : this.refresh(gateway);
  }

  /** Reads the configuration now. @param {Gateway} gateway */
  refresh(gateway) {
    const { identity } = gateway;
    const reading = this.#reading.get(identity) ?? this.#read(gateway).finally(() => this.#reading.delete(identity));
    this.#reading.set(identity, reading);
    return reading;
  }

  /** @param {Gateway} gateway */
  async #read(gateway) {
    const pinned = this.#pinned();
    if (pinned && pinned.channel !== this.#channel) throw changed("the portal names another channel than before");
    const read = await this.#confirmed(gateway, pinned).catch((error) => {
      throw pinned && isForged(error) ? changed("two pinned organisations do not confirm the configuration") : error;
    });
    // Peers that lag must not bring an older configuration back.
    const before = this.#pinned();
    this.#pins = before && before.sequence >= read.sequence ? before : { ...read, channel: this.#channel };
    this.#readAt = Date.now();
    this.#store?.save(JSON.stringify(this.#pins));
    return this.#pins;
  }

  /** @param {Gateway} gateway @param {Pins | undefined} pinned */
  async #confirmed(gateway, pinned) {
    const ask = async (/** @type {string} */ org) => {
      const call = { chaincode: "cscc", args: ["GetChannelConfig", this.#channel] };
      const { result, isSigned } = await endorsedAt(gateway, org, call, this.#channel);
      if (!(await isSigned(pinned ?? rootsIn(result)))) throw notSigned(org);
      return rootsIn(result);
    };
    const known = pinned ? Object.keys(pinned.organisations) : this.#orgs;
    const orgs = [...new Set([gateway.identity.mspId, ...this.#orgs])].filter((org) => known.includes(org));
    if (orgs.length < Math.min(known.length, 2)) throw untrusted("the portal offers too few pinned organisations");
    if (known.length === 1) return ask(orgs[0]);
    const candidates = orgs.values();
    return fromTwo(candidates, candidates, ask, (one, other) => JSON.stringify(one) === JSON.stringify(other));
  }

  /** The store comes first: another tab may have written newer pins. @returns {Pins | undefined} */
  #pinned() {
    const stored = this.#store?.load();
    return stored ? JSON.parse(stored) : this.#pins;
  }
}

/** @param {string} org */
export const notSigned = (org) => untrusted(`the answer is not signed by a peer of ${org}`);

/** @param {string} cause */
const changed = (cause) =>
  new CarecordError("CR-POR-011", cause, {
    class: "DATA_LOSS",
    hint: "ask your hospital whether its network was set up again before you delete the pinned certificates",
  });
