// One visit in a list: time, status, location, meter and payment.

import { h } from "../dom.js";
import { button } from "../forms.js";
import { actions, deferred, download, tag } from "../parts.js";
import { go } from "../shell.js";
import { money, t } from "../texts.js";
import { cost, isUpcoming, OFF } from "../visit.js";
import { MODES, said } from "../words.js";
import { calendarFile } from "./calendar.js";
import { billedFor, feeOf, lengthOf, whenOf } from "./labels.js";
import { locationLine, locationText } from "./locations.js";

/** @import { Child } from "../dom.js" */
/** @import { Session } from "../session.js" */
/** @import { Visit } from "../visit.js" */

/** Visits that are shown at once. Each one can open a record. */
export const VISITS_AT_ONCE = 10;

/** A button that refreshes the page after its work. @param {string} verb @param {() => Promise<unknown>} work */
export const step = (verb, work, main = true) => button(verb, () => work().then(() => go()), { main });

/** @param {Session} me @param {Visit} visit @param {Child} about who it is with, and why @param {Child[]} steps */
export function visitRow(me, visit, about, ...steps) {
  const { rate, status, payment, mode } = visit;
  const paid =
    payment?.paidPayee &&
    t("{paid} paid, {back} refunded", { paid: money(payment.paidPayee), back: money(payment.paidPayer ?? 0) });
  const terms = [said(MODES, mode), lengthOf(visit), feeOf(rate), paid].filter(Boolean).join(" · ");
  const hasLocation = isUpcoming(me, visit) || (status === "accepted" && mode === "in-person");
  return h(
    "li",
    { class: "entry" },
    h(
      "div",
      { class: "bar" },
      h("div", {}, h("strong", {}, whenOf(visit)), h("small", {}, terms)),
      statusTag(me, visit),
    ),
    about,
    payment?.invoice && h("p", {}, billedFor(payment.invoice, payment.currency)),
    hasLocation && deferred(locationLine(me, visit)),
    status === "running" && meter(me, visit),
    actions(...steps),
  );
}

/** The file names neither the doctor nor the reason, because calendars are often shared. @param {Session} me @param {Visit} visit */
export function calendarButton(me, visit) {
  const isCancelled = OFF.includes(visit.status);
  return button(isCancelled ? t("Update calendar") : t("Add to calendar"), async () => {
    const location = isCancelled ? "" : await locationText(me, visit);
    download("appointment.ics", calendarFile({ ...visit, summary: t("Appointment"), location, isCancelled }, me.now()));
  });
}

/** @param {Session} me @param {Visit} visit */
function statusTag(me, visit) {
  const { status, payment } = visit;
  if (status === "done" && payment?.invoice && !payment.paidPayee) return tag(t("Payment due"), "warn");
  if (status === "confirmed" && !isUpcoming(me, visit)) return tag(t("No check-in recorded"), "plain");
  const labels = {
    offered: t("Waiting for the doctor"),
    accepted: t("Awaiting confirmation"),
    confirmed: t("Confirmed"),
    "checked-in": t("Checked in"),
    running: t("In progress"),
    done: t("Completed"),
    declined: t("Declined"),
    released: t("Cancelled by the doctor"),
    cancelled: t("Cancelled"),
    "patient-absent": t("Patient did not attend"),
    "doctor-absent": t("Doctor did not attend"),
  };
  return tag(
    labels[status],
    isUpcoming(me, visit) ? "good" : ["accepted", "released"].includes(status) ? "warn" : "plain",
  );
}

/** @param {Session} me @param {Visit} visit */
function meter(me, visit) {
  const shown = h("p", { class: "figure", role: "timer", "aria-label": t("Time and cost so far") });
  const tick = () => {
    const { seconds, total } = cost(visit, me.now());
    const time = `${Math.floor(seconds / 60)}:${`${seconds % 60}`.padStart(2, "0")}`;
    shown.textContent = visit.payment ? `${time} · ${money(total)}` : time;
    setTimeout(() => shown.isConnected && tick(), 1000);
  };
  tick();
  return shown;
}
