// Payments. A payment's id follows from the caller's key and from its claims, so another try finds it.

import { pieces } from "../../bytes.js";
import { CLAIMS_AT_ONCE, isDue } from "../../claims/desk.js";
import { idOf } from "../../claims/opening.js";
import { sha256 } from "../../crypto/hash.js";
import { hasCode, invalid } from "../../error.js";
import { grouped } from "../../health/chart.js";

/** @import { Desk } from "../../claims/desk.js" */
/** @import { Claim, Remittance } from "../../health/model.js" */
/** @import { Person } from "../../health/person.js" */
/** @import { Office } from "./office.js" */

const [ABSENT, TAKEN, STATE] = ["CR-CC-030", "CR-CC-040", "CR-CC-050"];

export class Payments {
  #office;

  /** @param {Office} office */
  constructor(office) {
    this.#office = office;
  }

  /**
   * Pays what is due of these claims, each practitioner's together. With the same key and claims it answers the same payments again,
   * and pays only what has become due since.
   * @param {Claim[]} claims @param {{ idempotencyKey: string }} options
   */
  async remit(claims, options) {
    if (typeof options?.idempotencyKey !== "string") throw invalid("a payment needs an idempotencyKey, a text");
    if (!Array.isArray(claims)) throw invalid("a payment takes a list of claims");
    return this.#office.me.operation((clerk) => this.#remit(clerk, claims, options.idempotencyKey));
  }

  /** @param {Person} clerk @param {Claim[]} claims @param {string} idempotencyKey */
  async #remit(clerk, claims, idempotencyKey) {
    /** @type {Remittance[]} */
    const payments = [];
    /** @type {unknown[]} A practitioner whom the ledger does not pay, such as a suspended one, holds up nobody else's payment. */
    const refusals = [];
    const setAside = (/** @type {unknown} */ error) =>
      hasCode(error, STATE) ? void refusals.push(error) : Promise.reject(error);
    for (const theirs of grouped(claims, (it) => this.#office.desk(it) && it.plan + it.practitioner).values())
      for (const ids of pieces([...new Set(theirs.map((it) => it.id))].sort(), CLAIMS_AT_ONCE))
        for (let key = idempotencyKey; ; ) {
          const id = idOf(await sha256(["carecord-remittance-v1", await sha256([key]), ...ids]));
          const payment = await this.#office.atDesk(theirs[0], (desk) => pay(clerk, desk, id, ids)).catch(setAside);
          if (!payment) break;
          payments.push(payment);
          key = id;
        }
    if (refusals.length) throw refusals[0];
    return payments;
  }
}

/** @param {Person} clerk @param {Desk} desk @param {string} id @param {string[]} ids @param {number} [tried] how many were due last time @returns {Promise<Remittance | null>} */
async function pay(clerk, desk, id, ids, tried) {
  const due = (await Promise.all(ids.map((it) => desk.contract.get(it)))).filter(isDue);
  const found = await desk.contract.remittance(id).catch((it) => (hasCode(it, ABSENT) ? null : Promise.reject(it)));
  if (found || !due.length) return found;
  try {
    return await desk.payExceptWithdrawn(id, due, clerk);
  } catch (error) {
    // Another worker was faster, if fewer claims are due next time.
    if ((hasCode(error, STATE) || hasCode(error, TAKEN)) && tried !== due.length)
      return pay(clerk, desk, id, ids, due.length);
    throw error;
  }
}
