// A clinician picks up requests, holds the visit, and charges its begun minutes.

import { h } from "../../dom.js";
import { amount, amountField, choice, field, form } from "../../forms.js";
import { card, faint, folded, row, rows } from "../../parts.js";
import { all, hex, randomId, sha256 } from "../../sdk.js";
import { go } from "../../shell.js";
import { moment, money, t } from "../../texts.js";
import { cost, isOpen, OFF, step, visitRow, visitsOf, watch } from "../../visit.js";
import { MODES, SPECIALTIES, said } from "../../words.js";

/** @import { AppointmentsReason, Profile, Request, Specialty } from "../../model.js" */
/** @import { Session } from "../../session.js" */
/** @import { Visit } from "../../visit.js" */

const SLOT_SECONDS = 30 * 60;
const SOONEST_SECONDS = 10 * 60;
const MINUTES_A_DAY = 480;

/** @param {Session} me */
export async function page(me) {
  const { appointments } = me.contracts;
  const refused = (/** @type {{ code?: string }} */ error) =>
    error.code?.startsWith("CR-CC") ? undefined : Promise.reject(error);
  const pools = Object.keys(SPECIALTIES).map((it) =>
    all(appointments.listOpen, /** @type {Specialty} */ (it)).catch(refused),
  );
  const [visits, profile, ...served] = await Promise.all([
    visitsOf(me),
    appointments.getProfile(me.id).catch(refused),
    ...pools,
  ]);
  const waiting = [...new Map(served.flatMap((pool) => pool ?? []).map((it) => [it.id, it])).values()];
  const none = served.some(Boolean)
    ? t("Nobody is waiting.")
    : t("Your hospital has not vouched for you in any specialty yet.");
  const list = rows(visits, (it) => visitRow(me, it, ...stepsOf(me, it)), t("You have no visits."));
  return {
    title: t("Visits"),
    content: [
      watch(me, card(t("Your visits"), list), visits),
      card(
        t("Waiting for a clinician"),
        profile ? rows(waiting, (it) => requestRow(me, it), none) : faint(t("First say what a minute costs.")),
      ),
      (profile ? folded : card)(t("Your terms"), terms(me, profile)),
    ],
  };
}

/** @param {Session} me @param {Visit} visit */
function stepsOf(me, visit) {
  const [{ appointments, channels }, { id, status, payment }] = [me.contracts, visit];
  const isUnpaid = isOpen(visit) && (status === "done" || OFF.includes(status));
  return [
    status === "offered" && step(t("Accept"), () => appointments.accept(id)),
    status === "checked-in" && step(t("Begin the visit"), () => appointments.start(id)),
    status === "running" && step(t("End the visit"), () => appointments.stop(id)),
    ["accepted", "confirmed"].includes(status) && step(t("Call it off"), () => appointments.release(id), false),
    payment && isUnpaid && status === "done" && !payment.invoice && charging(me, visit, payment.id),
    payment && isUnpaid && step(t("Give the deposit back"), () => channels.closeUnilateral(payment.id, {}), false),
  ];
}

/** @param {Session} me @param {Visit} visit @param {string} channel */
function charging(me, visit, channel) {
  const { seconds, total } = cost(visit, visit.stopped ?? 0);
  return step(t("Charge {amount}", { amount: money(total) }), async () => {
    const hash = hex(await sha256([randomId(), visit.id]));
    await me.contracts.channels.invoice(channel, { hash, meterSeconds: seconds, extras: "0", total: `${total}` });
  });
}

/** @param {Session} me @param {Request} request */
function requestRow(me, request) {
  const { specialty, urgency, created, terms } = request;
  const soonest = new Date(1000 * (me.now() + SOONEST_SECONDS)).toLocaleString("sv").slice(0, 16).replace(" ", "T");
  /** @type {[string, string][]} */
  const reasons = [
    ["", t("None: it is their turn")],
    ["continuity", t("I have seen them before")],
    ["expertise", t("They need my expertise")],
    ["asked-for", t("They asked for me")],
    ["logistics", t("Time and place fit")],
  ];
  const fields = [
    field(t("When"), "start", { type: "datetime-local", value: soonest }),
    choice(t("Reason for taking them first"), "reason", reasons),
  ];
  const offer = form(
    fields,
    t("Offer this time"),
    (typed) => pick(me, request, Date.parse(typed.text("start")) / 1000, typed.text("reason")),
    `${t("Offer a time")} ${request.id.slice(0, 8)}`,
  );
  const beneath = [
    t("urgency {urgency} of 4, 1 being the highest", { urgency }),
    said(MODES, terms.mode),
    t("asked on {moment}", { moment: moment(created) }),
  ];
  const shown = row(h("strong", {}, said(SPECIALTIES, specialty)), beneath);
  shown.firstElementChild?.append(h("details", {}, h("summary", {}, t("Offer a time")), offer));
  return shown;
}

/** @param {Session} me @param {Request} request @param {number} start @param {string} reason */
async function pick(me, { id, terms }, start, reason) {
  const [{ appointments }, slot] = [me.contracts, randomId()];
  await appointments.publishSlots([
    { id: slot, start, end: start + Math.max(SLOT_SECONDS, 60 * terms.minutes), mode: terms.mode },
  ]);
  const claimed = reason
    ? appointments.claimBecause(id, slot, /** @type {AppointmentsReason} */ (reason))
    : appointments.claim(id, slot);
  const visit = await claimed.catch((error) =>
    appointments
      .withdrawSlot(slot)
      .finally(() => Promise.reject(error))
      .then(() => undefined),
  );
  if (visit?.status === "offered") await appointments.accept(visit.id);
  go(t("The patient is asked."));
}

/** @param {Session} me @param {Profile} [profile] */
const terms = (me, profile) =>
  form(
    [amountField(t("The price of a begun minute, in CARE"), "rate", profile && (profile.rate / 100).toFixed(2))],
    t("Save"),
    async (typed) => {
      const usual = {
        dailyCap: MINUTES_A_DAY,
        inNetwork: [],
        languages: [...new Set([document.documentElement.lang, "en"])],
      };
      await me.contracts.appointments.setProfile({ ...usual, ...profile, rate: Number(amount(typed.text("rate"))) });
      go(t("Saved."));
    },
  );
