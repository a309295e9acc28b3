// A visit as its clinician sees it: the patient, the reason, and the next steps.

import { h } from "../dom.js";
import { button } from "../forms.js";
import { callout, deferred, faint } from "../parts.js";
import { patientLabel, patientLink } from "../patient-label.js";
import { hex, randomId, sha256 } from "../sdk.js";
import { go } from "../shell.js";
import { money, t } from "../texts.js";
import { cost, isCurrent, isOpen, OFF, timingOf } from "../visit.js";
import { isRefundable, refund, startVisit, withdrawSlot } from "./pools.js";
import { reasonLine } from "./reason.js";
import { step, visitRow } from "./row.js";

/** @import { Child } from "../dom.js" */
/** @import { Channel } from "../model.js" */
/** @import { Listed } from "../sdk.js" */
/** @import { Session } from "../session.js" */
/** @import { Visit } from "../visit.js" */

/** Records are opened only for a current visit. @param {Session} me @param {Visit} visit @param {(patient: string) => Promise<Listed[]>} readable @param {Child} [more] */
export function scheduleRow(me, visit, readable, more) {
  const about = async () => {
    const records = await readable(visit.patient);
    const label = await patientLabel(me, visit.patient, records);
    const reason = await reasonLine(me, visit, records).catch(() =>
      callout("warn", t("The reason could not be opened. Try again later.")),
    );
    return [label, reason ?? faint(t("No reason has been shared with you yet."))];
  };
  return visitRow(
    me,
    visit,
    isCurrent(me, visit) ? deferred(about()) : h("p", {}, patientLink(me, visit.patient)),
    more,
    ...stepsOf(me, visit),
  );
}

/** Lists a patient's readable records once, when they are first needed. @param {Session} me */
export function readableOnce(me) {
  /** @type {Map<string, Promise<Listed[]>>} */
  const listed = new Map();
  return (/** @type {string} */ patient) => {
    const records = listed.get(patient) ?? me.readableOf(patient);
    listed.set(patient, records);
    return records;
  };
}

/** @param {Session} me @param {Visit} visit */
function stepsOf(me, visit) {
  const [{ appointments, channels }, { id, status, payment }] = [me.contracts, visit];
  const { hasBegun, isOverdue } = timingOf(me, visit);
  const isUnpaid = isOpen(visit) && (status === "done" || OFF.includes(status));
  const sure = t("Cancel this visit? The time will not be offered to other patients.");
  return [
    status === "offered" && !hasBegun && step(t("Accept"), () => appointments.accept(id)),
    status === "offered" && step(t("Decline"), () => appointments.decline(id), false),
    status === "checked-in" && step(t("Start visit"), () => startVisit(me, visit)),
    status === "running" && step(t("End visit"), () => appointments.stop(id)),
    (status === "accepted" || (status === "confirmed" && !hasBegun)) &&
      button(t("Cancel visit"), () => cancel(me, visit), { sure }),
    status === "confirmed" && isOverdue && step(t("Report a no-show"), () => appointments.noShow(id), false),
    payment && isUnpaid && status === "done" && !payment.invoice && charging(me, visit, payment),
    payment &&
      isUnpaid &&
      !payment.closing &&
      step(
        t("Refund deposit"),
        () => (isRefundable(visit) ? refund(me, visit) : channels.closeUnilateral(payment.id, {})),
        false,
      ),
  ];
}

/** @param {Session} me @param {Visit} visit */
async function cancel(me, visit) {
  await me.contracts.appointments.release(visit.id);
  const isRemoved =
    timingOf(me, visit).hasBegun ||
    (await withdrawSlot(me, visit.slot).then(
      () => true,
      () => false,
    ));
  go(
    isRemoved
      ? t("The visit has been cancelled.")
      : t("The visit has been cancelled, but its time could not be removed. Check your available times."),
  );
}

/** A visit that overruns costs no more than its deposit. @param {Session} me @param {Visit} visit @param {Channel} payment */
function charging(me, visit, payment) {
  const { seconds, total } = cost(visit, visit.stopped ?? 0);
  const covered = 60 * Number(BigInt(payment.depositPayer) / BigInt(visit.rate || 1));
  const charged = seconds <= covered ? { seconds, total } : cost(visit, (visit.started ?? 0) + covered);
  return step(t("Charge {amount}", { amount: money(charged.total) }), async () => {
    const hash = hex(await sha256([randomId(), visit.id]));
    await me.contracts.channels.invoice(payment.id, {
      hash,
      meterSeconds: charged.seconds,
      extras: "0",
      total: `${charged.total}`,
    });
  });
}
