// What all calls of an insurer share: the clerk, a desk for each plan, and patience.

import { Clerk } from "../../claims/clerk.js";
import { Desk } from "../../claims/desk.js";
import { CarecordError, hasCode, invalid } from "../../error.js";
import { patiently } from "../../wire/patience.js";
import { unknown } from "../network.js";

/** @import { Paper } from "../../claims/plan.js" */
/** @import { Claim } from "../../health/model.js" */
/** @import { Person } from "../../health/person.js" */

/** Of the gateway: a node is away or behind, or a transaction's end is not known. Here it does no harm to repeat any of them. */
const PASSING = /^CR-GW-00[1-6]$/;

export class Office {
  #patienceMs;
  /** @type {Map<string, Promise<unknown>>} */
  #busy = new Map();

  /** @param {Person} me @param {Paper[]} plans @param {number} patienceMs */
  constructor(me, plans, patienceMs) {
    this.me = me;
    this.clerk = new Clerk(me, { plans });
    this.desks = new Map(plans.map((paper) => [paper.plan.id, new Desk(me, paper, [], { plans })]));
    this.#patienceMs = patienceMs;
  }

  /** One call at a time: each decision builds on the member's last. @template T @param {Claim} claim @param {(desk: Desk) => Promise<T>} work */
  async atDesk(claim, work) {
    const desk = this.desk(claim);
    return this.inTurn(claim.plan, () => this.patiently(() => work(desk)));
  }

  /** Runs after the earlier work of the same queue. @template T @param {string} queue @param {() => Promise<T>} work */
  inTurn(queue, work) {
    const done = (this.#busy.get(queue) ?? Promise.resolve()).then(work);
    this.#busy.set(
      queue,
      done.catch(() => {}),
    );
    return done;
  }

  /** @template T @param {(desk: Desk) => Promise<T[]>} list */
  async fromEachDesk(list) {
    return (await Promise.all(Array.from(this.desks.values(), (desk) => this.patiently(() => list(desk))))).flat();
  }

  /** @param {Claim} claim */
  desk(claim) {
    if (typeof claim?.id !== "string")
      throw invalid("this is no claim", "give it as `claims.waiting` or `claims.get` answers it");
    const desk = this.desks.get(claim.plan);
    if (!desk) throw unknown("the claim is on another plan", "name that plan's file when you connect");
    return desk;
  }

  /** @template T @param {() => Promise<T>} call */
  patiently(call) {
    const marked = () =>
      call().catch((error) => {
        if (error instanceof CarecordError && PASSING.test(error.code)) {
          error.transient = true;
          error.retryable = error.effect === "none";
        }
        throw error;
      });
    return patiently(this.#patienceMs, marked, (error) => error.transient);
  }

  /** The clerk on the channel, and in each circle in which they are entered. */
  async everywhere() {
    const places = [this.me];
    for (const there of (await this.clerk.channels())?.slice(1) ?? []) {
      const known = this.patiently(() => there.contracts.identity.me());
      if (await known.catch((error) => (hasCode(error, "CR-CC-022") ? null : Promise.reject(error))))
        places.push(there);
    }
    return places;
  }
}
