// What a patient owes: visit invoices, instalments, and their share of claims. An unknown amount is never estimated.

import { pieces } from "../../../sdk/javascript/src/bytes.js";
import { isAbout } from "../../../sdk/javascript/src/claims/batch.js";
import { today } from "../../../sdk/javascript/src/claims/days.js";
import { withStatement } from "../../../sdk/javascript/src/claims/queries.js";
import { unlessOlderPeer } from "../../../sdk/javascript/src/health/refusals.js";
import { ownKeys } from "./bills/keys.js";
import { paymentNotes } from "./bills/notes.js";
import { circlesOf, ifEntered } from "./circles.js";
import { billedMoney, claimName, isFinal } from "./claim.js";
import { all } from "./sdk.js";
import { day, t } from "./texts.js";

/** @import { Channel, ClaimEntry, ClaimExplanation, Options, PaymentPlan, StatedLine } from "./model.js" */
/** @import { Person } from "./sdk.js" */
/** @import { Session } from "./session.js" */
/** @typedef {ClaimEntry & { there: Person, hasRecord: boolean, isLinked: boolean, plan?: PaymentPlan, explanation?: ClaimExplanation, stated?: () => Promise<StatedLine[] | undefined>, collected?: number, noted: number }} Bill `noted` is what she says she has paid, and `collected` what the claim says */
/** @typedef {Awaited<ReturnType<typeof billsOf>>} Bills */

const DAY_SECONDS = 86_400;
const QUERIES_AT_ONCE = 6;

/** Opens a record only to find the key to her account. @param {Session} me */
export async function billsOf(me) {
  let hasFailed = Boolean(me.directory.incomplete);
  const failed = () => {
    hasFailed = true;
    return [];
  };
  const places = [me.person, ...circlesOf(me).map((it) => it.person)];
  const [channels, found] = await Promise.all([
    all(me.contracts.channels.listMine).catch(failed),
    Promise.all(places.map((it) => insuranceAt(me, it, failed).catch(failed))).then((it) => it.flat()),
  ]);
  const bills = found.flatMap((it) => it.bills).sort((a, b) => b.receivedMicros - a.receivedMicros);
  const notes = bills.length ? await paymentNotes(me).catch(failed) : [];
  return {
    bills: bills.map((it) => ({ ...it, noted: notes.find((note) => note.claim === it.claim.id)?.paid ?? 0 })),
    benefits: async () => (await Promise.all(found.map((it) => it.benefits()))).flat().filter((it) => it.covered),
    plans: found.flatMap((it) => it.plans),
    invoices: channels.flatMap((it) =>
      isPayer(me, it) && it.invoice && !it.paidPayee ? [{ ...it, amount: it.invoice.total }] : [],
    ),
    paidVisits: channels.filter((it) => isPayer(me, it) && BigInt(it.paidPayee ?? 0) > 0n),
    hasFailed,
  };
}

/**
 * A payment channel is listed for its parties and their watchtowers. Its payer can be an account that is linked to the user's.
 * @param {Session} me @param {Channel} channel
 */
const isPayer = (me, { payer, payee, towerPayer, towerPayee }) =>
  payer === me.id || ![payee, towerPayer, towerPayee].includes(me.id);

/** @param {Session} me @param {Person} there on the main channel or in a circle @param {() => void} failed */
async function insuranceAt(me, there, failed) {
  const { claims, paymentPlans, benefits } = there.contracts.claims;
  const [entries, offered] = await Promise.all([ifEntered(all(claims)), ifEntered(all(paymentPlans))]);
  const records = entries.length ? await ifEntered(all(there.contracts.records.listMine)) : [];
  const plans = offered.filter((it) => it.status !== "declined");
  const listed = entries
    .sort((a, b) => b.receivedMicros - a.receivedMicros)
    .map((entry) => ({
      ...entry,
      there,
      hasRecord: records.some((it) => it.id === entry.claim.record && it.status === "active"),
      isLinked: entry.claim.patient !== me.id,
      plan: plans.find((it) => it.terms.claims.includes(entry.claim.id)),
    }));
  const readable = listed.filter((it) => it.hasRecord && !it.needsAdoption && !it.isLinked).map((it) => it.claim);
  // The claims of a linked account are listed without amounts, because their keys were that account's.
  const hasOwn = listed.some((it) => !it.isLinked);
  const keys = hasOwn ? await ownKeys(me, there, readable) : { transient: {} };
  const bills = [];
  for (const some of pieces(listed, QUERIES_AT_ONCE))
    bills.push(...(await Promise.all(some.map((it) => explained(it, keys, failed)))));
  const covers = async () => {
    const found = await ifEntered(benefits(me.id, today(there), keys));
    return Promise.all(found.map((cover) => withStatement(there, cover, keys)));
  };
  return { bills, plans, benefits: covers };
}

/** @param {Omit<Bill, "noted">} bill @param {Options} keys @param {() => void} failed @returns {Promise<Omit<Bill, "noted">>} */
async function explained(bill, keys, failed) {
  try {
    const [{ claims }, { id }] = [bill.there.contracts, bill.claim];
    const [explanation, { patientPaid }] = await Promise.all([
      claims.explanation(id, keys),
      claims.breakdown(id, keys),
    ]);
    const stated = async () => (await claims.claimFacts(id, keys).catch(unlessOlderPeer))?.stated;
    return { ...bill, ...explanation.entry, explanation, stated, collected: patientPaid };
  } catch (error) {
    if (!bill.isLinked && !isAbout(error, "/adopt") && !isAbout(error, "/keys")) failed();
    return bill;
  }
}

/** The claim's number is encrypted with its amounts, and the hospital does not know a bill by its ledger id. @param {Session} me @param {Bill} bill */
export const billName = (me, { claim, explanation }) =>
  explanation
    ? claimName(claim, explanation)
    : t("Bill from {organisation}, submitted on {day}", {
        organisation: me.organisation(claim.provider),
        day: day(claim.submitted),
      });

/** If the insurer pays the patient, she owes the hospital that share too. @param {ClaimExplanation} explanation */
export const shareOf = ({ entry, totals }) =>
  totals.patient + (entry.payee === entry.claim.patient ? totals.insurer : 0);

/** @param {PaymentPlan} [plan] */
export const isAgreed = (plan) => plan !== undefined && plan.status !== "proposed";

/** What is left to pay outside an agreed plan, if that is known. Negative after an overpayment. @param {Bill} bill */
export function balanceOf(bill) {
  const { claim, plan, explanation, noted, collected = 0, state } = bill;
  if (!isFinal(bill)) return undefined;
  const terms = claim.billed === claim.outcome ? plan?.terms : undefined;
  if (explanation) {
    const financed = plan && isAgreed(plan) ? financedOf(plan, explanation) : 0;
    return financed === undefined
      ? undefined
      : { amount: shareOf(explanation) - financed - collected - noted, currency: explanation.currency };
  }
  if (state === "voided" || state === "closed") return { amount: 0, currency: "" };
  if (isAgreed(plan)) return terms && { amount: 0, currency: terms.currency };
  // The contract checks that a plan's principal is the patient's share of its claims.
  return terms?.claims.length === 1 ? { amount: terms.principal, currency: terms.currency } : undefined;
}

/** The part of her share that instalments cover. They fall with a corrected claim, but never rise. @param {PaymentPlan} plan @param {ClaimExplanation} explanation */
function financedOf({ terms }, { entry: { claim }, totals }) {
  if (claim.billed === claim.outcome || !totals.patient) return totals.patient;
  return terms.claims.length === 1 ? Math.min(totals.patient, terms.principal) : undefined;
}

/** With the late fees that the contract charges. @param {PaymentPlan} plan @param {number} now */
export const instalmentsOf = (plan, now) =>
  plan.instalments.map(({ due, amount, late, paid }) => {
    const { graceDays, lateFee, currency } = plan.terms;
    const isLate = late || (isAgreed(plan) && !paid && now > due + graceDays * DAY_SECONDS);
    return { due, paid, isLate, currency, amount: amount + (isLate ? lateFee : 0) };
  });

/** @param {Bills} found @param {number} now */
export function totalOf({ bills, plans, invoices, hasFailed }, now) {
  const balances = bills.map(balanceOf);
  const unpaid = plans
    .filter(isAgreed)
    .flatMap((it) => instalmentsOf(it, now))
    .filter((it) => !it.paid);
  /** @type {Map<string, bigint>} */
  const totals = new Map();
  for (const sum of [...invoices, ...unpaid, ...balances])
    if (sum && BigInt(sum.amount) > 0n) totals.set(sum.currency, (totals.get(sum.currency) ?? 0n) + BigInt(sum.amount));
  return {
    amounts: Array.from(totals, ([currency, amount]) => billedMoney(amount, currency)),
    isIncomplete: hasFailed || balances.includes(undefined),
  };
}
