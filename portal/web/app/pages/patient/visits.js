// A patient's visits: upcoming ones with their next steps, open requests, and past ones.

import { unlessAbsent } from "../../../../../sdk/javascript/src/health/refusals.js";
import { contractsFor } from "../../acting.js";
import { h } from "../../dom.js";
import { button, form } from "../../forms.js";
import { appointmentRow, appointmentsOf, startOf } from "../../health/appointments.js";
import { healthOf } from "../../health/load.js";
import { gapsIn } from "../../health/notices.js";
import { pastVisits } from "../../health/visits.js";
import { actions, buttonLink, callout, card, deferred, empty, faint, onDemand, row, rows, tag } from "../../parts.js";
import { all } from "../../sdk.js";
import { go } from "../../shell.js";
import { moment, money, t } from "../../texts.js";
import { cost, isCurrent, isOpen, isUpcoming, OFF, timingOf, visitsAddress, visitsOf, watch } from "../../visit.js";
import { bookingPage, cancelVisit, movingPage } from "../../visits/booking.js";
import { depositOf } from "../../visits/labels.js";
import { movesOf } from "../../visits/moves.js";
import { confirmVisit, isRefundable, refund } from "../../visits/pools.js";
import { addReason, reasonFields, reasonLine, shareReason } from "../../visits/reason.js";
import { requestPage } from "../../visits/requesting.js";
import { calendarButton, step, VISITS_AT_ONCE, visitRow } from "../../visits/row.js";
import { SPECIALTIES, said } from "../../words.js";

/** @import { Health } from "../../health/load.js" */
/** @import { Channel, Request } from "../../model.js" */
/** @import { Session } from "../../session.js" */
/** @import { Visit } from "../../visit.js" */

/** @param {Session} me @param {string[]} parts */
export const page = (me, ...parts) => (parts[0] === "request" ? requestPage(me) : visitsPage(me, me.id, ...parts));

/** @param {Session} me @param {string} patient the user or their ward @param {string} [part] @param {string[]} rest */
export async function visitsPage(me, patient, part, ...rest) {
  if (part === "book") return bookingPage(me, patient, ...rest);
  if (part === "move") return movingPage(me, patient, ...rest);
  const isOwn = patient === me.id;
  const [requests, visits, health] = await Promise.all([
    isOwn ? all(me.contracts.appointments.listMine) : [],
    visitsOf(me, patient, 0),
    healthOf(me, patient).catch(() => undefined),
  ]);
  const moves = health && (await movesOf(health).catch(() => undefined));
  const waiting = requests.filter((it) => it.status === "open");
  // A doctor's cancellation stays at the top until its time has passed, so that it is not missed.
  const isAtTop = (/** @type {Visit} */ it) => isCurrent(me, it) || (it.status === "released" && it.end > me.now());
  const [current, earlier] = [visits.filter(isAtTop), visits.filter((it) => !isAtTop(it))];
  const list = (/** @type {Visit[]} */ some) => rows(some, (it) => ownRow(me, it), "", VISITS_AT_ONCE);
  return {
    title: isOwn ? t("Visits") : t("Visits of {name}", { name: me.nameOf(patient) }),
    content: [
      actions(
        buttonLink(`${visitsAddress(me, patient)}/book`, t("Book a visit"), { main: true }),
        isOwn && buttonLink("#/visits/request", t("Request any doctor")),
      ),
      watch(
        me,
        card(isOwn ? t("Your visits") : t("Upcoming visits"), upcoming(me, current, health, moves)),
        visits,
        patient,
        0,
      ),
      waiting.length > 0 &&
        card(
          t("Waiting for an offer"),
          rows(waiting, (it) => requestRow(me, it), ""),
        ),
      earlier.length > 0 && card(t("Past and cancelled bookings"), list(earlier.reverse())),
      health && pastVisits(health),
    ],
  };
}

/** Visits that were booked here and by hospitals, in one list. @param {Session} me @param {Visit[]} visits @param {Health} [health] absent if the chart did not load @param {Awaited<ReturnType<typeof movesOf>>} [moves] */
function upcoming(me, visits, health, moves) {
  const booked = health
    ? appointmentsOf(health).map((it) => ({
        at: startOf(it),
        isOff: it.statusCode === "cancelled",
        row: () => appointmentRow(health, it, moves?.get(it)),
      }))
    : [];
  const both = [
    ...visits.map((it) => ({ at: it.start, isOff: it.status === "released", row: () => ownRow(me, it) })),
    ...booked,
  ].sort((a, b) => Number(a.isOff) - Number(b.isOff) || a.at - b.at);
  const isIncomplete = !health || gapsIn(health, /^Appointment/).length > 0;
  return [
    isIncomplete &&
      callout("warn", t("Parts of your chart are missing, so visits that a hospital has booked may be missing too.")),
    both.length
      ? rows(both, (it) => it.row(), "", VISITS_AT_ONCE)
      : !isIncomplete && empty("calendar", t("No upcoming visits"), t("Book a visit with a doctor of your choice.")),
  ];
}

/** @param {Session} me @param {Request} request */
const requestRow = (me, { id, specialty, created, terms }) =>
  row(
    said(SPECIALTIES, specialty),
    [t("Requested on {moment}", { moment: moment(created) })],
    terms.periods.every((it) => it.end <= me.now()) && tag(t("Expired"), "warn"),
    step(t("Cancel request"), () => me.contracts.appointments.cancel(id), false),
  );

/** @param {Session} me @param {Visit} visit */
function ownRow(me, visit) {
  const doctor = h("p", {}, h("bdi", {}, me.nameOf(visit.practitioner)), `, ${me.organisation(visit.org)}`);
  const about = [doctor, isUpcoming(me, visit) && deferred(reasonPart(me, visit))];
  return visitRow(me, visit, about, ...stepsOf(me, visit), ...paymentSteps(me, visit));
}

/** The reason, or the step that is missing before the doctor can read one. @param {Session} me @param {Visit} visit */
async function reasonPart(me, visit) {
  const record = await me.person
    .forPatient(visit.patient, (it) => it.contracts.records.authored(visit.request))
    .catch(unlessAbsent);
  const adding = () =>
    form(reasonFields(visit.patient === me.id, visit.request), t("Send to the doctor"), (typed) =>
      addReason(me, visit, typed.text("reason")).then(() => go()),
    );
  if (!record) return onDemand(t("Add a reason for the visit"), adding);
  const [reason, readers] = await Promise.all([
    reasonLine(me, visit, [record]),
    me.contracts.consent.recipientsOf(record.id),
  ]);
  if (readers.some((it) => it.subject === visit.practitioner)) return reason;
  return [
    reason,
    callout("warn", t("The doctor cannot read this reason.")),
    visit.patient === me.id && actions(step(t("Send to the doctor"), () => shareReason(me, visit))),
  ];
}

/** @param {Session} me @param {Visit} visit */
function stepsOf(me, visit) {
  const [{ appointments }, { id, status, rate }] = [contractsFor(me, visit.patient), visit];
  const { canCheckIn, hasBegun, isOverdue } = timingOf(me, visit);
  const amount = `${depositOf(visit, rate)}`;
  const confirming = rate ? t("Confirm with a deposit of {amount}", { amount: money(amount) }) : t("Confirm");
  return [
    status === "accepted" && !hasBegun && step(confirming, () => confirmVisit(me, visit)),
    ["offered", "accepted"].includes(status) && step(t("Decline"), () => appointments.decline(id), false),
    status === "confirmed" && canCheckIn && step(t("Check in"), () => appointments.checkIn(id)),
    ["confirmed", "cancelled", "released"].includes(status) && !hasBegun && calendarButton(me, visit),
    status === "confirmed" &&
      !hasBegun &&
      buttonLink(`${visitsAddress(me, visit.patient)}/move/${id}`, t("Move visit")),
    status === "confirmed" &&
      button(t("Cancel visit"), () => cancelVisit(me, visit).then(go), { sure: t("Cancel this visit?") }),
    status === "checked-in" && isOverdue && step(t("Report a no-show"), () => appointments.noShow(id), false),
    status === "running" && step(t("End visit"), () => appointments.stop(id)),
  ];
}

/** @param {Session} me @param {Visit} visit */
function paymentSteps(me, visit) {
  const { payment, status } = visit;
  if (!payment || !isOpen(visit)) return [];
  const { invoice } = payment;
  const excess = invoice ? BigInt(invoice.total) - cost(visit, visit.stopped ?? 0).total : 0n;
  const isNeverBilled = status === "done" && !invoice && payment.expires <= me.now();
  return [
    excess > 0n &&
      callout(
        "warn",
        t("This invoice is {amount} more than the fee for the recorded time.", { amount: money(excess) }),
      ),
    invoice &&
      step(t("Pay {amount}", { amount: money(invoice.total) }), () =>
        me.contracts.channels.payInvoice(payment.id, invoice.hash),
      ),
    (OFF.includes(status) || isNeverBilled) &&
      (isRefundable(visit) ? step(t("Collect refund"), () => refund(me, visit)) : refunding(me, payment)),
  ];
}

/** Without the clinician a refund takes two steps, between which they can object. @param {Session} me @param {Channel} payment */
function refunding(me, { id, closing, windowBlocks }) {
  const { channels } = me.contracts;
  if (!closing) return step(t("Request a refund"), () => channels.closeUnilateral(id, {}));
  if (me.now() < closing.disputeUntil)
    return faint(t("You can collect your refund from {moment}.", { moment: moment(closing.disputeUntil) }));
  return step(t("Collect refund"), async () => {
    for (let { count } = await channels.beats(id); count < windowBlocks; count++) await channels.witness(id);
    await channels.finalize(id);
  });
}
