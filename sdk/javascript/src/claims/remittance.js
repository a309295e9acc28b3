// Sends one remittance, and moves the CARE that it needs into the circle.

import { unlessAbsent, unlessShortOfFunds } from "../health/refusals.js";
import { privately } from "./keys.js";
import { atPlan, inOwnCurrency } from "./plan.js";

/** @import { Claim } from "../health/model.js" */
/** @import { Person } from "../health/person.js" */
/** @import { Clerk } from "./clerk.js" */

/** A circle that lacks money gets at least this share of what is outside, so that the sum tells nothing of a payment. */
const LOT_SHARE = 16n;

/** The plans whose overpayments are deducted from this plan's payments, including itself. @param {Clerk} clerk @param {string} plan */
export function offsetPlans(clerk, plan) {
  const {
    billed,
    plan: { terms },
  } = clerk.plan(plan);
  const alike = clerk
    .plansAt(clerk.at(plan))
    .filter((it) => it.billed === billed && it.plan.terms.currency === terms.currency);
  return alike.map((it) => it.plan.id);
}

/**
 * @param {Clerk} clerk @param {Person} home the clerk on the main channel, within the caller's operation
 * @param {{ id: string, payee: string, claims: Claim[], reference?: string, dryRun?: boolean }} request claims of one plan and one hospital
 */
export async function sendRemittance(clerk, home, { id, payee, claims, reference, dryRun }) {
  const [{ plan, provider }] = claims;
  const paper = clerk.plan(plan);
  const [there, isCare] = [atPlan(home, paper), paper.plan.terms.currency === "CARE"];
  const keys = await Promise.all(Array.from(new Set(claims.map((it) => it.patient)), (it) => clerk.keys(plan, it)));
  const options = privately({ keys }, clerk.endorsers([provider]));
  const payment = {
    id,
    plan,
    payee,
    claims: claims.map((it) => it.id),
    reference: isCare ? undefined : reference,
    offsetPlans: offsetPlans(clerk, plan).filter((it) => it !== plan),
  };
  if (dryRun) return inOwnCurrency(paper, (await there.contracts.claims.previewPayment(payment, options)).details);
  if (paper.circle && isCare) {
    const { details } = await there.contracts.claims.previewPayment(payment, options);
    await fundCircle(home, there, BigInt(details.remittance.total));
  }
  return inOwnCurrency(paper, await there.contracts.claims.pay(payment, options));
}

/** Does nothing if the circle has enough, or the main channel has too little. @param {Person} home @param {Person} there @param {bigint} due */
async function fundCircle(home, there, due) {
  if (!due) return;
  const [inside, outside] = [there.contracts.token, home.contracts.token];
  const balance = async (/** @type {typeof inside} */ token) => BigInt((await token.balanceOf(home.id, "CARE")).amount);
  const redeem = () => inside.redeemNote().catch(unlessAbsent);
  if ((await balance(inside)) < due) await redeem();
  const [lacking, spare] = [due - (await balance(inside)), await balance(outside)];
  if (lacking <= 0n) return;
  const [share, round] = [spare / LOT_SHARE, 1n << BigInt(lacking.toString(2).length)];
  const lot = share > round ? share : round < spare ? round : spare;
  if (spare >= lacking) await outside.writeNote(await inside.nextNote(), `${lot}`).catch(unlessShortOfFunds);
  // The note may be that of another worker, who has just taken the money out. Until it is redeemed, neither balance shows it.
  await redeem();
}
