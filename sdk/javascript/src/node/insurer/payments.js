// Payments, remittances and overpayments.

import { orThrow } from "../../claims/batch.js";
import { payAll } from "../../claims/paying.js";
import { remittanceAdvice } from "../../claims/queries.js";
import { invalid } from "../../error.js";
import { unlessAbsent } from "../../health/refusals.js";
import { unknown } from "../network.js";

/** @import { Claim } from "../../health/model.js" */
/** @import { Office } from "./office.js" */
/** @typedef {{ idempotencyKey: string, reference?: string }} Options `reference` is the bank's, for plans that do not pay in CARE */

export class Payments {
  #office;

  /** @param {Office} office */
  constructor(office) {
    this.#office = office;
  }

  /**
   * Pays what is due of these claims, less each payee's overpayments, and reports each claim that is not paid.
   * With the same key and claims it returns the same payments again, and pays only what has become due since.
   * @param {Claim[]} claims @param {Options} options
   */
  async pay(claims, options) {
    const office = this.#office;
    if (typeof options?.idempotencyKey !== "string") throw invalid("a payment needs an idempotencyKey, a text");
    if (!Array.isArray(claims) || claims.some((it) => typeof it?.id !== "string"))
      throw invalid("a payment takes a list of claims");
    return office.inTurn("payments", () => payAll(office.clerk, claims, options, (step) => office.patiently(step)));
  }

  /** As `pay`, but throws the first failure after it has paid the others. @param {Claim[]} claims @param {Options} options */
  async remit(claims, options) {
    return orThrow(await this.pay(claims, options)).map((it) => it.remittance);
  }

  /** A remittance with each claim's number and amount. @param {string} id */
  async advice(id) {
    const office = this.#office;
    for (const [plan, paper] of office.clerk.plans) {
      const advice = await office.patiently(() => remittanceAdvice(office.me, paper, id)).catch(unlessAbsent);
      if (advice?.details.plan === plan) return advice;
    }
    throw unknown("these plans have no remittance with this id", "name its plan's file when you connect");
  }

  /** What payees still owe after their last remittance. */
  overpayments = () => this.#office.fromEachDesk((desk) => desk.overpayments());
}
