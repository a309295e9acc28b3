// Booking in three pages: the doctor, the time, and the reason.

import { h } from "../dom.js";
import { form } from "../forms.js";
import { actions, buttonLink, card, empty, facts, faint, link, row, rows } from "../parts.js";
import { all, randomId } from "../sdk.js";
import { go } from "../shell.js";
import { money, t } from "../texts.js";
import { Mistake } from "../trouble.js";
import { isUpcoming, scheduleOf } from "../visit.js";
import { MODES, SPECIALTIES, said } from "../words.js";
import { byDay, depositOf, feeOf, lengthOf, TIME_ZONE, timeOf, whenOf } from "./labels.js";
import { locationLine } from "./locations.js";
import { confirmVisit, freeSlots, hasOwnPool, isOwnSlot } from "./pools.js";
import { addReason, reasonFields, refuseIfBlocked } from "./reason.js";

/** @import { BookablePractitioner, FreeSlot, Match, Slot } from "../model.js" */
/** @import { Session } from "../session.js" */

const LOW_BALANCE = "CR-CC-062";
const DAYS_AT_ONCE = 7;
/** The contract's limit on a patient's upcoming visits. */
const UPCOMING_MAX = 10;

/** The reason of a booking that failed, for the next attempt with the same doctor. */
let pending = { doctor: "", reason: "" };

/** @param {Session} me @param {string} [doctor] @param {string} [slot] */
export async function bookingPage(me, doctor, slot) {
  const title = t("Book a visit");
  if (!doctor) return { title, content: [link("#/visits", t("Back to visits")), await doctors(me)] };
  const [free] = await Promise.all([freeSlots(me, doctor), me.lookUp([doctor])]);
  const chosen = free.find((it) => it.slot.id === slot);
  const content = chosen
    ? [link(`#/visits/book/${doctor}`, t("Choose another time")), await confirmation(me, chosen)]
    : [link("#/visits/book", t("Choose another doctor")), slot && faint(noLongerFree()), times(me, doctor, free)];
  return { title, content };
}

const noLongerFree = () => t("This time is no longer available. Please choose another one.");

/** @param {Session} me */
async function doctors(me) {
  const name = (/** @type {BookablePractitioner} */ it) => me.nameOf(it.practitioner, it.org);
  const byId = new Map((await all(me.contracts.appointments.listBookable)).map((it) => [it.practitioner, it]));
  const listed = [...byId.values()].sort((a, b) => name(a).localeCompare(name(b)));
  const doctorRow = (/** @type {BookablePractitioner} */ it) =>
    row(
      h("strong", { dir: "auto" }, name(it)),
      [...it.specialties.map((one) => said(SPECIALTIES, one)), me.organisation(it.org)],
      buttonLink(`#/visits/book/${it.practitioner}`, t("See times")),
    );
  return card(t("Choose a doctor"), listed.length ? rows(listed, doctorRow, "") : noTimes());
}

const noTimes = () =>
  empty(
    "calendar",
    t("No available times"),
    t("Send a request, and a doctor can offer you a time."),
    buttonLink("#/visits/request", t("Request any doctor")),
  );

/** @param {Session} me @param {string} doctor @param {FreeSlot[]} free */
function times(me, doctor, free) {
  const time = (/** @type {FreeSlot} */ { slot, offer }) =>
    h(
      "a",
      { class: "button", href: `#/visits/book/${doctor}/${slot.id}` },
      timeOf(slot),
      h("small", {}, `${said(MODES, slot.mode)} · ${feeOf(offer?.rate ?? 0)}`),
    );
  const days = rows(
    byDay(free),
    ([day, slots]) => h("li", { class: "entry" }, h("h3", {}, day), actions(slots.map(time))),
    "",
    DAYS_AT_ONCE,
  );
  return card(
    t("Choose a time with {name}", { name: me.nameOf(doctor) }),
    free.length ? [faint(t("Times are in your time zone ({zone}).", { zone: TIME_ZONE })), days] : noTimes(),
  );
}

/** @param {Session} me @param {FreeSlot} free */
async function confirmation(me, { slot, offer }) {
  const [rate, request] = [offer?.rate ?? 0, { id: randomId() }];
  const booking = form(reasonFields(), t("Book this visit"), (typed) => book(me, request, slot, typed.text("reason")));
  if (pending.doctor === slot.practitioner) booking.querySelector("textarea")?.append(pending.reason);
  const where =
    slot.mode === "in-person"
      ? await locationLine(me, { ...slot, ...offer })
      : t("{mode}. You get the details after booking.", { mode: said(MODES, slot.mode) });
  return card(
    t("Check and confirm"),
    facts([
      [t("Doctor"), `${me.nameOf(slot.practitioner)}, ${me.organisation(slot.org)}`],
      [t("When"), `${whenOf(slot)} (${lengthOf(slot)})`],
      [t("Where"), where],
      [t("Fee"), feeOf(rate)],
    ]),
    rate > 0 &&
      h(
        "p",
        {},
        t(
          "A deposit of {amount} is taken now. You get back what is not used, or all of it if you cancel before the visit.",
          { amount: money(depositOf(slot, rate)) },
        ),
      ),
    (await hasOwnPool(me)) &&
      !(await isOwnSlot(me, slot.id)) &&
      faint(t("Every organisation in the network can see this booking, without your name or the reason.")),
    booking,
  );
}

/** The slot is taken first, so that a doctor learns nothing from a booking that fails. @param {Session} me @param {{ id: string }} request @param {Slot} slot @param {string} reason */
async function book(me, request, slot, reason) {
  if (!reason) throw new Mistake(t("Enter a reason for the visit."));
  pending = { doctor: slot.practitioner, reason };
  await refuseIfBlocked(me, slot.practitioner);
  const visit = await me.contracts.appointments
    .book(request.id, slot.id)
    .catch((error) => recovered(me, request.id, slot, error));
  if (visit.status === "accepted") await payOrCancel(me, request, visit);
  pending = { doctor: "", reason: "" };
  const outcome = await addReason(me, visit, reason).then(
    () => t("Your visit is booked."),
    () => t("Your visit is booked, but the reason may not have reached the doctor. Please check it below."),
  );
  go(outcome, "#/visits");
}

/** In a hospital's own pool the deposit is a second step. Without the money, the slot is given up. @param {Session} me @param {{ id: string }} request @param {Match} visit */
async function payOrCancel(me, request, visit) {
  await confirmVisit(me, visit).catch(async (error) => {
    if (error.code !== LOW_BALANCE) throw error;
    await me.contracts.appointments.cancel(request.id);
    request.id = randomId();
    throw error;
  });
}

/** The visit, if an earlier attempt booked it. Otherwise explains the failure. @param {Session} me @param {string} request @param {Slot} slot @param {unknown} error */
async function recovered(me, request, slot, error) {
  const [visits, free] = await Promise.all([
    scheduleOf(me),
    all(me.contracts.appointments.listFreeSlots, slot.practitioner),
  ]).catch(() => Promise.reject(error));
  const upcoming = visits.filter((it) => isUpcoming(me, it));
  const booked = visits.find((it) => it.request === request && (isUpcoming(me, it) || it.status === "accepted"));
  if (booked) return booked;
  if (Object(error).unsure) throw error;
  if (upcoming.some((it) => it.start < slot.end && slot.start < it.end))
    throw new Mistake(t("You already have a visit at this time."));
  if (!free.some((it) => it.slot.id === slot.id)) throw new Mistake(noLongerFree());
  if (upcoming.length >= UPCOMING_MAX)
    throw new Mistake(t("You can have at most {count} upcoming visits.", { count: UPCOMING_MAX }));
  throw error;
}
