// Which of a record's Patients are its owner. A document can also describe a mother, a donor or a twin.

import { ABOUT, ACCOUNT_SYSTEM, LASTING_TYPES, PATIENTS_MAX } from "./tables.js";
import { distinct, items, texts, unversioned } from "./values.js";

/** @import { Resource } from "./document.js" */
/** @import { Sheet } from "./store.js" */
/** @import { Fhir } from "./types.js" */

/** @param {Fhir} person @returns {Fhir[]} */
const numbersOf = (person) =>
  items(person?.identifier).filter((it) => typeof it?.system === "string" && typeof it.value === "string");
/** @param {Fhir} one @param {Fhir} other */
const isSameNumber = (one, other) => one.system === other.system && one.value.trim() === other.value.trim();

/** Passports and insurance cards get new numbers. @param {Fhir} identifier */
function isLasting(identifier) {
  const types = items(identifier.type?.coding).flatMap((it) => (typeof it?.code === "string" ? it.code : []));
  return (
    !["old", "temp"].includes(identifier.use) &&
    (identifier.period?.end ?? null) === null &&
    identifier.system !== ACCOUNT_SYSTEM &&
    (!types.length || types.some((it) => LASTING_TYPES.includes(it)))
  );
}

/** Whether one issuer knows two Patients under different record numbers, and under no common one. @param {Fhir} one @param {Fhir} other */
export function haveDifferentNumbers(one, other) {
  const [own, others] = [numbersOf(one), numbersOf(other)];
  const common = new Set(own.filter((it) => others.some((their) => isSameNumber(it, their))).map((it) => it.system));
  const issuers = new Set(others.filter(isLasting).map((it) => it.system));
  return own.some((it) => isLasting(it) && issuers.has(it.system) && !common.has(it.system));
}

/** @param {Fhir} one @param {Fhir} other */
export const haveCommonNumber = (one, other) =>
  numbersOf(one).some((it) => numbersOf(other).some((their) => isSameNumber(it, their)));

/** @param {Fhir} one @param {Fhir} other */
const isSamePerson = (one, other) => haveCommonNumber(one, other) && !haveDifferentNumbers(one, other);

/** Documents mix the spellings of an address, so the id decides. A Patient without one answers to any. @param {string} reference @param {Resource} patient */
export const leadsTo = (reference, { fullUrl, id }) =>
  fullUrl === reference || (!id && fullUrl === undefined) || unversioned(reference).split(/[/:]/).at(-1) === id;

/** @param {Sheet} sheet @param {string} type */
const current = (sheet, type) => sheet.document?.resources.filter((it) => it.type === type && !it.isOlder) ?? [];

/** Sets each sheet's `owners` and `undecided`, and returns the Patients who are certainly somebody else. @param {Sheet[]} sheets */
export function separatePatients(sheets) {
  for (const sheet of sheets) sheet.owners = current(sheet, "Patient");
  const known = sheets.flatMap(({ owners }) => (owners.length === 1 ? [owners[0].json.value] : []));
  const others = new Set(sheets.flatMap((it) => othersIn(it, known)));
  for (const sheet of sheets) sheet.owners = sheet.owners.filter((it) => !others.has(it));
  return others;
}

/** The owner is the subject of the record's document, or else has a number of a `known` registration. @param {Sheet} sheet @param {Fhir[]} known */
function othersIn(sheet, known) {
  const all = sheet.owners;
  if (all.length < 2 || all.length > PATIENTS_MAX) return [];
  const subjects = current(sheet, "Composition").flatMap((it) => texts(it.json.value, "subject.reference"));
  const owners = all.filter((one) =>
    subjects.length ? subjects.some((it) => leadsTo(it, one)) : known.some((it) => isSamePerson(it, one.json.value)),
  );
  if (owners.length) return all.filter((one) => !owners.some((it) => belongTogether(it, one)));
  if (!all.some((one) => all.every((it) => belongTogether(it, one)))) sheet.undecided = subjectsOfEntries(sheet);
  return [];
}

/** @param {Resource} one @param {Resource} other */
function belongTogether(one, other) {
  const links = (/** @type {Resource} */ from, /** @type {Resource} */ to) =>
    texts(from.json.value, "link.other.reference").some((it) => leadsTo(it, to));
  return one === other || isSamePerson(one.json.value, other.json.value) || links(one, other) || links(other, one);
}

/** @param {Sheet} sheet */
function subjectsOfEntries({ document }) {
  const entries = document?.resources.filter((it) => !it.isOlder) ?? [];
  return distinct(entries.flatMap((it) => ABOUT.flatMap((field) => texts(it.json.value, `${field}.reference`))));
}

export const CERTAINTY = { mentioned: 0, subject: 1, owner: 2 };

/** How well a record shows that one of its Patients is the owner. @param {Sheet} sheet @param {Resource} resource */
export function certainty({ undecided }, resource) {
  if (!undecided || resource.type !== "Patient") return CERTAINTY.owner;
  return undecided.some((it) => leadsTo(it, resource)) ? CERTAINTY.subject : CERTAINTY.mentioned;
}
