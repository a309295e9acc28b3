// Claims: listed, opened, decided.

import { CarecordError, hasCode } from "../../error.js";

/** @import { Desk } from "../../claims/desk.js" */
/** @import { Claim, ClaimFilter } from "../../health/model.js" */
/** @import { Office } from "./office.js" */

export class Claims {
  #office;

  /** @param {Office} office */
  constructor(office) {
    this.#office = office;
  }

  /** Those that a filter takes, the oldest first. @param {ClaimFilter} [filter] */
  async list(filter) {
    const lists = [...this.#office.desks.values()].map((desk) => this.#office.patiently(() => desk.claims(filter)));
    return (await Promise.all(lists)).flat().sort((a, b) => a.submitted - b.submitted);
  }

  /** The one that an event names; none if it is on another plan. @param {string} id */
  async get(id) {
    for (const [plan, { contract }] of this.#office.desks) {
      const asked = this.#office.patiently(() => contract.get(id));
      const claim = await asked.catch((error) => (hasCode(error, "CR-CC-030") ? null : Promise.reject(error)));
      if (claim?.plan === plan) return claim;
    }
    return undefined;
  }

  /** Those that are to be decided. */
  waiting = () => this.list({ states: ["submitted", "appealed"] });

  /** Those that are decided and not paid; one with flags is paid once it is cleared. */
  unpaid = () => this.list({ states: ["adjudicated"], unpaid: true });

  /** Opens the sealed claim, which stands in its patient's trail: days since 1970, codes, and charges in minor units. @param {Claim} claim */
  async open(claim) {
    const { from, until, lines } = await this.#atDesk(claim, (desk, now) => desk.open(now));
    return { from, until, lines: lines.map(({ code, charge, units }) => ({ code, charge, units })) };
  }

  /** Who pays what, as it is decided or would be now; no decision is sent. @param {Claim} claim */
  propose = (claim) => this.#atDesk(claim, (desk, now) => desk.propose(now));

  /** Decides it, or answers what is decided. @param {Claim} claim */
  decide = (claim) => this.#atDesk(claim, (desk, now) => desk.decide(now));

  /** Lets it be paid although it has flags. @param {Claim} claim */
  clear = (claim) =>
    this.#atDesk(claim, async (desk, now) => (now.flags.length ? desk.contract.clearFlags(now.id) : now));

  /**
   * Works on the claim as the ledger has it now, and again if another worker has changed it meanwhile.
   * @template T @param {Claim} claim @param {(desk: Desk, now: Claim) => Promise<T>} work
   */
  #atDesk(claim, work) {
    return this.#office.atDesk(claim, async (desk) => {
      const before = await desk.contract.get(claim.id);
      return work(desk, before).catch(async (error) => {
        const after = error instanceof CarecordError ? await desk.contract.get(claim.id) : before;
        return JSON.stringify(after) === JSON.stringify(before) ? Promise.reject(error) : work(desk, after);
      });
    });
  }
}
