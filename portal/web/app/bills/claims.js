// A patient's claims: billed, insurer paid, you owe, and why.

import { balanceOf, isAgreed, shareOf } from "../bills.js";
import { billedMoney, isFinal, reasonsText, serviceDates, serviceNames, stateOf } from "../claim.js";
import { h } from "../dom.js";
import { button } from "../forms.js";
import { longTable } from "../long-table.js";
import { deferred, faint, link } from "../parts.js";
import { go } from "../shell.js";
import { day, t } from "../texts.js";
import { recordOf } from "./keys.js";
import { notePayment } from "./notes.js";

/** @import { Bill } from "../bills.js" */
/** @import { Session } from "../session.js" */

const unknown = () => faint(t("Not known"));
const small = (/** @type {string} */ words) => h("small", {}, words);

/** @param {Session} me @param {Bill[]} bills */
export function claimTable(me, bills) {
  const headings = [t("Bill"), t("Status"), t("Billed"), t("Insurer paid"), t("You owe")];
  return longTable(t("Insurance claims"), headings, bills, (bill) => {
    const { claim, explanation } = bill;
    const hasReasons = bill.state === "adjudicated" && isFinal(bill) && explanation;
    const why = hasReasons ? reasonsText(explanation.lines.flatMap((it) => it.reasons)) : explanation?.reason;
    return [
      [
        link(
          `#/bill/${claim.id}`,
          (explanation && serviceDates(explanation)) || t("Submitted on {day}", { day: day(claim.submitted) }),
        ),
        deferred(linesOf(bill).then((it) => small(it ? serviceNames(it).join(", ") : unreadable(bill)))),
        small(`${me.nameOf(claim.practitioner)} · ${me.organisation(claim.provider)}`),
      ],
      [stateOf(bill, explanation), why && small(why)],
      explanation ? billedMoney(explanation.totals.submitted, explanation.currency) : unknown(),
      insurerPaid(bill),
      [
        owed(me, bill),
        (balanceOf(bill)?.amount ?? 0) > 0 && h("p", {}, link(`#/bill/${claim.id}`, t("How to pay"))),
      ].flat(),
    ];
  });
}

/** @param {Bill} bill */
export const linesOf = async ({ there, claim, hasRecord }) =>
  hasRecord ? (await recordOf(there, claim).catch(() => undefined))?.lines : undefined;

export const earlierAmounts = () =>
  t(
    "The amounts of your earlier account's bills are encrypted for its key, so they cannot be shown here. You may still owe money for them. Ask the hospital for a copy, with what is left to pay.",
  );

/** @param {Bill} bill */
export function unreadable({ hasRecord, isLinked }) {
  if (isLinked) return t("A bill of your earlier account. Ask the hospital for a copy.");
  return hasRecord ? t("The bill could not be opened.") : t("Bill withdrawn or deleted");
}

/** @param {Bill} bill */
function insurerPaid(bill) {
  if (!bill.explanation)
    return bill.claim.remitted ? faint(t("Settled, amount not known")) : faint(t("Nothing so far"));
  const { paid, overpaid, totals, currency } = bill.explanation;
  const isPending = isFinal(bill) && totals.insurer > paid;
  return [
    paid || (isFinal(bill) && !isPending) ? billedMoney(paid, currency) : faint(t("Nothing so far")),
    isPending && small(t("{amount} approved", { amount: billedMoney(totals.insurer, currency) })),
    overpaid > 0 && small(t("{amount} to be returned to the insurer", { amount: billedMoney(overpaid, currency) })),
  ];
}

/** @param {Session} me @param {Bill} bill */
export function owed(me, bill) {
  const [balance, { claim, explanation, plan, noted, collected = 0 }] = [balanceOf(bill), bill];
  if (!balance) return isFinal(bill) ? unknown() : faint(t("Not decided yet"));
  if (isAgreed(plan) && !balance.amount) return t("See your payment plan");
  const amount = (/** @type {number} */ minor) => ({ amount: billedMoney(minor, balance.currency) });
  const figure = h("p", {}, h("strong", {}, billedMoney(Math.max(0, balance.amount), balance.currency)));
  if (!explanation) return figure;
  const { writeOff, patient, insurer } = explanation.totals;
  const note = (/** @type {number} */ paid) => () => notePayment(me, claim.id, paid).then(() => go());
  return [
    figure,
    shareOf(explanation) > patient && small(t("Includes {amount} that the insurer pays to you", amount(insurer))),
    writeOff > 0 && small(t("{amount} written off by the hospital", amount(writeOff))),
    collected > 0 && small(t("You paid {amount} at the desk", amount(collected))),
    noted > 0 && small(t("You noted a payment of {amount}", amount(noted))),
    balance.amount < 0 && small(t("Ask the hospital about a refund.")),
    balance.amount > 0
      ? button(t("I have paid this"), note(noted + balance.amount))
      : noted > 0 && button(t("Undo"), note(0)),
  ];
}
