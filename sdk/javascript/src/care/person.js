// Who the patient is, and where the hospitals disagree about that.

import { givenNamesDiffer } from "./given-names.js";
import { humanName } from "./names.js";
import { CERTAINTY, haveDifferentNumbers } from "./owner.js";
import { COMPARED_MAX, FILLED, POOLED } from "./tables.js";
import { capitalised, clean, compact, distinct, items, joined, sortedBy, sortedJson, string } from "./values.js";

/** @import { Pair } from "./comparison.js" */
/** @import { Item } from "./item.js" */
/** @import { Finding } from "./model.js" */
/** @import { Demographics, Fhir } from "./types.js" */
/** @import { Wording } from "./wording.js" */
/** @typedef {Demographics & { item: Item }} Said */
/** @typedef {"birthDate" | "gender"} Field */
/** @typedef {{ item: Item, value: string }} Given */

/** @type {Field[]} */
const FIELDS = ["birthDate", "gender"];

/** @param {Fhir} patient */
export const isReplaced = (patient) => items(patient.link).some((it) => it?.type === "replaced-by");

/** The most authoritative first. @param {Item[]} registrations */
export const byAuthority = (registrations) =>
  sortedBy(registrations, (it) => [it.isByPractitioner, it.certainty, !isReplaced(it.value), it.changed()]).reverse();

/** The chart's one Patient. What patients enter counts only until a practitioner registers them. @param {string} id @param {Item[]} registrations @returns {Fhir} */
export function combined(id, registrations) {
  const [leading] = registrations;
  const all = registrations
    .filter((it) => it.isByPractitioner === leading.isByPractitioner && it.certainty === leading.certainty)
    .map((it) => it.value);
  const patient = { resourceType: "Patient", id, ...all[0] };
  if (all.length < 2) return patient;
  for (const field of POOLED)
    patient[field] = [...new Map(all.flatMap((it) => items(it[field])).map((it) => [sortedJson(it), it])).values()];
  for (const field of FILLED) patient[field] = all.find((it) => it[field] !== undefined)?.[field];
  patient.deceasedDateTime = all.map(dateOfDeath).find((date) => date !== undefined);
  patient.deceasedBoolean = all.some((it) => it.deceasedBoolean === true);
  return patient;
}

/** Nothing if it is before the birth. Some systems send a placeholder such as 1899-12-30 for the living. @param {Fhir} patient */
function dateOfDeath(patient) {
  const died = string(patient.deceasedDateTime);
  const born = string(patient.birthDate) ?? "";
  // A year or a month is not before a day within it.
  return died !== undefined && (died >= born || born.startsWith(died)) ? died : undefined;
}

/** @param {Fhir} patient @returns {Demographics} */
export function demographicsOf(patient) {
  const identifiers = items(patient.identifier).filter((it) => typeof it?.value === "string");
  const died = dateOfDeath(patient);
  const deceased = died === undefined ? patient.deceasedBoolean === true : clean(died);
  const known = compact({
    name: humanName(patient),
    birthDate: clean(patient.birthDate),
    gender: clean(patient.gender),
    identifiers: identifiers.map((it) => ({ ...compact({ system: clean(it.system) }), value: clean(it.value) })),
  });
  return deceased === false ? known : { ...known, deceased };
}

/** @param {Item[]} registrations @returns {Said[]} */
const saidIn = (registrations) => registrations.map((item) => ({ item, ...demographicsOf(item.value) }));

/** What patients enter raises no alert against a hospital's registration. @param {Item[]} registrations @returns {Finding[]} */
export function personAlerts(registrations) {
  const all = saidIn(registrations);
  const leading = all.filter((it) => it.item.isByPractitioner === registrations[0].isByPractitioner);
  return [
    ...death(all),
    ...FIELDS.flatMap((it) => difference(leading, it)),
    ...numbers(registrations),
    ...names(registrations),
  ];
}

/** Where a patient's own entry differs from the hospitals'. @param {Item[]} registrations @returns {Pair[]} */
export function personComparisons(registrations) {
  const all = saidIn(registrations);
  return FIELDS.flatMap((field) => {
    const given = valuesOf(all, field);
    const ofHospitals = given.filter((it) => it.item.isByPractitioner);
    const own = given.filter((it) => !it.item.isByPractitioner);
    if (!ofHospitals.length || !own.length || agree(given)) return [];
    const row = (/** @type {Given[]} */ side, /** @type {Wording} */ w) =>
      `${capitalised(labelOf(field, w))}: ${quotes(side, field, w).join("; ")}`;
    return [{ rows: (w) => [row(ofHospitals, w), row(own, w)], items: given.map((it) => it.item) }];
  });
}

/** Another family name is usually a marriage. Another given name may be that of a twin, whom few systems mark as one. @param {Fhir} one @param {Fhir} other */
function mayBeTwo(one, other) {
  const orders = [one, other].map((it) => it.multipleBirthInteger).filter((it) => Number.isSafeInteger(it) && it >= 0);
  const isTwin = orders.length === 1 || (!orders.length && [one, other].some((it) => it.multipleBirthBoolean === true));
  const isMerged = one.link !== undefined || other.link !== undefined;
  return !isMerged && (distinct(orders).length > 1 || givenNamesDiffer(one, other, isTwin));
}

/** @param {Item[]} registrations @returns {Finding[]} */
function names(registrations) {
  const all = registrations.filter((it) => it.isByPractitioner).slice(0, COMPARED_MAX);
  const differing = all.filter((one) => all.some((it) => mayBeTwo(one.value, it.value)));
  const text = (/** @type {Wording} */ w) =>
    w.say("The patient's registrations differ in name or birth order. Check that all records are of one person.");
  return differing.length ? [{ kind: "identity", severity: "high", text, items: differing }] : [];
}

/** One issuer gives a person one number. A merge explains a second one. @param {Item[]} registrations @returns {Finding[]} */
function numbers(registrations) {
  const own = registrations.filter((it) => it.isByPractitioner).slice(0, COMPARED_MAX);
  const hospital = (/** @type {Item} */ it) => it.sheet.author.organisation;
  const merging = new Set(own.filter((it) => it.value.link !== undefined).map(hospital));
  const all = own.filter((it) => !merging.has(hospital(it)));
  const differing = all.filter((one) => all.some((it) => haveDifferentNumbers(one.value, it.value)));
  const text = (/** @type {Wording} */ w) =>
    w.say(
      "The patient has different record numbers of one issuer {0}. Check that all records are of one person.",
      distinct(sortedBy(differing, hospital).map((it) => w.whence(it.sheet.author))).join(w.say(" and ")),
    );
  return differing.length ? [{ kind: "identity", severity: "high", text, items: differing }] : [];
}

/** @param {Said[]} all @returns {Finding[]} */
function death(all) {
  const knowing = all.filter((it) => it.deceased !== undefined);
  const informed = new Set(knowing.map((it) => it.item.sheet.author.organisation));
  const hospitals = all.filter((it) => it.item.isByPractitioner).map((it) => it.item.sheet.author.organisation);
  const unaware = distinct(hospitals)
    .filter((it) => !informed.has(it))
    .sort();
  const text = (/** @type {Wording} */ w) => {
    const reports = knowing.map(({ deceased, item }) => {
      const who = w.author(item.sheet.author);
      return typeof deceased === "string"
        ? w.say("died on {0} according to {1}", w.date(deceased), who)
        : w.say("has died according to {0}", who);
    });
    const rest =
      unaware.length > 0 &&
      w.say("The death is not recorded at {0}.", unaware.map((it) => w.organisation(it)).join(", "));
    const died = distinct(reports).sort().join(w.say(", and "));
    const isCertain = knowing.some((it) => it.item.certainty === CERTAINTY.owner);
    const who = isCertain ? w.say("The patient {0}.", died) : w.say("Somebody who may be the patient {0}.", died);
    return joined([who, rest], " ");
  };
  return knowing.length ? [{ kind: "death", severity: "high", text, items: knowing.map((it) => it.item) }] : [];
}

/** @param {Said[]} all @param {Field} field @returns {Given[]} */
const valuesOf = (all, field) =>
  all.map((it) => ({ item: it.item, value: it[field] ?? "" })).filter((it) => it.value && it.value !== "unknown");

/** `1960` and `1960-02-03` do not differ. @param {Given[]} given */
function agree(given) {
  const longest = sortedBy(given, (it) => it.value.length).at(-1);
  return given.every((it) => longest?.value.startsWith(it.value));
}

/** @param {Field} field @param {Wording} w */
const labelOf = (field, w) => (field === "gender" ? w.say("gender") : w.say("date of birth"));

/** @param {Given[]} given @param {Field} field @param {Wording} w */
const quotes = (given, field, w) =>
  distinct(
    given.map(
      ({ value, item }) => `${field === "gender" ? w.term(value) : w.date(value)} ${w.whence(item.sheet.author)}`,
    ),
  ).sort();

/** Registrations that differ in this may be of two people. @param {Said[]} all @param {Field} field @returns {Finding[]} */
function difference(all, field) {
  const given = valuesOf(all, field);
  if (agree(given)) return [];
  const text = (/** @type {Wording} */ w) => {
    const [first, ...others] = quotes(given, field, w);
    return w.say(
      "The patient's {0} is {1}. Check that all records are of one person.",
      labelOf(field, w),
      first + w.say(", but ") + others.join(w.say(" and ")),
    );
  };
  return [{ kind: "identity", severity: "high", text, items: given.map((it) => it.item) }];
}
