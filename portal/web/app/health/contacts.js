// The people and places that a chart refers to: those of an appointment, and the patient's next of kin.

import { humanName } from "../../../../sdk/javascript/src/care/names.js";
import { at, items, texts, word } from "../../../../sdk/javascript/src/care/values.js";
import { patientOf, resourceOf, targetOf } from "../sdk/care.js";
import { t } from "../texts.js";
import { said } from "../words.js";

/** @import { Chart, Entry, Fhir } from "../sdk/care.js" */

/** HL7's codes for contacts that have no display. */
const RELATIONS = {
  N: t("next of kin"),
  C: t("emergency contact"),
  MTH: t("mother"),
  FTH: t("father"),
  SPS: t("spouse"),
};
/** An employer, an insurer or an agency is nobody to call in an emergency. */
const NOT_KIN = ["E", "F", "I", "S"];

/** Empty if the source gives only a code. @param {Fhir} concept */
export const nameOf = (concept) =>
  [word(concept?.text), ...texts(concept, "coding.display")].find((it) => it.trim())?.trim() ?? "";

/** @param {string[]} parts */
const listed = (parts, between = ", ") => [...new Set(parts.filter(Boolean))].join(between);

/** When, where and with whom, for an appointment or a planned visit. @param {Entry} entry */
export function bookingOf(entry) {
  const resource = resourceOf(entry);
  if (entry.type !== "Appointment" && !(entry.type === "Encounter" && resource.status === "planned")) return undefined;
  const actors = ["participant.actor", "participant.individual", "location.location"]
    .flatMap((path) => at(resource, path).map((reference) => ({ reference, path, found: targetOf(entry, reference) })))
    .map(({ reference, path, found }) => ({
      type: found?.resourceType ?? (path.startsWith("location") ? "Location" : typeOf(reference)),
      name: actorName(found) || word(reference?.display),
    }));
  const names = (/** @type {RegExp} */ types) =>
    listed(
      actors.filter((it) => types.test(it.type)).map((it) => it.name),
      "; ",
    );
  return {
    start: word(resource.start ?? resource.period?.start),
    end: word(resource.end ?? resource.period?.end),
    place: names(/^(Location|HealthcareService)$/),
    people: names(/^(Practitioner|$)/),
    instruction: word(resource.patientInstruction),
  };
}

/** @param {Fhir} reference */
const typeOf = (reference) => word(reference?.type) || (/(\w+)\/[^/]+$/.exec(word(reference?.reference))?.[1] ?? "");

/** A place has its address and telephone number. @param {Fhir} actor */
function actorName(actor) {
  if (typeof actor?.name !== "string") return actor?.name ? humanName(actor) : word(actor?.practitioner?.display);
  const parts = ["line", "postalCode", "city"].flatMap((it) => texts(actor.address, it));
  return listed([actor.name, word(actor.address?.text) || parts.join(", "), phoneOf(actor)]);
}

/** @param {Fhir} party */
const phoneOf = (party) => word(items(party?.telecom).find((it) => it?.system === "phone")?.value).replace(/^tel:/, "");

/** `Ann Sample (spouse), +44 7700 900123` for each of the patient's contacts. @param {Chart} chart */
export function kinOf(chart) {
  const related = chart.other.filter((it) => it.type === "RelatedPerson").map(resourceOf);
  const people = [...items(patientOf(chart).contact), ...related.filter((it) => it.active !== false)];
  const isKin = (/** @type {Fhir} */ it) =>
    !(Date.parse(it?.period?.end) < Date.now()) &&
    !texts(it, "relationship.coding.code").some((code) => NOT_KIN.includes(code));
  const lines = people.filter(isKin).map((person) => {
    const relations = at(person, "relationship").map(
      (it) =>
        nameOf(it) ||
        said(
          RELATIONS,
          texts(it, "coding.code").find((code) => code in RELATIONS),
        ),
    );
    const [name, relation] = [person?.name ? humanName(person) : "", listed(relations)];
    return listed([name && relation ? `${name} (${relation})` : name, phoneOf(person)]);
  });
  return [...new Set(lines.filter(Boolean))];
}
