// Open requests in a clinician's specialties, and the form that offers one of them a time.

import { hasCode } from "../../../../sdk/javascript/src/error.js";
import { h } from "../dom.js";
import { choice, form } from "../forms.js";
import { deferred, faint, link, onDemand, row } from "../parts.js";
import { all } from "../sdk.js";
import { go } from "../shell.js";
import { moment, money, t } from "../texts.js";
import { MODES, SPECIALTIES, said } from "../words.js";
import { feeOf, whenOf } from "./labels.js";
import { URGENCIES } from "./requesting.js";

/** @import { AppointmentsReason, FreeSlot, Request, Specialty } from "../model.js" */
/** @import { Session } from "../session.js" */

const OTHER_SPECIALTY = "CR-CC-027";

/** The most urgent first. @param {Session} me */
export async function openRequests(me) {
  const pools = Object.keys(SPECIALTIES).map((it) =>
    all(me.contracts.appointments.listOpen, /** @type {Specialty} */ (it)).catch((error) =>
      hasCode(error, OTHER_SPECIALTY) ? [] : Promise.reject(error),
    ),
  );
  const requests = new Map((await Promise.all(pools)).flat().map((it) => [it.id, it]));
  return [...requests.values()]
    .filter(({ excluded, terms }) => !excluded.includes(me.id) && terms.periods.some((it) => it.end > me.now()))
    .sort((a, b) => a.urgency - b.urgency || a.created - b.created);
}

/** @param {Session} me */
export const requestRows = async (me) => (await openRequests(me)).map((it) => requestRow(me, it));

/** @param {Session} me @param {Request} request */
function requestRow(me, request) {
  const { specialty, urgency, created, terms } = request;
  const shown = row(h("strong", {}, said(SPECIALTIES, specialty)), [
    URGENCIES[urgency],
    said(MODES, terms.mode),
    t("{count} minutes", { count: terms.minutes }),
    "budget" in terms.pay && t("Up to {amount}", { amount: money(terms.pay.budget) }),
    t("Requested on {moment}", { moment: moment(created) }),
  ]);
  shown.firstElementChild?.append(onDemand(t("Offer a time"), () => deferred(offering(me, request))));
  return shown;
}

/** @param {Request} request @param {FreeSlot} free */
const fits = ({ terms: { periods, minutes, pay } }, { slot: { start, end }, offer }) =>
  end - start >= 60 * minutes &&
  periods.some((it) => it.start <= start && end <= it.end) &&
  !(offer && "budget" in pay && offer.rate * minutes > pay.budget);

/** @param {Session} me @param {Request} request */
async function offering(me, request) {
  const { appointments } = me.contracts;
  const inPool = await me.person.forObject("request", request.id, (it) =>
    all(it.contracts.appointments.listFreeSlots, me.id),
  );
  const free = inPool.filter((it) => fits(request, it));
  if (!free.length)
    return [
      faint(t("None of your available times fits this request's dates, length and maximum fee.")),
      link("#/visits/times", t("Manage available times")),
    ];
  const label = (/** @type {FreeSlot} */ { slot, offer }) =>
    [whenOf(slot), said(MODES, slot.mode), offer && feeOf(offer.rate)].filter(Boolean).join(" · ");
  const fields = [
    choice(
      t("When"),
      "slot",
      free.map((it) => [it.slot.id, label(it)]),
    ),
    choice(t("Reason for seeing this patient ahead of others"), "reason", [
      ["", t("None, they are next")],
      ["continuity", t("I have treated them before")],
      ["expertise", t("They need my expertise")],
      ["asked-for", t("They asked for me")],
      ["logistics", t("The time and place suit them")],
    ]),
  ];
  return form(fields, t("Offer this time"), async (typed) => {
    const [slot, reason] = [typed.text("slot"), /** @type {AppointmentsReason | ""} */ (typed.text("reason"))];
    await (reason ? appointments.claimBecause(request.id, slot, reason) : appointments.claim(request.id, slot));
    go(t("The patient has been asked to confirm."));
  });
}
