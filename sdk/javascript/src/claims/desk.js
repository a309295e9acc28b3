// An insurer's clerk at work on one plan. Whatever is broken off can be repeated: the ledger decides and pays each claim once.

import { pieces, randomId } from "../bytes.js";
import { hasCode, untrusted } from "../error.js";
import { grouped } from "../health/chart.js";
import { all } from "../health/contracts.js";
import { Decisions } from "./decisions.js";
import { commitment, openings, tagOf } from "./opening.js";
import { among, atPlan, today } from "./plan.js";

/** @import { Claim, ClaimFilter } from "../health/model.js" */
/** @import { Person } from "../health/person.js" */
/** @import { Request } from "./hospital.js" */
/** @import { Paper } from "./plan.js" */

export const CLAIMS_AT_ONCE = 50;
/** A circle that lacks money gets at least this share of what is outside, so that the sum tells nothing of a payment. */
const LOT_SHARE = 16n;

/** @param {Claim} claim */
export const isDue = ({ status, flags, outcome, remitted }) =>
  status === "adjudicated" && !flags.length && remitted !== outcome;

export class Desk {
  #home;
  #me;
  #decisions;
  #witnesses;

  /** @param {Person} clerk on the channel @param {Paper} paper @param {string[]} [witnesses] who else may see claims, where the plan lies in no circle */
  constructor(clerk, paper, witnesses = []) {
    this.paper = paper;
    this.#home = clerk;
    this.#me = atPlan(clerk, paper);
    this.#decisions = new Decisions(this.#me, paper);
    this.#witnesses = witnesses;
    this.contract = this.#me.contracts.claims;
  }

  /** Oldest first. @param {ClaimFilter} [filter] */
  claims = async (filter) =>
    (await all((after, limit) => this.contract.statement(after, limit, filter)))
      .filter((it) => it.plan === this.paper.plan.id)
      .sort((a, b) => a.submitted - b.submitted);

  waiting = async () => (await this.claims()).filter((it) => it.status !== "adjudicated");

  /** @param {Claim} claim */
  open = (claim) => this.#decisions.open(claim);

  /** Who pays what, as it is decided or would be now; nothing is sent. @param {Claim} claim */
  async propose(claim) {
    const isDecided = claim.status === "adjudicated";
    return (
      isDecided ? await this.#decisions.of(claim, claim.outcome ?? "") : (await this.#decisions.next(claim)).decision
    ).outcome;
  }

  /** Again if another worker has decided for the member meanwhile. @param {Claim} claim @returns {Promise<import("./decisions.js").Outcome>} */
  async decide(claim) {
    const sums = async () => `${(await this.contract.decisions(claim.enrolment)).map((it) => it.sums.paid)}`;
    const before = await sums();
    return this.#decide(claim).catch(async (error) =>
      (await sums()) === before ? Promise.reject(error) : this.decide(claim),
    );
  }

  /** @param {Claim} claim */
  async #decide({ id }) {
    const claim = await this.contract.get(id);
    if (claim.status === "adjudicated") return this.propose(claim);
    const { opened, paid, earlier, decision } = await this.#decisions.next(claim);
    const transient = {
      claim: opened.text,
      schedule: this.paper.schedule,
      salts: JSON.stringify({ outcome: decision.outcome.salt, accumulators: decision.paid.salt }),
      authorisations: openings(opened.services),
      ...(paid && { accumulators: JSON.stringify(paid) }),
      ...(earlier && { outcome: JSON.stringify(earlier) }),
    };
    const decided = await this.contract.adjudicate(id, { transient, endorsers: this.#endorsers(claim) });
    if (decided.outcome !== (await commitment("outcome", decision.outcome)))
      throw untrusted("the decision on the ledger is another one");
    return decision.outcome;
  }

  /** Pays in CARE what is due of these, each practitioner's together; answers the payments. @param {Claim[]} claims */
  async remit(claims) {
    const now = await Promise.all(claims.map((it) => this.contract.get(it.id)));
    return this.#home.operation(async (clerk) => {
      const payments = [];
      for (const theirs of grouped(now.filter(isDue), (it) => it.practitioner).values())
        for (const some of pieces(theirs, CLAIMS_AT_ONCE))
          payments.push(await this.payExceptWithdrawn(randomId(), some, clerk));
      return payments.filter((it) => it !== null);
    });
  }

  /** Answers a hospital's request, if its code is what was asked for. @param {Request} request @param {"permit" | "deny"} decision */
  async answer({ code, asked }, decision, days = 90) {
    const { id, service } = await this.contract.authorisation(asked.authorisation.id);
    if (
      service !==
      (await commitment("authorisation", { salt: asked.service.salt, tag: await tagOf(this.paper.tagKey, code) }))
    )
      throw untrusted("the request names another service than it asks for, or is of another plan");
    return this.contract.decidePriorAuth(id, decision, today(this.#me) + days);
  }

  /** One payment, for due claims of one practitioner; of one that was paid before an appeal, only the rest. @param {string} id @param {Claim[]} claims @param {Person} [clerk] of the operation that it is a part of */
  async pay(id, claims, clerk = this.#home) {
    const [outcomes, paid] = [
      /** @type {import("./decisions.js").Outcome[]} */ ([]),
      /** @type {import("./decisions.js").Outcome[]} */ ([]),
    ];
    for (const claim of claims) {
      outcomes.push(await this.propose(claim));
      if (claim.remitted) paid.push((await this.#decisions.of(claim, claim.remitted)).outcome);
    }
    const [owed, given] = [outcomes, paid].map((some) => some.reduce((sum, it) => sum + BigInt(it.totals.insurer), 0n));
    const options = {
      transient: { outcomes: openings(outcomes), paid: openings(paid) },
      endorsers: this.#endorsers(claims[0]),
    };
    return clerk.operation(async (home) => {
      if (this.paper.circle && this.paper.plan.terms.currency === "CARE") await this.#cover(home, owed - given);
      return atPlan(home, this.paper).contracts.claims.remit({ id, claims: claims.map((it) => it.id) }, options);
    });
  }

  /**
   * The same, without the claims that the ledger refuses because their records were withdrawn. Null if it refuses all.
   * @param {string} id @param {Claim[]} claims @param {Person} [clerk]
   */
  async payExceptWithdrawn(id, claims, clerk) {
    const due = [...claims];
    while (due.length) {
      try {
        return await this.pay(id, due, clerk);
      } catch (error) {
        const { pointer } = /** @type {import("../error.js").CarecordError} */ (error);
        const refused = due.findIndex((_, at) => pointer === `/remittance/claims/${at}`);
        if (refused < 0 || !hasCode(error, "CR-CC-050")) throw error;
        due.splice(refused, 1);
      }
    }
    return null;
  }

  /** Brings money into the circle, if it has too little and there is enough outside. @param {Person} home @param {bigint} due */
  async #cover(home, due) {
    const [inside, outside] = [atPlan(home, this.paper).contracts.token, home.contracts.token];
    const balance = async (/** @type {typeof inside} */ token) =>
      BigInt((await token.balanceOf(this.#me.id, "CARE")).amount);
    const redeem = () => inside.redeemNote().catch((error) => hasCode(error, "CR-CC-030") || Promise.reject(error));
    if ((await balance(inside)) < due) await redeem();
    const [lacking, spare] = [due - (await balance(inside)), await balance(outside)];
    if (lacking <= 0n || spare < lacking) return;
    const [share, round] = [spare / LOT_SHARE, 1n << BigInt(lacking.toString(2).length)];
    const lot = share > round ? share : round < spare ? round : spare;
    await outside.writeNote(await inside.nextNote(), `${lot}`);
    await redeem();
  }

  /** @param {Claim} claim */
  #endorsers = (claim) => among(this.#me, [claim.provider], this.#witnesses);
}
