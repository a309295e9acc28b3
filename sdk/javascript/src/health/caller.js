// Somebody who acts on the health contracts: their calls, their keys, and the vaults as they reach them.

import { hex } from "../bytes.js";
import { hmac, sha256 } from "../crypto/hash.js";
import { isOutOfService, untrusted } from "../error.js";
import { Gateway } from "../gateway.js";
import { mainOf } from "../routing/names.js";
import { Submission } from "../submission.js";
import { Tally } from "../tally.js";
import { Vault } from "../vault.js";
import { enough, patiently } from "../wire/patience.js";
import { agreed, crossChecked, evaluated } from "./agreed.js";
import { grouped } from "./chart.js";
import { call, contracts, parsed } from "./contracts.js";
import { actFor } from "./guardians.js";
import { unlessWrongChannel } from "./refusals.js";
import { verified } from "./registration.js";
import { withPlan } from "./unfinished.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { EncryptionKey } from "../crypto/x25519.js" */
/** @import { Committed } from "../gateway.js" */
/** @import { Located } from "../routing/target.js" */

/** Its hash is a public key to which nobody has the private one. */
const NOBODYS_KEY = "carecord-own-secret-v1";

export class Caller {
  /** @param {Gateway} gateway @param {string} id @param {string} kid @param {EncryptionKey[]} keys the present one, then the one before */
  constructor(gateway, id, kid, keys) {
    this.gateway = gateway;
    this.id = id;
    this.kid = kid;
    this.keys = keys;
    this.org = gateway.identity.mspId;
    const submit = (/** @type {ReturnType<typeof call>} */ it) => gateway.submit(it).then(({ result }) => result);
    this.contracts = contracts({ submit, evaluate: (it) => evaluated(gateway, it) });
    /** The same, as peers of two organisations answer alike. */
    this.agreed = contracts({ submit, evaluate: (it) => agreed(gateway, it) });
  }

  /** Like `agreed`, but any two holders of a home channel may answer. It is for display: no key may depend on it. */
  get crossChecked() {
    const { gateway } = this;
    return contracts({
      submit: async (it) => (await gateway.submit(it)).result,
      evaluate: (it) => crossChecked(gateway, it),
    });
  }

  /**
   * Runs `work` on the channel that has a patient's care. The vaults and the lists of its `me` are those of that channel.
   * It runs a second time if the patient has just moved.
   * @template T @param {string} id @param {(me: this) => Promise<T>} work
   */
  forPatient(id, work) {
    return this.#pinned({ by: "patient", id }, work);
  }

  /** The same, on the channel that has an object, such as a `record`. @template T @param {string} kind @param {string} id @param {(me: this) => Promise<T>} work */
  forObject(kind, id, work) {
    return this.gateway.pinnedTo || !/^[0-9a-f]{32}$/.test(id)
      ? work(this)
      : this.#pinned({ by: "object", kind, id }, work);
  }

  /** The same, on the home channel of the caller's hospital, or else the main channel. @template T @param {(me: this) => Promise<T>} work */
  forOwnHospital(work) {
    return this.#pinned({ by: "hospital", id: this.org }, work);
  }

  /**
   * Runs `work` on each channel, with the items of that channel's patients.
   * @template I, T @param {I[]} items @param {(item: I) => string} patientOf @param {(me: this, items: I[]) => Promise<T>} work
   */
  async perChannel(items, patientOf, work) {
    const { router } = this.gateway;
    if (items.length) await router?.locator.noteMoves(this.gateway.on());
    /** @type {Map<string, string>} */
    const channels = new Map();
    for (const id of new Set(items.map(patientOf)))
      channels.set(id, (await router?.locator.locate(this.gateway.on(), { by: "patient", id }))?.channel ?? "");
    const results = [];
    for (const [channel, some] of grouped(items, (it) => channels.get(patientOf(it)) ?? "")) {
      const together = async (/** @type {this} */ me) =>
        (me.gateway.home?.channel ?? "") === channel && [await work(me, some)];
      const found = await this.#pinned({ by: "patient", id: patientOf(some[0]) }, together, false).catch(
        unlessWrongChannel,
      );
      if (found) results.push(...found);
      // One of them has just moved, and the refusal does not say who.
      else
        for (const [id, own] of grouped(some, patientOf))
          results.push(await this.forPatient(id, (me) => work(me, own)));
    }
    return results;
  }

  /**
   * A patient's channel is looked up again, because a vault cannot say that they have moved.
   * @template T @param {Located} target @param {(me: this) => Promise<T>} work
   */
  #pinned(target, work, reload = target.by === "patient") {
    const { router, pinnedTo } = this.gateway;
    if (!router || (pinnedTo?.by === target.by && pinnedTo.id === target.id)) return work(this);
    return router.pinned(this.gateway, target, (gateway) => work(this.through(gateway)), reload);
  }

  /** An operation on a patient's channel. @template T @param {string} patient @param {(me: this) => Promise<T>} work */
  operationFor(patient, work) {
    return this.operation((me) => me.forPatient(patient, work));
  }

  /**
   * Runs several calls as one operation: its error tells the effect of all that were made through the `me` that `work` is given.
   * @template T @param {(me: this) => Promise<T>} work
   */
  async operation(work) {
    const tally = new Tally(this.gateway.tally);
    try {
      return await work(this.through(this.gateway.within(tally)));
    } catch (error) {
      throw tally.fail(error);
    }
  }

  /**
   * An operation that draws ids or keys at random. After an error with an effect, the same call in this process gets the same plan.
   * @template P, T
   * @param {string} name @param {(Bytes | string)[]} parts what tells one call from another @param {() => P} makePlan
   * @param {(me: this, plan: P, isRepeat: boolean) => Promise<T>} work
   */
  async resumable(name, parts, makePlan, work) {
    const about = JSON.stringify([name, mainOf(this.gateway.transport.channel), this.id, parts.map((it) => it.length)]);
    const digest = hex(await sha256([about, ...parts]));
    return withPlan(digest, makePlan, (plan, isRepeat) => this.operation((me) => work(me, plan, isRepeat)));
  }

  /** The same person for maintenance, whose writes count for no operation. */
  aside = () => this.through(this.gateway.within(new Tally()));

  /** The same person at another gateway. @param {Gateway} gateway @returns {this} */
  through(gateway) {
    return Reflect.construct(this.constructor, [gateway, this.id, this.kid, this.keys]);
  }

  /** The same person in a circle. @param {string} channel @param {string[]} members their MSP ids */
  inCircle(channel, members) {
    const { transport, identity, patienceMs, tally } = this.gateway.on();
    const peers = Object.fromEntries(Object.entries(transport.peers).filter(([org]) => members.includes(org)));
    return this.through(new Gateway({ ...transport, channel, peers, circles: undefined }, identity, patienceMs, tally));
  }

  /** Whether no peer of the caller's organisation, or of the hospital to which they have moved, answers right now. */
  isHomeDown = async () => {
    const main = this.gateway.on();
    const isDown = (/** @type {string} */ org) =>
      main.evaluateAt(org, call("identity:Me", [])).then(() => false, isOutOfService);
    if (await isDown(this.org)) return true;
    const hospital = (await this.gateway.router?.locator.own(main, true))?.hospital ?? this.org;
    return hospital !== this.org && (!Object.hasOwn(main.transport.peers, hospital) || isDown(hospital));
  };

  /** The same person at the gateway of the first other member that answers, for when their own organisation is down. */
  async throughOtherMember() {
    const others = Object.keys(this.gateway.transport.peers).filter((org) => org !== this.org);
    const answers = others.map((org) => this.gateway.evaluateAt(org, call("identity:Me", [])).then(() => org));
    const org = await Promise.any(answers).catch(({ errors }) =>
      Promise.reject(errors[0] ?? untrusted("no other organisation's peer is known")),
    );
    return this.through(this.gateway.at(org));
  }

  /**
   * Calls a patient's function as their guardian. `done` is false while a second guardian has to make the same call.
   * @param {string} ward @param {string} name @param {string[]} args
   */
  actFor(ward, name, ...args) {
    return actFor(this, ward, { function: name, args });
  }

  /** For a call whose transaction the vaults have to know. @param {string} name @param {unknown[]} args */
  async noted(name, ...args) {
    const committed = await this.gateway.submit(call(name, args));
    return { ...committed, answer: parsed(committed.result) };
  }

  /** @param {string} org @param {Submission} [after] */
  vault(org, after) {
    if (!Object.hasOwn(this.gateway.transport.peers, org))
      throw untrusted("the record names an organisation whose peer is not known");
    return new Vault(this.gateway, org, after);
  }

  /**
   * Asks the vaults of some organisations at once, each when its peer knows a transaction; `needed` must answer. What they
   * are asked must be idempotent.
   * @template T
   * @param {string[]} orgs @param {number} needed @param {Committed | Submission | undefined} after @param {(vault: Vault, place: number) => Promise<T>} ask
   */
  atVaults(orgs, needed, after, ask) {
    const one = async (/** @type {string} */ org, /** @type {number} */ place) => {
      if (after instanceof Submission) return ask(this.vault(org, after), place);
      await after?.knownAt(org);
      return ask(this.vault(org), place);
    };
    return patiently(
      this.gateway.patienceMs,
      () => enough(orgs.map(one), needed),
      (error) => error.transient,
    );
  }

  /** 32 bytes that only the owner of this key can make, the same each time. @param {string | Bytes} purpose */
  secret = async (purpose, key = this.keys[0]) => hmac(await key.agree(await sha256([NOBODYS_KEY])), [purpose]);

  /** Somebody's encryption key, once their signature of it is checked. @param {string} id */
  receiver = async (id) =>
    verified(this.gateway.transport.channel, id, (await this.agreed.identity.get(id)).encryptionKey);
}
