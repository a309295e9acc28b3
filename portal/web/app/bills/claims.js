// A patient's claims: billed, insurer paid, you owe.

import { commitment } from "../../../../sdk/javascript/src/claims/opening.js";
import { balanceOf, isAgreed } from "../bills.js";
import { isRemitted, reasonsText, serviceName, stateOf } from "../claim.js";
import { h } from "../dom.js";
import { button } from "../forms.js";
import { longTable } from "../long-table.js";
import { deferred, faint, tag } from "../parts.js";
import { jsonIn, list, object, text, textOf } from "../sdk.js";
import { go } from "../shell.js";
import { day, money, t } from "../texts.js";
import { saveStatement } from "./statements.js";

/** @import { Bill } from "../bills.js" */
/** @import { Session } from "../session.js" */

/** By the commitment to the lines, because opening a bill takes a transaction. @type {Map<string, { total: number, codes: string[] }>} */
const opened = new Map();

const unknown = () => faint(t("Not known"));
const small = (/** @type {string} */ words) => h("small", {}, words);

/** @param {Session} me @param {Bill[]} bills */
export function claimTable(me, bills) {
  const headings = [t("Submitted"), t("Status"), t("Billed"), t("Insurer paid"), t("You owe")];
  return longTable(t("Insurance claims"), headings, bills, (bill) => {
    const { claim, statement, record } = bill;
    return [
      [
        h("strong", {}, day(claim.submitted)),
        small(`${me.nameOf(claim.practitioner)} · ${me.organisation(claim.provider)}`),
        small(me.organisation(claim.insurer)),
      ],
      record
        ? [stateOf(claim, statement), statement && small(reasonsText(statement.reasons))]
        : tag(t("Bill withdrawn or deleted"), "plain"),
      record ? deferred(billed(bill)) : unknown(),
      insurerPaid(bill),
      owed(me, bill),
    ];
  });
}

/** @param {Bill} bill */
async function billed(bill) {
  const charges = await chargesOf(bill).catch(() => undefined);
  const total = bill.statement?.totals.submitted ?? charges?.total;
  const currency = bill.plan?.terms.currency ?? bill.statement?.currency ?? "";
  const services = charges?.codes.map(serviceName).join(", ") ?? t("The bill could not be opened.");
  return h("div", {}, total !== undefined && money(total, currency).trim(), small(services));
}

/** Undefined if the record differs from what was claimed. @param {Bill} bill */
async function chargesOf({ claim, there }) {
  if (opened.has(claim.lines)) return opened.get(claim.lines);
  const { items, lines } = object(jsonIn(textOf((await there.records.open(claim.record, "PATRQT")).content)));
  if ((await commitment("claim", text(lines))) !== claim.lines) return undefined;
  const total = list(object(jsonIn(text(lines))).lines).reduce((sum, it) => sum + Number(it.charge), 0);
  opened.set(claim.lines, { total, codes: list(items).map((it) => text(it[0])) });
  return opened.get(claim.lines);
}

/** @param {Bill} bill */
function insurerPaid({ claim, statement }) {
  const soFar = claim.remitted ? unknown() : faint(t("Nothing so far"));
  if (!statement) return soFar;
  const amount = money(statement.totals.insurer, statement.currency);
  if (isRemitted(claim) || (!claim.remitted && !statement.totals.insurer)) return amount;
  return [soFar, small(t("{amount} approved", { amount }))];
}

/** @param {Session} me @param {Bill} bill */
function owed(me, bill) {
  const [balance, { statement, plan }] = [balanceOf(bill), bill];
  if (!balance) return unknown();
  if (isAgreed(plan)) return t("See your payment plan");
  const figure = h("p", {}, h("strong", {}, money(Math.max(0, balance.amount), balance.currency)));
  if (!statement) return figure;
  const { totals, currency, paid = 0 } = statement;
  const note = (/** @type {number} */ paid) => () => saveStatement(me, { ...statement, paid }).then(() => go());
  return [
    figure,
    totals.writeOff > 0 &&
      small(t("{amount} written off by the hospital", { amount: money(totals.writeOff, currency) })),
    paid > 0 && small(t("You noted a payment of {amount}", { amount: money(paid, currency) })),
    balance.amount < 0 && small(t("Ask the hospital about a refund.")),
    balance.amount > 0 ? button(t("I have paid this"), note(totals.patient)) : paid > 0 && button(t("Undo"), note(0)),
  ];
}
