// Names a patient in a clinician's inbox and schedule, with enough detail to tell namesakes apart.

import { h } from "./dom.js";
import { birthDay } from "./identity/summary.js";
import { identitiesOf } from "./identity.js";
import { link } from "./parts.js";
import { apart, t } from "./texts.js";
import { APPOINTMENT, byPatientSide } from "./visits/reason.js";

/** @import { Listed } from "./sdk.js" */
/** @import { Session } from "./session.js" */

/** Reads nothing. @param {Session} me @param {string} patient */
export const patientLink = (me, patient, name = me.kept.names?.[patient]?.name) =>
  link(`#/patient/${patient}`, name || t("Patient (name not available)"));

/**
 * Can add entries to the patient's access log. It never fails, because an alert or a message has to be shown even without a name.
 * @param {Session} me @param {string} patient @param {Listed[] | Promise<Listed[]>} readable
 */
export async function patientLabel(me, patient, readable) {
  try {
    const records = (await readable).filter((it) => it.owner === patient);
    const [identity] = await identitiesOf(me, new Map([[patient, records]]));
    const { name, names, birthDate, recordNumber, confirmedBy } = identity;
    const isChecked = records.length > 0 && identity.isWhollyRead;
    const details = [
      birthDate && t("Born {day}", { day: birthDay(birthDate) }),
      apart(recordNumber ?? ""),
      !confirmedBy.length && (isChecked ? t("Identity not verified") : t("Identity could not be checked")),
    ];
    return h(
      "div",
      {},
      patientLink(me, patient, names.length ? name : await nameAtBooking(me, records)),
      h("small", {}, details.filter(Boolean).join(" · ")),
    );
  } catch {
    return h("div", {}, patientLink(me, patient));
  }
}

/** A profile that was changed after a booking is a new record, which the visit's grant does not cover. @param {Session} me @param {Listed[]} records */
const nameAtBooking = async (me, records) =>
  (
    await byPatientSide(
      me,
      (await me.withCards(records)).filter((it) => it.card?.kind === APPOINTMENT),
    )
  )[0]?.card?.source;
