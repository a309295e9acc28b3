// A page to print for a bill or a visit's invoice. It has only the payments that the ledger has recorded.

import { balanceOf, instalmentsOf, isAgreed } from "../bills.js";
import { billedMoney, claimName, isFinal, serviceDates, serviceNames } from "../claim.js";
import { lineTable } from "../claims/explanation.js";
import { button } from "../forms.js";
import { healthOf } from "../health/load.js";
import { actions, card, facts, faint, link } from "../parts.js";
import { day, money, t } from "../texts.js";
import { Mistake } from "../trouble.js";
import { billedFor } from "../visits/labels.js";
import { linesOf } from "./claims.js";

/** @import { Bill, Bills } from "../bills.js" */
/** @import { Channel } from "../model.js" */
/** @import { Session } from "../session.js" */

/** @param {Session} me @param {Bills} found @param {string} id of a claim, or of a visit's payment */
export async function receiptPage(me, { bills, paidVisits }, id) {
  const bill = bills.find(({ claim }) => claim.id === id);
  const visit = paidVisits.find((payment) => payment.id === id);
  const patient = me.name || (await healthOf(me, me.id)).chart.patient.name;
  const content = bill ? await claimReceipt(me, patient, bill) : visit && (await visitReceipt(me, patient, visit));
  if (!content) throw new Mistake(t("The bill could not be opened."));
  const back = link(bill ? `#/bill/${id}` : "#/insurance", bill ? t("Back to the bill") : t("All bills"));
  const controls = actions(
    button(t("Print"), () => print(), { main: true }),
    back,
  );
  controls.classList.add("screen-only");
  return {
    title: t("Receipt"),
    wide: true,
    content: [controls, ...content, faint(t("As recorded on {day}", { day: day(me.now()) }))],
  };
}

/** Nothing until the insurer has decided. @param {Session} me @param {string | undefined} patient @param {Bill} bill */
async function claimReceipt(me, patient, bill) {
  const { claim, explanation, plan, collected = 0 } = bill;
  if (!explanation || !isFinal(bill)) return undefined;
  const amount = (/** @type {number} */ minor) => billedMoney(minor, explanation.currency);
  // What the patient has noted for herself proves nothing to anybody else.
  const balance = balanceOf({ ...bill, noted: 0 });
  const instalments = plan && isAgreed(plan) ? instalmentsOf(plan, me.now()).filter(({ paid }) => paid) : [];
  const lines = await linesOf(bill);
  const summary = facts([
    [t("Patient"), patient],
    [t("Clinician"), `${me.nameOf(claim.practitioner)} · ${me.organisation(claim.provider)}`],
    [t("Date of service"), serviceDates(explanation)],
    [t("Billed"), amount(explanation.totals.submitted)],
    [t("Insurer paid"), amount(explanation.paid)],
    [t("Patient's share"), amount(explanation.totals.patient)],
    [t("Paid at the desk"), collected > 0 && amount(collected)],
    [
      t("Instalments paid on the whole payment plan"),
      instalments.map((paid) => `${money(paid.amount, paid.currency)} (${day(paid.paid ?? 0)})`).join(", "),
    ],
    [t("No payment recorded for"), balance && balance.amount > 0 && amount(balance.amount)],
  ]);
  const direct = t(
    "Payments that you make to the hospital directly are not recorded here. Ask the hospital for their receipt.",
  );
  return [
    card(claimName(claim, explanation), summary, (!balance || balance.amount > 0) && faint(direct)),
    card(t("Services"), lineTable(explanation, { names: lines && serviceNames(lines), stated: await bill.stated?.() })),
  ];
}

/** @param {Session} me @param {string | undefined} patient @param {Channel} payment */
async function visitReceipt(me, patient, { id, payee, opened, invoice, paidPayee, currency }) {
  await me.lookUp([payee]);
  const summary = facts([
    [t("Paid by"), patient],
    [t("Clinician"), me.nameOf(payee)],
    [t("Booked on"), day(opened)],
    [t("Services"), invoice && billedFor(invoice, currency)],
    [t("Amount"), money(paidPayee ?? 0, currency)],
    [t("Payment reference"), id],
  ]);
  return [card(t("Visit"), summary)];
}
