// What patient and clinician both see of a visit: its state, the meter, and the money.

import { h } from "./dom.js";
import { button } from "./forms.js";
import { row, tag } from "./parts.js";
import { all } from "./sdk.js";
import { go } from "./shell.js";
import { moment, money, t } from "./texts.js";
import { said } from "./words.js";

/** @import { Child } from "./dom.js" */
/** @import { Channel, Match } from "./model.js" */
/** @import { Session } from "./session.js" */
/** @typedef {Match & { payment?: Channel }} Visit */

/** Visits that do not take place. */
export const OFF = ["declined", "released", "cancelled", "patient-absent", "doctor-absent"];
/** How often a page with visits looks whether the other side has done something. */
const LOOK_MS = 2000;

/** The newest first. @param {Session} me @returns {Promise<Visit[]>} */
export async function visitsOf(me) {
  const [visits, channels] = await Promise.all([
    all(me.contracts.appointments.listMatches),
    all(me.contracts.channels.listMine),
  ]);
  return visits.map((visit) => ({ ...visit, payment: channels.find((it) => it.id === visit.channel) })).reverse();
}

/** Shows the page anew when the visits change, unless somebody is typing. @param {Session} me @param {Element} shown @param {Visit[]} visits */
export function watch(me, shown, visits) {
  setTimeout(async () => {
    if (!shown.isConnected) return;
    const now = document.hidden ? visits : await visitsOf(me).catch(() => visits);
    const isBusy = document.activeElement?.closest("form") || document.querySelector("[aria-disabled]");
    if (shown.isConnected && !isBusy && JSON.stringify(now) !== JSON.stringify(visits)) go();
    else watch(me, shown, visits);
  }, LOOK_MS);
  return shown;
}

/** Each begun minute counts, and a visit that began has one. @param {Visit} visit @param {number} until */
export function cost({ started, rate }, until) {
  const seconds = Math.max(1, until - (started ?? until));
  return { seconds, total: BigInt(rate) * BigInt(Math.ceil(seconds / 60)) };
}

/** @param {Visit} visit */
export const isOpen = ({ payment }) => Boolean(payment && !payment.paidPayee);

/** A button that takes a visit a step on. @param {string} verb @param {() => Promise<unknown>} work @param {boolean} [main] */
export const step = (verb, work, main = true) => button(verb, () => work().then(() => go()), { main });

/** @param {Session} me @param {Visit} visit @param {Child[]} steps */
export function visitRow(me, visit, ...steps) {
  const { patient, practitioner, start, rate, status, payment } = visit;
  const name = h("strong", { dir: "auto" }, me.nameOf(patient === me.id ? practitioner : patient));
  const paid =
    payment?.paidPayee &&
    t("paid {paid}, {back} went back", { paid: money(payment.paidPayee), back: money(payment.paidPayer ?? 0) });
  const beneath = [moment(start), t("{rate} a minute", { rate: money(rate) }), paid];
  return row(
    [name, status === "running" && meter(me, visit)],
    beneath,
    tag(stateOf(visit), OFF.includes(status)),
    ...steps,
  );
}

/** @param {Visit} visit */
function stateOf({ status, payment }) {
  if (OFF.includes(status)) return t("Called off");
  if (status === "done") return payment?.paidPayee ? t("Settled") : payment?.invoice ? t("To be paid") : t("Over");
  return said(
    {
      offered: t("Proposed"),
      accepted: t("To be confirmed"),
      confirmed: t("Confirmed"),
      "checked-in": t("Checked in"),
      running: t("Under way"),
    },
    status,
  );
}

/** @param {Session} me @param {Visit} visit */
function meter(me, visit) {
  const shown = h("p", { class: "figure", role: "timer", "aria-label": t("Time and cost so far") });
  const tick = () => {
    const { seconds, total } = cost(visit, me.now());
    shown.textContent = `${Math.floor(seconds / 60)}:${`${seconds % 60}`.padStart(2, "0")} · ${money(total)}`;
    setTimeout(() => shown.isConnected && tick(), 1000);
  };
  tick();
  return shown;
}
