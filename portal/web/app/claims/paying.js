// An insurer settles decided claims: in CARE, or by recording a bank transfer.

import { duesOf } from "../../../../sdk/javascript/src/claims/paying.js";
import { grouped } from "../../../../sdk/javascript/src/health/chart.js";
import { accountFacts, billingOf, hasAccount } from "../bills/bank.js";
import { billedMoney, paidIn } from "../claim.js";
import { h } from "../dom.js";
import { button, field, form } from "../forms.js";
import { actions, deferred, facts, faint } from "../parts.js";
import { go } from "../shell.js";
import { t } from "../texts.js";
import { failureList } from "./batch.js";
import { desksOf, memberName } from "./desks.js";
import { isPaidToMember, planName } from "./names.js";
import { inPlainWords, plainly } from "./refusals.js";

/** @import { Typed } from "../forms.js" */
/** @import { Claim, ClaimEntry } from "../model.js" */
/** @import { Desk } from "../sdk/claims.js" */
/** @import { Session } from "../session.js" */

/** @param {ClaimEntry} entry */
export const isPayable = (entry) => duesOf(entry).length > 0;

/** @param {Session} me @param {ClaimEntry[]} entries payable ones */
export function paymentForms(me, entries) {
  const isCare = (/** @type {Desk} */ it) => it.paper.plan.terms.currency === "CARE";
  const under = (/** @type {Desk} */ desk) => entries.filter((it) => it.claim.plan === desk.paper.plan.id);
  const desks = desksOf(me);
  const inCare = desks
    .filter(isCare)
    .flatMap(under)
    .map((it) => it.claim);
  const transfers = desks
    .filter((it) => !isCare(it))
    .flatMap((desk) =>
      Array.from(
        grouped(under(desk), (it) => it.payee),
        ([, theirs]) =>
          deferred(
            transferForm(
              me,
              desk,
              theirs.map((it) => it.claim),
            ),
          ),
      ),
    );
  return [
    inCare.length > 0 &&
      actions(button(t("Pay and close"), async () => report(await desks[0].settle(inCare), "CARE"), { main: true })),
    transfers,
  ];
}

/** One remittance at a time, so that the amount shown is the amount recorded. @param {Session} me @param {Desk} desk @param {Claim[]} claims */
async function transferForm(me, desk, claims) {
  const {
    done: [next],
    failed,
  } = await desk.previewPayment(claims);
  if (!next) return failureList(failed);
  const [{ total, practitioner }, currency] = [next.remittance, paidIn(desk.paper)];
  const isToMember = isPaidToMember(next);
  const name = isToMember ? await memberName(me, next.plan, practitioner) : me.organisation(next.provider);
  const billing = isToMember ? undefined : billingOf(me, next.provider);
  const title = t("Bank transfer of {amount} to {name}", { amount: billedMoney(BigInt(total), currency), name });
  const fields = [
    h("h3", {}, title),
    facts([
      [t("Account holder"), hasAccount(billing) && billing?.payee],
      ...accountFacts(billing),
      [t("Payee on the claims"), !isToMember && me.nameOf(practitioner)],
      [t("Claims"), `${next.remittance.claims.length}`],
      [t("Plan"), planName(me, desk.paper)],
    ]),
    total !== "0" &&
      faint(
        hasAccount(billing)
          ? t("This is the account that the hospital shows on its bills. If you have agreed on another, use that.")
          : t("This portal has no bank details for {name}. Use those in your payment system.", { name }),
      ),
    failureList(failed),
    total === "0"
      ? faint(t("Nothing is due, so no transfer is needed."))
      : field(
          t("Bank reference"),
          "reference",
          {},
          t("Make the transfer at your bank first. Do not include patient details."),
        ),
  ];
  const record = async (/** @type {Typed} */ { text }) => {
    const payment = await desk.recordPayment(next, text("reference") || undefined).catch(inPlainWords);
    report({ done: [payment], failed: [], held: [] }, currency);
  };
  return form(fields, t("Record and close"), record, title);
}

/** @param {Awaited<ReturnType<Desk["settle"]>>} batch @param {string} currency */
function report({ done, failed, held }, currency) {
  if (!done.length && failed.length === 1) throw plainly(failed[0].error);
  const amount = billedMoney(
    done.reduce((sum, it) => sum + BigInt(it.remittance.total), 0n),
    currency,
  );
  const count = new Set(done.flatMap((it) => it.remittance.claims)).size;
  const offset = done.reduce((sum, it) => sum + it.offset, 0);
  go([
    t("Claims closed: {count}. Amount transferred: {amount}.", { count, amount }),
    offset > 0 &&
      h("small", {}, t("Earlier overpayments of {amount} were deducted.", { amount: billedMoney(offset, currency) })),
    failureList([...failed, ...held]),
  ]);
}
