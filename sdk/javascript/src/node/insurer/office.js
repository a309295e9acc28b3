// What all calls of an insurer share: the clerk, a desk for each plan, and patience.

import { CarecordError, hasCode, invalid } from "../../error.js";
import { patiently } from "../../wire/patience.js";
import { unknown } from "../network.js";

/** @import { Desk } from "../../claims/desk.js" */
/** @import { Claim } from "../../health/model.js" */
/** @import { Person } from "../../health/person.js" */
/** @import { Folder } from "../network.js" */

/** Of the gateway: a node is away or behind, or a transaction's end is not known. Here it does no harm to repeat any of them. */
const PASSING = /^CR-GW-00[1-6]$/;

export class Office {
  #folder;
  #patienceMs;
  /** @type {Map<Desk, Promise<unknown>>} */
  #busy = new Map();

  /** @param {Person} me @param {Folder} folder @param {Desk[]} desks @param {number} patienceMs */
  constructor(me, folder, desks, patienceMs) {
    this.me = me;
    this.desks = new Map(desks.map((desk) => [desk.paper.plan.id, desk]));
    this.#folder = folder;
    this.#patienceMs = patienceMs;
  }

  /** One call at a time: each decision builds on the member's last. @template T @param {Claim} claim @param {(desk: Desk) => Promise<T>} work */
  async atDesk(claim, work) {
    const desk = this.desk(claim);
    const done = (this.#busy.get(desk) ?? Promise.resolve()).then(() => this.patiently(() => work(desk)));
    this.#busy.set(
      desk,
      done.catch(() => {}),
    );
    return done;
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
    for (const circle of this.#folder.circles(this.me.gateway.transport.channel)) {
      const members = Object.keys(this.#folder.peers(circle));
      if (!members.includes(this.me.org)) continue;
      const there = this.me.inCircle(circle.name, members);
      const known = this.patiently(() => there.contracts.identity.me());
      if (await known.catch((error) => (hasCode(error, "CR-CC-022") ? null : Promise.reject(error))))
        places.push(there);
    }
    return places;
  }
}
