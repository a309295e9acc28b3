// An insurer's remittances, and what payees still owe.

import { billedMoney, claimName, paidIn } from "../../claim.js";
import { desksOf } from "../../claims/desks.js";
import { isPaidToMember, planName } from "../../claims/names.js";
import { h } from "../../dom.js";
import { longTable } from "../../long-table.js";
import { callout, card, deferred, faint, link, onDemand } from "../../parts.js";
import { atPlan, listClaims, remittanceAdvice } from "../../sdk/claims.js";
import { moment, t } from "../../texts.js";

/** @import { RemittanceDetails } from "../../model.js" */
/** @import { Desk, Paper } from "../../sdk/claims.js" */
/** @import { Session } from "../../session.js" */

/** @param {Session} me */
export async function page(me) {
  await me.learnNames();
  const [remittances, balances, overpaid] = await Promise.all([
    fromEachPlan(me, (it) => it.remittances()),
    fromEachPlan(me, (it) => it.overpayments()),
    fromEachPlan(me, ({ paper }) => listClaims(atPlan(me.person, paper), { queue: "overpaid", plan: paper.plan.id })),
  ]);
  remittances.sort((a, b) => b.remittance.at - a.remittance.at);
  return {
    title: t("Payments"),
    wide: true,
    content: [
      card(
        t("Overpayments"),
        overpaid.length > 0 &&
          callout(
            "warn",
            link("#/", t("Overpaid claims that are not settled yet: {count}", { count: overpaid.length })),
          ),
        balances.length > 0 &&
          longTable(t("Overpayments"), [t("Payee"), t("Plan"), t("Amount")], balances, (it) => [
            me.nameOf(it.payee),
            planName(me, it.paper),
            billedMoney(it.amount, paidIn(it.paper)),
          ]),
        faint(
          balances.length || overpaid.length
            ? t("Overpayments are deducted from the next payments to the same payee.")
            : t("No overpayments are outstanding."),
        ),
      ),
      card(
        t("Remittances"),
        remittances.length
          ? longTable(t("Remittances"), [t("Date"), t("Payee"), t("Amount"), t("Claims")], remittances, (it) =>
              cellsOf(me, it),
            )
          : faint(t("No claims have been settled yet.")),
      ),
      faint(t("Only plans that you have created or imported are included.")),
    ],
  };
}

/** @template T @param {Session} me @param {(desk: Desk) => Promise<T[]>} list */
async function fromEachPlan(me, list) {
  const lists = desksOf(me).map(async (desk) => (await list(desk)).map((it) => ({ ...it, paper: desk.paper })));
  return (await Promise.all(lists)).flat();
}

/** @param {Session} me @param {RemittanceDetails & { paper: Paper }} details */
function cellsOf(me, details) {
  const { remittance, provider, reference, offset, carriedForward, paper } = details;
  const { id, at, practitioner, total, claims } = remittance;
  const currency = paidIn(paper);
  return [
    [moment(at), reference && h("small", {}, reference)],
    isPaidToMember(details)
      ? me.nameOf(practitioner)
      : [me.organisation(provider), h("small", {}, me.nameOf(practitioner))],
    [
      billedMoney(BigInt(total), currency),
      offset > 0 &&
        h("small", {}, t("Earlier overpayments of {amount} were deducted.", { amount: billedMoney(offset, currency) })),
      carriedForward > 0 &&
        h(
          "small",
          {},
          t("{amount} carried forward as an overpayment", { amount: billedMoney(carriedForward, currency) }),
        ),
    ],
    onDemand(t("Show claims ({count})", { count: claims.length }), () => deferred(advice(me, paper, id))),
  ];
}

/** @param {Session} me @param {Paper} paper @param {string} remittance */
async function advice(me, paper, remittance) {
  const { lines, missing } = await remittanceAdvice(me.person, paper, remittance);
  /** @param {string} id @param {string} amount @param {{ number?: string | null }} [line] */
  const item = (id, amount, line) =>
    h("li", {}, link(`#/claim/${paper.plan.id}/${id}`, claimName({ id }, line)), `: ${amount}`);
  return h(
    "ul",
    {},
    lines.map((it) => item(it.claim, billedMoney(it.amount, paper.billed), it)),
    missing.map((id) => item(id, t("Not known"))),
  );
}
