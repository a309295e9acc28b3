// Booking in three pages: the doctor, the time, and the reason.

import { contractsFor } from "../acting.js";
import { h } from "../dom.js";
import { form } from "../forms.js";
import { actions, buttonLink, card, empty, facts, faint, link, row, rows } from "../parts.js";
import { all, randomId } from "../sdk.js";
import { go } from "../shell.js";
import { money, t } from "../texts.js";
import { Mistake } from "../trouble.js";
import { isUpcoming, scheduleOf, visitsAddress, visitsOf } from "../visit.js";
import { MODES, SPECIALTIES, said } from "../words.js";
import { byDay, depositOf, feeOf, lengthOf, TIME_ZONE, timeOf, whenOf } from "./labels.js";
import { locationLine } from "./locations.js";
import { bookable, confirmVisit, freeSlots, hasOwnPool, isOwnSlot, isRefundable, refund } from "./pools.js";
import { addReason, ownReason, reasonFields, refuseIfBlocked, unshareReason } from "./reason.js";

/** @import { BookablePractitioner, FreeSlot, Match, Slot } from "../model.js" */
/** @import { Session } from "../session.js" */
/** @import { Visit } from "../visit.js" */

const LOW_BALANCE = "CR-CC-062";
const DAYS_AT_ONCE = 7;
/** The contract's limit on a patient's upcoming visits. */
const UPCOMING_MAX = 10;

/** The reason of a booking that failed, for the next attempt with the same patient and doctor. */
let pending = { patient: "", doctor: "", reason: "" };

/** @param {Session} me @param {string} patient the user or their ward @param {string} [doctor] @param {string} [slot] */
export async function bookingPage(me, patient, doctor, slot) {
  const home = visitsAddress(me, patient);
  const title = patient === me.id ? t("Book a visit") : t("Book a visit for {name}", { name: me.nameOf(patient) });
  if (!doctor) return { title, content: [link(home, t("Back to visits")), await doctors(me, patient)] };
  const back = link(`${home}/book`, t("Choose another doctor"));
  return { title, content: await steps(me, { patient, doctor, base: `${home}/book/${doctor}`, back }, slot) };
}

/** Books another time with the same doctor, and only then cancels the visit. @param {Session} me @param {string} patient @param {string} [id] @param {string} [slot] */
export async function movingPage(me, patient, id, slot) {
  const home = visitsAddress(me, patient);
  const [title, back] = [t("Move a visit"), link(home, t("Back to visits"))];
  const old = (await visitsOf(me, patient)).find((it) => it.id === id && it.status === "confirmed");
  if (!old) return { title, content: [back, faint(t("This visit can no longer be moved."))] };
  if (slot) pending = { patient, doctor: old.practitioner, reason: await ownReason(me, old).catch(() => "") };
  const kept = faint(t("Your visit on {moment} is cancelled once the new time is booked.", { moment: whenOf(old) }));
  return {
    title,
    content: [
      kept,
      ...(await steps(me, { patient, doctor: old.practitioner, base: `${home}/move/${id}`, back, old }, slot)),
    ],
  };
}

/** @param {Session} me @param {{ patient: string, doctor: string, base: string, back: HTMLElement, old?: Visit }} booking @param {string} [slot] */
async function steps(me, { patient, doctor, base, back, old }, slot) {
  const [free] = await Promise.all([freeSlots(me, doctor, patient), me.lookUp([doctor])]);
  const chosen = free.find((it) => it.slot.id === slot);
  return chosen
    ? [link(base, t("Choose another time")), await confirmation(me, patient, chosen, old)]
    : [back, slot && faint(noLongerFree()), times(me, { patient, doctor, base }, free)];
}

/** Returns what to tell the patient. @param {Session} me @param {Visit} visit */
export async function cancelVisit(me, visit) {
  await contractsFor(me, visit.patient).appointments.cancel(visit.request);
  // After a failure the page offers the refund.
  if (isRefundable(visit)) await refund(me, visit).catch(() => {});
  return unshareReason(me, visit).then(
    () => t("The visit has been cancelled."),
    () => t("The visit has been cancelled, but the doctor may still be able to read its reason. Check under Sharing."),
  );
}

const noLongerFree = () => t("This time is no longer available. Please choose another one.");

/** @param {Session} me @param {string} patient */
async function doctors(me, patient) {
  const name = (/** @type {BookablePractitioner} */ it) => me.nameOf(it.practitioner, it.org);
  const byId = new Map((await bookable(me, patient)).map((it) => [it.practitioner, it]));
  const listed = [...byId.values()].sort((a, b) => name(a).localeCompare(name(b)));
  const doctorRow = (/** @type {BookablePractitioner} */ it) =>
    row(
      h("strong", { dir: "auto" }, name(it)),
      [...it.specialties.map((one) => said(SPECIALTIES, one)), me.organisation(it.org)],
      buttonLink(`${visitsAddress(me, patient)}/book/${it.practitioner}`, t("See times")),
    );
  return card(t("Choose a doctor"), listed.length ? rows(listed, doctorRow, "") : noTimes(patient === me.id));
}

/** @param {boolean} mayRequest */
const noTimes = (mayRequest) =>
  empty(
    "calendar",
    t("No available times"),
    mayRequest
      ? t("Send a request, and a doctor can offer you a time.")
      : t(
          "A guardian can book only the times that a hospital offers to its own patients. Call the hospital, or send a message.",
        ),
    mayRequest && buttonLink("#/visits/request", t("Request any doctor")),
  );

/** @param {Session} me @param {{ patient: string, doctor: string, base: string }} booking @param {FreeSlot[]} free */
function times(me, { patient, doctor, base }, free) {
  const time = (/** @type {FreeSlot} */ { slot, offer }) =>
    h(
      "a",
      { class: "button", href: `${base}/${slot.id}` },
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
    free.length
      ? [faint(t("Times are in your time zone ({zone}).", { zone: TIME_ZONE })), days]
      : noTimes(patient === me.id),
  );
}

/** @param {Session} me @param {string} patient @param {FreeSlot} free @param {Visit} [old] the visit that it replaces */
async function confirmation(me, patient, { slot, offer }, old) {
  const [rate, request] = [offer?.rate ?? 0, { id: randomId(), patient }];
  const booking = form(
    reasonFields(patient === me.id),
    old ? t("Move to this time") : t("Book this visit"),
    async (typed) => {
      const outcome = await book(me, request, slot, typed.text("reason"));
      const ending =
        old &&
        (await cancelVisit(me, old).then(
          () => t("The earlier visit is cancelled."),
          () => t("The earlier visit could not be cancelled. Please cancel it below."),
        ));
      go([outcome, ending && ` ${ending}`], visitsAddress(me, patient));
    },
  );
  if (pending.patient === patient && pending.doctor === slot.practitioner)
    booking.querySelector("textarea")?.append(pending.reason);
  const where =
    slot.mode === "in-person"
      ? await locationLine(me, { ...slot, ...offer })
      : t("{mode}. You get the details after booking.", { mode: said(MODES, slot.mode) });
  return card(
    t("Check and confirm"),
    facts([
      [t("Patient"), patient !== me.id && me.nameOf(patient)],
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

/** The slot is taken first, so that a doctor learns nothing from a booking that fails. Returns what to tell the patient. @param {Session} me @param {{ id: string, patient: string }} request @param {Slot} slot @param {string} reason */
async function book(me, request, slot, reason) {
  if (!reason) throw new Mistake(t("Enter a reason for the visit."));
  const { patient } = request;
  pending = { patient, doctor: slot.practitioner, reason };
  await refuseIfBlocked(me, patient, slot.practitioner);
  const visit = await contractsFor(me, patient)
    .appointments.book(request.id, slot.id)
    .catch((error) => recovered(me, request, slot, error));
  if (visit.status === "accepted") await payOrCancel(me, request, visit);
  pending = { patient: "", doctor: "", reason: "" };
  return addReason(me, visit, reason).then(
    () => t("Your visit is booked."),
    () => t("Your visit is booked, but the reason may not have reached the doctor. Please check it below."),
  );
}

/** In a hospital's own pool the deposit is a second step. Without the money, the slot is given up. @param {Session} me @param {{ id: string }} request @param {Match} visit */
async function payOrCancel(me, request, visit) {
  await confirmVisit(me, visit).catch(async (error) => {
    if (error.code !== LOW_BALANCE) throw error;
    await contractsFor(me, visit.patient).appointments.cancel(request.id);
    request.id = randomId();
    throw error;
  });
}

/** The visit, if an earlier attempt booked it. Otherwise explains the failure. @param {Session} me @param {{ id: string, patient: string }} request @param {Slot} slot @param {unknown} error */
async function recovered(me, request, slot, error) {
  const [visits, free] = await Promise.all([
    scheduleOf(me, request.patient),
    all(me.contracts.appointments.listFreeSlots, slot.practitioner),
  ]).catch(() => Promise.reject(error));
  const upcoming = visits.filter((it) => isUpcoming(me, it));
  const booked = visits.find((it) => it.request === request.id && (isUpcoming(me, it) || it.status === "accepted"));
  if (booked) return booked;
  if (Object(error).unsure) throw error;
  if (upcoming.some((it) => it.start < slot.end && slot.start < it.end))
    throw new Mistake(t("You already have a visit at this time."));
  if (!free.some((it) => it.slot.id === slot.id)) throw new Mistake(noLongerFree());
  if (upcoming.length >= UPCOMING_MAX)
    throw new Mistake(t("You can have at most {count} upcoming visits.", { count: UPCOMING_MAX }));
  throw error;
}
