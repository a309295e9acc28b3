// Claims: listed, opened, decided.

import { decide, decideAll, queued, reviewCover } from "../../claims/deciding.js";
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
    return (await this.#office.fromEachDesk((desk) => desk.claims(filter))).sort((a, b) => a.submitted - b.submitted);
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

  /**
   * Those to decide, in order of receipt. It first reopens claims whose cover has changed.
   * If that fails for one member, it emits a process warning, so that the others are not blocked.
   */
  waiting = () => this.#office.patiently(() => this.#reviewCover()).then(() => this.#queued("waiting"));

  /** Those that are decided and not settled, including overpaid ones. One with flags is paid once it is cleared. */
  unpaid = () => this.#queued("unsettled");

  /**
   * Opens the claim, which the member's audit log shows. Days count from 1970, and charges are in minor units.
   * `services` has the modifiers and diagnoses, and `asSent` the hospital's own claim, unless its client is older than 0.5.0.
   * @param {Claim} claim
   */
  open = (claim) => this.#atDesk(claim, (desk, now) => desk.openWhole(now));

  /** Who pays what, as it is decided or would be now; no decision is sent. @param {Claim} claim */
  propose = (claim) => this.#atDesk(claim, (desk, now) => desk.propose(now));

  /** Decides it, or answers what is decided. @param {Claim} claim */
  decide = (claim) => this.#atDesk(claim, (desk, now) => desk.decide(now));

  /** Decides all waiting claims in order of receipt, and reports each. */
  decideAll() {
    const { clerk } = this.#office;
    return this.#office.patiently(() =>
      decideAll(clerk, undefined, (claim) => this.#office.atDesk(claim, () => decide(clerk, claim))),
    );
  }

  /** Its state, amounts and reasons, line by line. @param {Claim} claim */
  explanation = (claim) => this.#office.atDesk(claim, (desk) => desk.explanation(claim));

  /** The explanation as it would be after a decision now. @param {Claim} claim */
  preview = (claim) => this.#office.atDesk(claim, (desk) => desk.preview(claim));

  /** @param {Claim} claim @param {string} reason @param {{ memberPays?: boolean }} [options] by default the provider bears the charge */
  deny = (claim, reason, options) => this.#office.atDesk(claim, (desk) => desk.deny(claim, reason, options));

  /** Lets a held claim be decided by the plan's rules as they are. @param {Claim} claim @param {string} reason */
  release = (claim, reason) => this.#office.atDesk(claim, (desk) => desk.release(claim, reason));

  /** Puts it on hold until it is reopened. @param {Claim} claim @param {string} reason */
  pend = (claim, reason) => this.#office.atDesk(claim, (desk) => desk.pend(claim, reason));

  /** @param {Claim} claim @param {string} [reason] */
  reopen = (claim, reason) => this.#office.atDesk(claim, (desk) => desk.reopen(claim, reason));

  /** @param {Claim} claim @param {string} [reason] */
  void = (claim, reason) => this.#office.atDesk(claim, (desk) => desk.void(claim, reason));

  /** Lets it be paid although it has flags. @param {Claim} claim */
  clear = (claim) =>
    this.#atDesk(claim, async (desk, now) => (now.flags.length ? desk.contract.clearFlags(now.id) : now));

  async #reviewCover() {
    const { clerk } = this.#office;
    for (const { item, error } of await reviewCover(clerk)) {
      if (clerk.plans.has(item)) throw error;
      const text = `the claims of member ${item} are not checked against the changed cover: ${error.message}`;
      process.emitWarning(text, { type: "CarecordWarning", code: error.code });
    }
  }

  /** @param {"waiting" | "unsettled"} queue */
  async #queued(queue) {
    return (await this.#office.patiently(() => queued(this.#office.clerk, queue))).map((it) => it.claim);
  }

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
