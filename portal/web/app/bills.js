// What a patient owes: visit invoices, instalments, and their share of claims. An unknown amount is never estimated.

import { savedStatements, statementOf } from "./bills/statements.js";
import { circlesOf, ifEntered } from "./circles.js";
import { all } from "./sdk.js";
import { money } from "./texts.js";

/** @import { Statement } from "./bills/statements.js" */
/** @import { Claim, PaymentPlan, Record } from "./model.js" */
/** @import { Person } from "./sdk.js" */
/** @import { Session } from "./session.js" */
/** @typedef {{ claim: Claim, there: Person, record?: Record, plan?: PaymentPlan, statement?: Statement }} Bill without a record if that was withdrawn or erased */
/** @typedef {Awaited<ReturnType<typeof billsOf>>} Bills */

const DAY_SECONDS = 86_400;

/** @param {Session} me */
export const amountsOwed = async (me) => totalOf(await billsOf(me), me.now());

/** Uses queries only, and opens no record. @param {Session} me */
export async function billsOf(me) {
  let hasFailed = Boolean(me.directory.incomplete);
  const failed = () => {
    hasFailed = true;
    return [];
  };
  const places = [me.person, ...circlesOf(me).map((it) => it.person)];
  const [channels, found] = await Promise.all([
    all(me.contracts.channels.listMine).catch(failed),
    Promise.all(places.map((it) => insuranceAt(it).catch(failed))).then((it) => it.flat()),
  ]);
  const bills = found.flatMap((it) => it.bills).sort((a, b) => b.claim.submitted - a.claim.submitted);
  const saved = bills.length ? await savedStatements(me).catch(failed) : [];
  return {
    bills: bills.map((it) => ({ ...it, statement: statementOf(saved, it.claim) })),
    plans: found.flatMap((it) => it.plans),
    invoices: channels.flatMap((it) =>
      it.payer === me.id && it.invoice && !it.paidPayee ? [{ ...it, amount: it.invoice.total }] : [],
    ),
    hasFailed,
  };
}

/** @param {Person} there on the main channel or in a circle */
async function insuranceAt(there) {
  const { statement, paymentPlans } = there.contracts.claims;
  const [claims, offered] = await Promise.all([ifEntered(all(statement)), ifEntered(all(paymentPlans))]);
  const records = claims.length ? await all(there.contracts.records.listMine) : [];
  const plans = offered.filter((it) => it.status !== "declined");
  const bills = claims.map((claim) => ({
    claim,
    there,
    record: records.find((it) => it.id === claim.record && it.status === "active"),
    plan: plans.find((it) => it.terms.claims.includes(claim.id)),
  }));
  return { bills, plans };
}

/** @param {PaymentPlan} [plan] */
export const isAgreed = (plan) => plan !== undefined && plan.status !== "proposed";

/** What is left to pay outside an agreed plan, if that is known. Negative after an overpayment. @param {Bill} bill */
export function balanceOf({ claim, record, plan, statement }) {
  if (claim.status !== "adjudicated" || !record) return undefined;
  const terms = claim.billed === claim.outcome ? plan?.terms : undefined;
  if (isAgreed(plan)) return terms && { amount: 0, currency: terms.currency };
  if (statement) return { amount: statement.totals.patient - (statement.paid ?? 0), currency: statement.currency };
  // The contract checks that a plan's principal is the patient's share of its claims.
  return terms?.claims.length === 1 ? { amount: terms.principal, currency: terms.currency } : undefined;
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
    amounts: Array.from(totals, ([currency, amount]) => money(amount, currency)),
    isIncomplete: hasFailed || balances.includes(undefined),
  };
}
