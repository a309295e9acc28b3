// Which EHR files each event of a story, and under which registration.

import { contexts } from "./contexts.js";
import { documents } from "./ehr-documents.js";
import { events } from "./ehr-events.js";
import { versions } from "./ehr-versions.js";
import { allergy, referenceTo, time } from "./fhir.js";
import { truthOf } from "./truth.js";
import { CULTURE } from "./vocabulary.js";

/** @import { Ehr } from "./fhir.js" */
/** @import { Event } from "./story.js" */
/** One version of a resource. `event` is absent for a registration. @typedef {{ ehr: Ehr, resource: any, event?: Event }} Write */

/** @type {Ehr[]} */
export const EHRS = [versions, events, documents];

/** The record number of a registration. @param {Ehr} ehr @param {string} value */
export const recordNumber = (ehr, value) => ({ system: `https://${ehr.name.toLowerCase()}.example/mrn`, value });

const registration = (ehr, id, given = "Pat") => ({
  resourceType: "Patient",
  id,
  identifier: [recordNumber(ehr, id)],
  name: [{ family: "Example", given: [given] }],
  gender: "female",
  birthDate: "1961-03-14",
});

/**
 * @param {string} id The patient's id and record number in each EHR. @param {Event[]} story @param {Ehr} home
 * @param {import("./chance.js").Chance} dice @returns {Write[]} For each EHR, in the order of writing.
 */
export function filed(id, story, home, dice) {
  const transfer = story.find((it) => it.kind === "transfer");
  if (!transfer) return writesOf(home, id, story, dice);
  // A hospital corrects its own results and documents, also after the patient has left.
  const isAtHome = (it) => it.kind === "merge" || (it.sampled ?? it.day) < transfer.day;
  const [before, after] = [story.filter(isAtHome), story.filter((it) => it !== transfer && !isAtHome(it))];
  const next = dice.pick(EHRS.filter((it) => it.hospital !== home.hospital));
  return [...writesOf(home, id, before, dice), ...writesOf(next, id, [...admission(before, transfer), ...after], dice)];
}

/** The new hospital copies the long-term drugs and the allergies. The old one closes nothing. */
const admission = (before, { day }) =>
  [...truthOf(before).values()]
    .filter((it) => it.item.topic !== "result" && !it.until)
    .map((it) => ({ ...it, day, kind: it.item.topic === "drug" ? "start" : "allergy" }));

/** Until a merge, the EHR files everything under a second registration. */
function writesOf(ehr, id, story, dice) {
  const [patient, duplicate] = [registration(ehr, id), registration(ehr, `${id}-old`)];
  const merge = story.find((it) => it.kind === "merge");
  const writes = (merge ? [patient, duplicate] : [patient]).map((resource) => ({ ehr, resource }));
  const file = {
    ...ehr.file,
    ...contexts,
    merge: () => [{ ...duplicate, active: false, link: [{ type: "replaced-by", other: referenceTo(patient) }] }],
    twin(event, desk) {
      const twin = registration(ehr, `${id}-twin`, "Sam");
      return [twin, allergy(event, { ...desk, id: `${desk.id}-twin`, subject: referenceTo(twin) })];
    },
  };
  const last = (item, sampled) =>
    writes.findLast(({ event }) => event && event.item === item && event.sampled === sampled);
  for (const [at, event] of story.entries()) {
    const subject = referenceTo(event.day < merge?.day ? duplicate : patient);
    const [prior, culture] = [event.item, CULTURE].map((it) => last(it, event.sampled)?.resource);
    const desk = { id: `${id}-${at}`, subject, style: EHRS.indexOf(ehr), prior, culture, dice };
    writes.push(...file[event.kind](event, desk).map((resource) => ({ ehr, resource, event })));
  }
  return ehr.isVersioned ? writes.map(numbered) : writes;
}

function numbered(write, at, all) {
  const versionId = `${all.slice(0, at + 1).filter((it) => it.resource.id === write.resource.id).length}`;
  const meta = { versionId, lastUpdated: time((write.event?.day ?? -600) + 0.25) };
  return { ...write, resource: { ...write.resource, meta } };
}
