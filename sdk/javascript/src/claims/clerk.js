// An insurer's clerk with their plan files: the keys, channels and records that deciding and paying need.

import { hex } from "../bytes.js";
import { invalid } from "../error.js";
import { memberKey, privately } from "./keys.js";
import { among, atPlan } from "./plan.js";
import { openRecord, unlessClosed } from "./record.js";

/** @import { Claim } from "../health/model.js" */
/** @import { Person } from "../health/person.js" */
/** @import { Paper } from "./plan.js" */
/** @import { ClaimRecord } from "./record.js" */
/**
 * @typedef {object} ClerkOptions
 * @property {Paper[]} [plans] all of the insurer's plans
 * @property {() => Promise<Person[]>} [circles] the clerk in each of the insurer's circles. A network directory provides this
 */

/** Opened records that are kept, because each opening takes a transaction. */
const RECORDS_MAX = 1000;

/** @param {Person} me */
export const channelOf = (me) => me.gateway.transport.channel;

export class Clerk {
  /** By the commitment to their lines. @type {Map<string, ClaimRecord>} */
  #records = new Map();
  #circles;

  /** @param {Person} me on the main channel @param {ClerkOptions} options @param {string[]} [witnesses] */
  constructor(me, { plans = [], circles }, witnesses = []) {
    this.me = me;
    this.witnesses = witnesses;
    this.plans = new Map(plans.map((it) => [it.plan.id, it]));
    this.#circles = circles;
  }

  /** @param {string} id */
  plan(id) {
    const paper = this.plans.get(id);
    if (paper) return paper;
    throw invalid(`the file of plan ${id} is missing`, "give all plan files that this member has had");
  }

  /** The clerk on a plan's channel. @param {string} plan */
  at = (plan) => atPlan(this.me, this.plan(plan));

  /** @param {Person} there */
  plansAt = (there) => [...this.plans.values()].filter((it) => (it.circle ?? channelOf(this.me)) === channelOf(there));

  /** The same plan in each of its circles. @param {string} plan */
  partsOf = (plan) => [...this.plans.values()].filter((it) => it.tagKey === this.plan(plan).tagKey);

  /** The clerk on the main channel and in each circle, if the circles are known. */
  async channels() {
    const { me } = this;
    const listed = () => me.gateway.transport.circles?.().map((it) => me.inCircle(it.channel, it.members));
    const circles = (await this.#circles?.()) ?? listed();
    return circles && [me, ...circles];
  }

  /** The clerk's decision keys in hex, the present one first. */
  secrets = () => Promise.all(this.me.keys.map(async (key) => hex(await this.me.secret("decisions", key))));

  /** The plan's key, the clerk's, and those of the member's other plans. @param {string} plan @param {string} patient */
  async keys(plan, patient) {
    const there = this.at(plan);
    const others = this.plansAt(there).filter((it) => it.plan.id !== plan);
    // Each key that is sent gains access to the account, so no unrelated plan's key may be among them.
    const covers = others.length ? await there.contracts.claims.coverage(patient) : [];
    const previous = others.filter((it) => covers.some((cover) => cover.plan === it.plan.id));
    const secrets = [this.plan(plan).tagKey, ...(await this.secrets()), ...previous.map((it) => it.tagKey)];
    return keysFrom(secrets, there, patient);
  }

  /** Options for a call about one member. @param {{ plan: string, patient: string, provider?: string }} about @param {Record<string, unknown>} [more] */
  async options({ plan, patient, provider }, more) {
    const endorsers = this.endorsers(provider ? [provider] : this.plan(plan).plan.network);
    return privately({ keys: [await this.keys(plan, patient)], ...more }, endorsers);
  }

  /** @param {string[]} providers */
  endorsers = (providers) => among(this.me, providers, this.witnesses);

  /** @param {Claim} claim */
  async open(claim) {
    const { plan, lines } = claim;
    const record =
      this.#records.get(lines) ?? (await openRecord(this.at(plan), claim, "HPAYMT", this.plan(plan).tagKey));
    if (this.#records.size >= RECORDS_MAX) this.#records.clear();
    this.#records.set(lines, record);
    return record;
  }

  /** Nothing if the record is hidden or erased, or consent has ended. That leaves no denial in the audit log. @param {Claim} claim */
  async openIfAllowed(claim) {
    const access = await this.at(claim.plan).contracts.consent.check(claim.record, "HPAYMT").catch(unlessClosed);
    return access?.decision === "permit" ? this.open(claim).catch(unlessClosed) : undefined;
  }
}

/** The contract's limit on one member's keys in a call. */
const KEYS_MAX = 16;

/** @param {string[]} secrets @param {Person} there @param {string} patient */
export const keysFrom = async (secrets, there, patient) => ({
  patient,
  keys: await Promise.all(secrets.slice(0, KEYS_MAX).map((it) => memberKey(it, channelOf(there), patient))),
});
