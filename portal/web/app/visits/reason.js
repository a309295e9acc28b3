// The reason for a visit is an encrypted record whose id is that of the visit's request.
// A grant for that record and the patient's name lets the doctor read both without access to the chart.

import { contractsFor } from "../acting.js";
import { chartOf, PROFILE, personReference } from "../chart.js";
import { h } from "../dom.js";
import { lines } from "../forms.js";
import { contentsOf } from "../health/contents.js";
import { recordIdOf } from "../identity/details.js";
import { confirmationsOf } from "../identity/evidence.js";
import { faint } from "../parts.js";
import { profileOf } from "../profile.js";
import { all, jsonIn, object, randomId, text, textOf, utf8 } from "../sdk.js";
import { t } from "../texts.js";
import { Mistake } from "../trouble.js";

/** @import { Grant, Match } from "../model.js" */
/** @import { Listed } from "../sdk.js" */
/** @import { Session } from "../session.js" */

/** The kind in its metadata. */
export const APPOINTMENT = "appointment";
const REASON_CHARS_MAX = 2000;
/** How long after the visit the doctor can read its reason. */
const SHARED_SECONDS = 7 * 86_400;

/** Reasons that could not be stored, by request id. @type {Map<string, string>} */
const unsent = new Map();

/** @param {boolean} isOwn or else a ward's @param {string} [request] whose unsent reason is filled in */
export function reasonFields(isOwn, request = "") {
  const field = lines(t("Reason for the visit"), "reason", { maxlength: REASON_CHARS_MAX });
  field.querySelector("textarea")?.append(unsent.get(request) ?? "");
  return [
    field,
    faint(
      !isOwn
        ? t(
            "This doctor can read the patient's name and this reason until a week after the visit. So can others with access to the chart.",
          )
        : t(
            "This doctor can read your name, date of birth and this reason until a week after the visit. People you share your chart with can read it too.",
          ),
    ),
  ];
}

/** @param {Session} me @param {Match} visit @param {string} description */
export async function addReason(me, visit, description) {
  const [{ patient }, isOwn] = [visit, visit.patient === me.id];
  unsent.set(visit.request, description);
  const [start, end] = [visit.start, visit.end].map((it) => new Date(1000 * it).toISOString());
  const participant = [visit.patient, visit.practitioner].map((value) => ({
    actor: personReference(value),
    status: "accepted",
  }));
  const appointment = { resourceType: "Appointment", status: "booked", description, start, end, participant };
  const card = {
    title: t("Reason for the visit"),
    kind: APPOINTMENT,
    source: isOwn ? (await profileOf(me)).name : me.nameOf(patient),
  };
  // A guardian's grant comes first, so that storing the record gives the doctor its key.
  if (!isOwn) await shareReason(me, visit);
  await me.person.records.add(utf8(JSON.stringify(appointment)), { id: visit.request, patient, card });
  unsent.delete(visit.request);
  if (isOwn) await shareReason(me, visit);
}

/** @param {Session} me @param {Match} visit */
export async function shareReason(me, { request, patient, practitioner, end }) {
  const records = [request, ...(patient === me.id ? await identityRecords(me, practitioner) : [])];
  await refuseIfBlocked(me, patient, practitioner);
  /** @type {Omit<import("../model.js").NewGrant, "id">} */
  const grant = {
    grantee: { subject: practitioner },
    verbs: ["read"],
    purposes: ["TREAT"],
    until: end + SHARED_SECONDS,
    scope: { records },
  };
  if (patient === me.id) await me.person.consent.give(grant);
  else await contractsFor(me, patient).consent.grant({ ...grant, id: randomId() });
}

/** The patient's profile, and what the doctor's own hospital has confirmed about them. @param {Session} me @param {string} doctor */
async function identityRecords(me, doctor) {
  const [chart, { msp }] = await Promise.all([chartOf(me, me.id), me.contracts.identity.get(doctor)]);
  const confirmation = (await confirmationsOf(me.person, [me.id])).find((it) => it.org === msp)?.commitment;
  const profile = chart.find((it) => it.card?.kind === PROFILE && it.author === me.id && it.status === "active");
  return chart
    .filter((it) => it === profile || (confirmation && it.id === recordIdOf(confirmation)))
    .map((it) => it.id);
}

/** Any permit lifts the denial that ended a person's access, and a booking must not do that unnoticed. @param {Session} me @param {string} patient @param {string} doctor */
export async function refuseIfBlocked(me, patient, doctor) {
  const blocks = (/** @type {Grant} */ { effect, scope }) =>
    effect === "deny" && !scope.records.length && !scope.tags.length;
  if ((await grantsTo(me, patient, doctor)).some(blocks))
    throw new Mistake(
      t(
        "You have blocked this doctor, so they could not read your name or reason. Remove the block under Sharing first.",
      ),
    );
}

/** Revokes the grant that `shareReason` gave. @param {Session} me @param {Match} visit */
export async function unshareReason(me, { request, patient, practitioner, end }) {
  for (const grant of await grantsTo(me, patient, practitioner))
    if (grant.effect === "permit" && grant.until === end + SHARED_SECONDS && grant.scope.records.includes(request))
      await (patient === me.id ? me.person.consent.revoke(grant) : contractsFor(me, patient).consent.revoke(grant.id));
}

/** @param {Session} me @param {string} patient @param {string} doctor */
const grantsTo = async (me, patient, doctor) =>
  (await all(contractsFor(me, patient).consent.listMine)).filter(
    ({ grantee, revoked, until }) => !revoked && until > me.now() && "subject" in grantee && grantee.subject === doctor,
  );

/** Those that the patient wrote, or somebody who acts for them. @param {Session} me @param {Listed[]} records */
export async function byPatientSide(me, records) {
  await me.learnAuthors(records);
  return records.filter((it) => it.author === it.owner || me.isCarer(it.author));
}

/** Undefined if `records` has no reason for this visit. @param {Session} me @param {Match} visit @param {Listed[]} records */
export async function reasonLine(me, { request, patient }, records) {
  const [record] = await byPatientSide(
    me,
    records.filter((it) => it.id === request && it.owner === patient),
  );
  return record && h("p", { class: "written quoted", dir: "auto" }, await reasonIn(me, record));
}

/** @param {Session} me @param {Match} visit the caller's */
export const ownReason = async (me, { request, patient }) =>
  reasonIn(me, await me.person.forPatient(patient, (it) => it.contracts.records.authored(request)));

/** @param {Session} me @param {Listed} record */
async function reasonIn(me, record) {
  const { content, error } = (await contentsOf(me, [record])).get(record.id) ?? {};
  if (!content) throw error;
  return text(object(jsonIn(textOf(content))).description);
}
