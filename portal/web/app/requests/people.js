// Who the people in a request are, and which clinicians can receive it now. A failure is never taken for an answer.

import { unlessAbsent } from "../../../../sdk/javascript/src/health/refusals.js";
import { isOffice } from "../sdk.js";

/** @import { Subject } from "../model.js" */
/** @import { Session } from "../session.js" */
/** @import { Team } from "./task.js" */

/** A person's role and hospital never change. @type {WeakMap<Session, Map<string, Pick<Subject, "role" | "msp">>>} */
const known = new WeakMap();

/** Those whom the ledger does not know are left out. @param {Session} me @param {(string | undefined)[]} ids */
export async function peopleOf(me, ids) {
  const people = known.get(me) ?? new Map();
  known.set(me, people);
  const wanted = [...new Set(ids)].filter((id) => id !== undefined);
  const learn = async (/** @type {string} */ id) => {
    const subject = await me.contracts.identity.get(id).catch(unlessAbsent);
    if (subject) people.set(id, { role: subject.role, msp: subject.msp });
  };
  await Promise.all([...wanted.filter((id) => !people.has(id)).map(learn), me.lookUp(wanted)]);
  return {
    isClinician: (/** @type {string} */ id) => people.get(id)?.role === "practitioner",
    hospitalOf: (/** @type {string} */ id) => people.get(id)?.msp,
  };
}

/** Returns whether one of them is suspended now. @param {Session} me @param {(string | undefined)[]} ids */
export async function leaversAmong(me, ids) {
  const wanted = [...new Set(ids)].filter((id) => id !== undefined);
  const subjects = await Promise.all(wanted.map((id) => me.contracts.identity.get(id).catch(unlessAbsent)));
  return (/** @type {string} */ id) => subjects.some((subject) => subject?.id === id && !subject.active);
}

/**
 * The ledger leaves out whoever is suspended, blocked, or without a grant in force.
 * @param {Session} me @param {string} patient @param {(string | undefined)[]} owners of the open requests @returns {Promise<Team>}
 */
export async function teamOf(me, patient, owners) {
  // It tells a clinician of another hospital only if they may write in the chart.
  const recipients = await me.contracts.consent.recipients(patient, []).catch(unlessAbsent);
  const readers = recipients?.map(({ subject }) => subject) ?? [me.id];
  const others = readers.filter((id) => id !== patient && !isOffice(id));
  const { isClinician, hospitalOf } = await peopleOf(me, [...others, ...owners]);
  if (!recipients && me.role === "patient") throw new Error("the chart's readers are not known");
  return { clinicians: others.filter(isClinician), hospitalOf, isPartial: !recipients };
}
