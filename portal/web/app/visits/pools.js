// Visits in a hospital's own pool are on its home channel. Reserved times and deposits are on the main channel (decision 73).

import { ABSENT, STATE } from "../../../../sdk/javascript/src/health/refusals.js";
import { attempt, patiently } from "../../../../sdk/javascript/src/wire/patience.js";
import { contractsFor } from "../acting.js";
import { all } from "../sdk.js";
import { depositOf } from "./labels.js";

/** @import { Contracts, Match } from "../model.js" */
/** @import { Person } from "../sdk.js" */
/** @import { Session } from "../session.js" */
/** @import { Visit } from "../visit.js" */
/** @typedef {Parameters<Contracts["appointments"]["offerSlots"]>} Offered */

/** For how long a holder may lack the main channel's newest block. */
const LAG_MS = 10_000;

/** A call at home that depends on a transaction which the main channel has just committed. @template T @param {() => Promise<T>} call */
const afterMain = (call) => patiently(LAG_MS, call, (error) => [ABSENT, STATE].includes(error.code));

/** @param {Person} person */
const isAtHome = async (person) => Boolean(person.gateway.home);

/** Whether the user can choose between their hospital's own pool and the shared one. @param {Session} me */
export const hasOwnPool = (me) => me.person.forOwnHospital(isAtHome);

/** The doctors whose times can be booked for the patient. @param {Session} me @param {string} patient */
export async function bookable(me, patient) {
  const list = (/** @type {{ contracts: Contracts }} */ it) => all(it.contracts.appointments.listBookable);
  const listed = await list(me);
  if (patient === me.id) return listed;
  // A guardian can book only in the pool of the ward's channel. A home channel's list omits those who are in both pools.
  return me.person.forPatient(patient, async (there) => {
    const hospital = there.gateway.home?.hospital;
    const shared = hospital ? listed.filter((it) => it.org === hospital) : [];
    return [...shared, ...(await list(there))];
  });
}

/** The earliest first. A guardian can book only in the pool of the ward's channel. @param {Session} me @param {string} doctor */
export async function freeSlots(me, doctor, patient = me.id) {
  const list = (/** @type {{ contracts: Contracts }} */ it) => all(it.contracts.appointments.listFreeSlots, doctor);
  const free = await (patient === me.id ? list(me) : me.person.forPatient(patient, list));
  return free.sort((a, b) => a.slot.start - b.slot.start);
}

/** @param {Session} me @param {string} slot */
export const isOwnSlot = (me, slot) => me.person.forObject("slot", slot, isAtHome);

/** @param {Session} me @param {Offered[0]} slots @param {Offered[1]} offer @param {boolean} isShared */
export async function offerSlots(me, slots, offer, isShared) {
  const { appointments } = me.contracts;
  if (isShared || !(await hasOwnPool(me))) return appointments.offerSlots(slots, offer);
  await appointments.reserveSlots(slots);
  try {
    return await me.person.forOwnHospital((it) => afterMain(() => it.contracts.appointments.offerSlots(slots, offer)));
  } catch (error) {
    // The reservation would block these times in the shared pool.
    if (!Object(error).unsure) await attempt(() => appointments.releaseSlots(slots.map((it) => it.id)));
    throw error;
  }
}

/** @param {Session} me @param {string} slot */
export async function withdrawSlot(me, slot) {
  const isReserved = await isOwnSlot(me, slot);
  await me.contracts.appointments.withdrawSlot(slot);
  if (isReserved) await me.contracts.appointments.releaseSlots([slot]);
}

/** Confirms a visit, and pays its deposit. @param {Session} me @param {Match} visit */
export async function confirmVisit(me, visit) {
  const { appointments } = contractsFor(me, visit.patient);
  const deposit = /** @type {const} */ ({ mode: "uni", amount: `${depositOf(visit, visit.rate)}` });
  const terms =
    (await me.person.forPatient(visit.patient, isAtHome)) && (await appointments.depositTerms(visit.id, deposit));
  if (!terms) return appointments.confirm(visit.id, deposit);
  await me.contracts.appointments.openDeposit(terms);
  return afterMain(() => appointments.confirm(visit.id, deposit));
}

/** Whether the clinician has not accepted the deposit yet. Either side can then refund it at once. @param {Visit} visit */
export const isRefundable = ({ payment }) => payment?.status === "proposed";

/** @param {Session} me @param {Visit} visit */
export const refund = (me, visit) => me.contracts.appointments.refundDeposit(visit.channel ?? "");

/** @param {Session} me @param {Visit} visit */
export async function startVisit(me, visit) {
  const start = () => me.contracts.appointments.start(visit.id);
  if (!visit.payment || !isRefundable(visit)) return start();
  await me.contracts.channels.accept(visit.payment.id);
  return afterMain(start);
}
