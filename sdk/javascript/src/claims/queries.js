// What the hospital, the insurer and the member can look up.

import { all } from "../health/contracts.js";
import { unlessOlderPeer } from "../health/refusals.js";
import { byReceipt, isAbout } from "./batch.js";
import { dayNumber, today } from "./days.js";
import { privately } from "./keys.js";
import { atPlan, inOwnCurrency, planKeys } from "./plan.js";
import { openRecord } from "./record.js";

/** @import { Benefits, Claim, ClaimQuery, DeskBenefits } from "../health/model.js" */
/** @import { Person } from "../health/person.js" */
/** @import { Day } from "./days.js" */
/** @import { Paper } from "./plan.js" */

/** The caller's claims on one channel with their states, in order of receipt. @param {Person} me @param {ClaimQuery} [query] */
export const listClaims = async (me, query) =>
  (await all((after, limit) => me.contracts.claims.claims(after, limit, query))).sort(byReceipt);

/** A claim's amounts and reasons, line by line. @param {Person} me @param {Paper} paper @param {Pick<Claim, "id" | "patient">} claim */
export const explanation = async (me, paper, { id, patient }) =>
  atPlan(me, paper).contracts.claims.explanation(id, privately({ keys: await planKeys(me, paper, [patient]) }));

/** Each line's adjustments and remark codes. Empty unless the insurer's own system has decided. @param {Person} me @param {Paper} paper @param {Pick<Claim, "id" | "patient">} claim */
export async function statedLines(me, paper, { id, patient }) {
  if (!paper.external) return [];
  const options = privately({ keys: await planKeys(me, paper, [patient]) });
  return (await atPlan(me, paper).contracts.claims.claimFacts(id, options)).stated;
}

/** A claim's explanation for the member, whose key is in the claim's record. @param {Person} me on the claim's channel @param {Claim} claim */
export async function ownExplanation(me, claim) {
  const { key } = await openRecord(me, claim, "PATRQT");
  const keys = key ? [{ patient: claim.patient, keys: [key] }] : [];
  return me.contracts.claims.explanation(claim.id, privately({ keys }));
}

/** The member's cover with this insurer on a day, and the deductible that is left. @param {Person} me @param {Paper} paper @param {string} patient @param {Day} [day] */
export async function eligibility(me, paper, patient, day = today(me)) {
  const options = privately({ keys: await planKeys(me, paper, [patient]) });
  const found = await atPlan(me, paper).contracts.claims.benefits(patient, dayNumber(day), options);
  /** @type {(typeof found)[0]} */
  const none = { patient, day: dayNumber(day), covered: false, inNetwork: false, complete: true };
  const own = found.filter((it) => it.plan?.insurer === paper.plan.insurer);
  return withStatement(atPlan(me, paper), own.find((it) => it.plan?.id === paper.plan.id) ?? own[0] ?? none, options);
}

/**
 * An external plan's own terms mean nothing. Its benefits get `external`, with what the insurer has stated.
 * @param {Person} there @param {Benefits} benefits @param {ReturnType<typeof privately> | { transient: {} }} keys
 * @returns {Promise<Benefits & { external?: DeskBenefits }>}
 */
export async function withStatement(there, benefits, keys) {
  const { plan, patient, day, complete } = benefits;
  // The ledger never has an external plan's accumulators.
  if (!plan || complete) return benefits;
  const desk = await there.contracts.claims.deskBenefits(plan.id, patient, day, keys).catch(unlessOlderPeer);
  return desk?.external ? { ...benefits, external: desk } : benefits;
}

/** A remittance with each claim's number and amount. @param {Person} me @param {Paper} paper @param {string} id */
export async function remittanceAdvice(me, paper, id) {
  const { claims } = atPlan(me, paper).contracts;
  const { details } = await claims.remittanceAdvice(id, privately({}));
  const advice = await claims.remittanceAdvice(id, privately({ keys: await planKeys(me, paper, details.patients) }));
  return { ...advice, details: inOwnCurrency(paper, details) };
}

/** For `catch`: nothing for a claim of an earlier release that no clerk has adopted. @param {unknown} error @returns {Promise<undefined>} */
export const unlessUnadopted = async (error) => (isAbout(error, "/adopt") ? undefined : Promise.reject(error));
