// A patient asks for a visit, confirms it with a deposit, and pays the begun minutes; the rest comes back.

import { h } from "../../dom.js";
import { amount, amountField, choice, form } from "../../forms.js";
import { card, faint, folded, row, rows } from "../../parts.js";
import { all, randomId } from "../../sdk.js";
import { go } from "../../shell.js";
import { moment, money, t } from "../../texts.js";
import { cost, isOpen, OFF, step, visitRow, visitsOf, watch } from "../../visit.js";
import { MODES, SPECIALTIES, said } from "../../words.js";

/** @import { Channel, Request, Specialty, AppointmentsTerms } from "../../model.js" */
/** @import { Session } from "../../session.js" */
/** @import { Visit } from "../../visit.js" */

const WITHIN_SECONDS = 14 * 86_400;
const MINUTES = 20;

/** @param {Session} me */
export async function page(me) {
  const { appointments } = me.contracts;
  const [requests, visits] = await Promise.all([all(appointments.listMine), visitsOf(me)]);
  const waiting = requests.filter((it) => it.status === "open");
  const requestRow = (/** @type {Request} */ it) =>
    row(
      said(SPECIALTIES, it.specialty),
      [t("asked on {moment}", { moment: moment(it.created) })],
      step(t("Take it back"), () => appointments.cancel(it.id), false),
    );
  const list = rows(visits, (it) => visitRow(me, it, ...stepsOf(me, it)), t("You have no visits."));
  return {
    title: t("Visits"),
    content: [
      folded(t("Ask for a visit"), asking(me)),
      waiting.length > 0 && card(t("Waiting for a clinician"), rows(waiting, requestRow, "")),
      watch(me, card(t("Your visits"), list), visits),
    ],
  };
}

/** @param {Session} me @param {Visit} visit */
function stepsOf(me, visit) {
  const [{ appointments, channels }, { id, status, payment, rate, start, end }] = [me.contracts, visit];
  const deposit = `${BigInt(rate) * BigInt(Math.ceil((end - start) / 60))}`;
  const invoice = isOpen(visit) && payment?.invoice;
  const beyond = invoice ? BigInt(invoice.total) - cost(visit, visit.stopped ?? 0).total : 0n;
  return [
    status === "accepted" &&
      step(t("Confirm with a deposit of {amount}", { amount: money(deposit) }), () =>
        appointments.confirm(id, { mode: "uni", amount: deposit }),
      ),
    ["offered", "accepted"].includes(status) && step(t("Decline"), () => appointments.decline(id), false),
    status === "confirmed" && step(t("I am here"), () => appointments.checkIn(id)),
    status === "running" && step(t("End the visit"), () => appointments.stop(id)),
    beyond > 0n &&
      h(
        "p",
        { class: "notice bad" },
        t("The invoice asks {amount} more than the minutes cost.", { amount: money(beyond) }),
      ),
    invoice &&
      step(t("Pay {amount}", { amount: money(invoice.total) }), () => channels.payInvoice(payment.id, invoice.hash)),
    OFF.includes(status) && isOpen(visit) && payment && refunding(me, payment),
  ];
}

/** Alone it takes two steps, with time between in which the clinician can object. @param {Session} me @param {Channel} payment */
function refunding(me, { id, closing, windowBlocks }) {
  const { channels } = me.contracts;
  if (!closing) return step(t("Ask for my deposit"), () => channels.closeUnilateral(id, {}));
  if (me.now() < closing.disputeUntil)
    return faint(t("You can take your deposit from {moment} on.", { moment: moment(closing.disputeUntil) }));
  return step(t("Take my deposit"), async () => {
    for (let { count } = await channels.beats(id); count < windowBlocks; count++) await channels.witness(id);
    await channels.finalize(id);
  });
}

/** @param {Session} me */
function asking(me) {
  const fields = [
    choice(t("What is it about?"), "specialty", Object.entries(SPECIALTIES)),
    choice(
      t("How soon?"),
      "urgency",
      [
        ["2", t("Within a day")],
        ["3", t("Within a week")],
        ["4", t("It can wait")],
      ],
      "3",
    ),
    choice(t("How would you like to meet?"), "mode", Object.entries(MODES)),
    amountField(t("The most that you would pay, in CARE"), "budget", "20"),
  ];
  return form(fields, t("Ask"), async (typed) => {
    /** @type {AppointmentsTerms} */
    const terms = {
      periods: [{ start: me.now() + 60, end: me.now() + WITHIN_SECONDS }],
      languages: [...new Set([document.documentElement.lang, "en"])],
      mode: /** @type {AppointmentsTerms["mode"]} */ (typed.text("mode")),
      minutes: MINUTES,
      pay: { budget: Number(amount(typed.text("budget"))) },
      prefs: [],
      reach: [],
    };
    await me.contracts.appointments.request({
      id: randomId(),
      specialty: /** @type {Specialty} */ (typed.text("specialty")),
      urgency: Number(typed.text("urgency")),
      terms,
    });
    go(t("Your request is with the clinicians."));
  });
}
