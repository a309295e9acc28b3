// Whether a resource is about somebody other than the patient: a donor, a relative, or another patient of the record.

import { codesOf, conceptName } from "./concept.js";
import { targetName } from "./names.js";
import { haveCommonNumber, haveDifferentNumbers } from "./owner.js";
import {
  ABOUT,
  FAMILY_CODES,
  FAMILY_ICD,
  LOINC,
  OTHER_PEOPLE,
  OWN,
  REACTIONS,
  REPORTED,
  SEVERE,
  SNOMED,
} from "./tables.js";
import { at, hasPhrase, items, target, texts, word, words } from "./values.js";

/** @import { Code, Fhir } from "./types.js" */
/** @import { Writer } from "./writer.js" */

const OF_RELATIVE =
  /^((no )?family history|family hx|(fhx?|familienanamnese) \S+|(mother|father|sister|brother) (allergic|has|had))( |$)/;

/** @param {string} text */
export const namesReaction = (text) => hasPhrase(text, REACTIONS) || hasPhrase(text, SEVERE);

/** Whether a name is only about relatives. A second clause may be about the patient. @param {string} name */
export const isFamilyHistory = (name) =>
  OF_RELATIVE.test(words(name).join(" ")) &&
  !hasPhrase(name, OWN) &&
  !hasPhrase(name, REPORTED) &&
  !name
    .split(/[,;.\n]/)
    .slice(1)
    .some(namesReaction);

/** @param {Code} code */
const isFamilyCode = ({ system = "", code, display = "" }) =>
  system === SNOMED || system === LOINC
    ? FAMILY_CODES.includes(code) || isFamilyHistory(display)
    : system.includes("icd-10") && FAMILY_ICD.some((it) => code.startsWith(it));

/** Whether a Condition says what relatives have. @param {Fhir} condition */
export const isOfRelatives = ({ category, code }) =>
  [...items(category), code].flatMap(codesOf).some(isFamilyCode) || isFamilyHistory(conceptName(code));

/** The Reference to the other person, if the resource is about one. @param {Writer} writer @param {Fhir} resource @returns {Fhir} */
export function otherPerson(writer, resource) {
  const isPerson = (/** @type {Fhir} */ it) =>
    !word(it?.reference) ||
    ["Patient", "RelatedPerson"].includes(
      writer.resolve(it)?.resourceType ?? target(word(it?.reference))?.split("/")[0],
    );
  const focus = resource.resourceType === "Observation" ? items(resource.focus).filter(isPerson) : [];
  return [...items(resource.subject), ...items(resource.patient), ...focus].find((it) => isOther(writer, it, resource));
}

/** `Donor`, or `another person`. @param {Writer} writer @param {Fhir} person */
export function personCalled(writer, person) {
  const [w, name] = [writer.wording, targetName(writer, person)];
  return name && name !== w.type("Patient") ? name : w.say("another person");
}

/** Whether a Reference has a record number that the patient does not have. @param {Writer} writer @param {Fhir} subject */
export const hasOtherNumber = (writer, subject) =>
  !!subject?.identifier && haveDifferentNumbers({ identifier: subject.identifier }, writer.store.patient);

/** @param {Writer} writer @param {Fhir} subject @param {Fhir} resource */
function isOther(writer, subject, resource) {
  const [{ patient }, address] = [writer.store, word(subject?.reference)];
  if (address === `Patient/${patient.id}`) return false;
  if (!address) return hasOtherNumber(writer, subject) || namesOther(word(subject?.display), patient);
  const outer = ABOUT.flatMap((it) => texts(writer.container, `${it}.reference`));
  // A container without a subject gives no reason to doubt what it contains.
  if (!address.startsWith("#"))
    return target(address) !== `Patient/${patient.id}` && (outer.length > 0 || resource === writer.container);
  const person = writer.resolve(subject);
  if (!person) return false;
  const [born, own] = [word(person.birthDate), word(patient.birthDate)];
  const isPresumed =
    outer.includes(address) &&
    (born.startsWith(own) || own.startsWith(born)) &&
    !namesOther(targetName(writer, subject), patient);
  return (
    person.resourceType !== "Patient" ||
    haveDifferentNumbers(person, patient) ||
    !(isPresumed || haveCommonNumber(person, patient))
  );
}

/** @param {string} name @param {Fhir} patient */
function namesOther(name, patient) {
  const own = at(patient, "name").flatMap((it) => ["given", "family", "text"].flatMap((part) => texts(it, part)));
  return hasPhrase(name, OTHER_PEOPLE) && !words(name).some((it) => own.flatMap(words).includes(it));
}
