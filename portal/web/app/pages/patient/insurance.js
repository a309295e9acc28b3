// A patient's bills: what is owed, and for what.

import { insurerAccess } from "../../bills/access.js";
import { claimTable, earlierAmounts } from "../../bills/claims.js";
import { billsOf, instalmentsOf, isAgreed, totalOf } from "../../bills.js";
import { benefitFacts } from "../../claims/explanation.js";
import { hasEarlierAccount } from "../../closure.js";
import { h } from "../../dom.js";
import { longTable } from "../../long-table.js";
import { buttonLink, callout, deferred, empty, faint, link, panel, tag } from "../../parts.js";
import { day, money, t } from "../../texts.js";
import { told } from "../../trouble.js";
import { billedFor } from "../../visits/labels.js";

/** @import { Bill, Bills } from "../../bills.js" */
/** @import { PaymentPlan } from "../../model.js" */
/** @import { Session } from "../../session.js" */

/** @param {Session} me */
export async function page(me) {
  await me.learnNames();
  const [found, access] = await Promise.all([
    billsOf(me),
    insurerAccess(me).catch((error) => callout("warn", told(error))),
  ]);
  await me.lookUp([...found.invoices, ...found.paidVisits].map((it) => it.payee));
  return {
    title: t("Bills"),
    wide: true,
    content: [
      found.hasFailed &&
        callout("warn", t("Some bills could not be loaded, so this page is incomplete. Try again later.")),
      totalCard(found, me.now()),
      found.invoices.length > 0 && invoiceCard(me, found.invoices),
      (found.bills.length > 0 || !found.hasFailed) && claimCard(me, found.bills),
      found.paidVisits.length > 0 && paidVisitCard(me, found.paidVisits),
      panel({ icon: "shield", title: t("Insurance cover") }, deferred(cover(me, found))),
      found.plans.map((it) => planCard(me, it)),
      access,
    ],
  };
}

/** @param {Session} me @param {Bills} found */
async function cover(me, { benefits, hasFailed }) {
  const covers = await benefits();
  if (covers.length) return covers.map((it) => benefitFacts(me, it));
  if (hasFailed) return faint(t("Not known"));
  if (await hasEarlierAccount(me))
    return faint(
      t(
        "Your insurance has not changed, but cover that is recorded for your earlier account cannot be shown here. For new bills, connect your insurer below, and ask it to enrol this account.",
      ),
    );
  return faint(t("No insurance cover is recorded for this account today. If you are insured, ask your insurer."));
}

/** @param {Bills} found @param {number} now */
function totalCard(found, now) {
  const { amounts, isIncomplete } = totalOf(found, now);
  const none = isIncomplete ? t("Not known") : t("Nothing to pay");
  return panel(
    { icon: "wallet", title: t("Amount you owe") },
    h("p", { class: "figure" }, amounts.join(" + ") || none),
    found.plans.filter(isAgreed).flatMap((it) => feeNotes(it, now)),
    isIncomplete && faint(t("Bills for which your share is not known are not included.")),
    found.bills.some((bill) => bill.isLinked) && callout("warn", earlierAmounts()),
  );
}

/** Explains why a payment plan adds more to the total than its claims do. @param {PaymentPlan} plan @param {number} now */
function feeNotes(plan, now) {
  const { principal, fee, lateFee, currency } = plan.terms;
  const unpaid = instalmentsOf(plan, now).filter((it) => !it.paid);
  const lateFees = lateFee * unpaid.filter((it) => it.isLate).length;
  const agreed = { share: money(principal, currency), fee: money(fee, currency) };
  return [
    unpaid.length > 0 &&
      fee > 0 &&
      faint(
        t(
          "Includes the unpaid instalments of your payment plan. It was agreed for {share} plus a fee of {fee}.",
          agreed,
        ),
      ),
    lateFees > 0 && faint(t("Includes {amount} in late fees.", { amount: money(lateFees, currency) })),
  ];
}

/** @param {Session} me @param {Bills["invoices"]} invoices */
function invoiceCard(me, invoices) {
  const title = t("Visit invoices");
  return panel(
    { icon: "calendar", title, more: buttonLink("#/visits", t("Review and pay"), { main: true }) },
    longTable(title, [t("Booked on"), t("Clinician"), t("You owe")], invoices, (it) => [
      day(it.opened),
      me.nameOf(it.payee),
      [money(it.amount, it.currency), it.invoice && h("small", {}, billedFor(it.invoice, it.currency))],
    ]),
    faint(t("An invoice is paid from your deposit, and the rest is returned to you.")),
  );
}

/** @param {Session} me @param {Bills["paidVisits"]} payments */
function paidVisitCard(me, payments) {
  const title = t("Paid visits");
  const newestFirst = payments.toSorted((a, b) => b.opened - a.opened);
  return panel(
    { icon: "check", title },
    longTable(title, [t("Booked on"), t("Clinician"), t("Amount")], newestFirst, (payment) => [
      day(payment.opened),
      me.nameOf(payment.payee),
      [money(payment.paidPayee ?? 0, payment.currency), " ", link(`#/bill/${payment.id}/receipt`, t("Receipt"))],
    ]),
  );
}

/** @param {Session} me @param {Bill[]} bills */
function claimCard(me, bills) {
  const head = /** @type {const} */ ({ icon: "bill", title: t("Insurance claims") });
  if (!bills.length)
    return panel(
      head,
      empty(
        "bill",
        t("No claims to show"),
        t("Once your insurer is connected, the bills that your hospital sends to it appear here."),
      ),
    );
  return panel(
    head,
    claimTable(me, bills),
    faint(
      t(
        "Open a bill to see each service. Carecord cannot see what you pay the hospital directly. You can note such payments for yourself.",
      ),
    ),
  );
}

/** @param {Session} me @param {PaymentPlan} plan */
function planCard(me, plan) {
  const title = t("Payment plan with {organisation}", { organisation: me.organisation(plan.insurer) });
  const open = (/** @type {number} */ due) => {
    if (!isAgreed(plan)) return tag(t("Proposed"), "plain");
    return due < me.now() ? tag(t("Overdue"), "warn") : tag(t("Not due yet"));
  };
  return panel(
    { icon: "clock", title },
    longTable(title, [t("Due date"), t("Amount"), t("Status")], instalmentsOf(plan, me.now()), (it) => [
      day(it.due),
      [money(it.amount, it.currency), it.isLate && plan.terms.lateFee > 0 && h("small", {}, t("Includes a late fee"))],
      it.paid ? tag(t("You paid on {day}", { day: day(it.paid) }), "good") : open(it.due),
    ]),
    plan.terms.fee > 0 &&
      faint(t("The instalments include a fee of {amount}.", { amount: money(plan.terms.fee, plan.terms.currency) })),
    plan.status !== "paid" &&
      faint(t("Payment plans cannot be accepted or paid in this portal. Contact your insurer.")),
  );
}
