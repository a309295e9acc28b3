// The description of one resource. Every field that is not known to be administrative is shown.

import { attachmentsOf } from "./attachments.js";
import { codesOf, conceptName, otherName } from "./concept.js";
import { doses } from "./dosage.js";
import { componentOf, flagText, isMeasurementField, measurementOf, rangeText, valueText } from "./measurement.js";
import { contentsOf, namingField, ownConcept, ownName, productReference, targetName } from "./names.js";
import { statusOf } from "./status.js";
import { personCalled } from "./subject.js";
import {
  ADMINISTRATIVE,
  CLINICAL_FLAWS,
  ENTERED_IN_ERROR,
  EVENT_DATES,
  FLAW_TAG,
  PEOPLE,
  RECORDED,
  STATUS_FIELDS,
} from "./tables.js";
import { asciiLower, at, clean, compact, firstText, groupBy, isObject, items, joined, stem, word } from "./values.js";

/** @import { Fact } from "./facts.js" */
/** @import { Item } from "./item.js" */
/** @import { Detail, Entry, Fhir, Source } from "./types.js" */
/** @import { Wording } from "./wording.js" */
/** @import { Writer } from "./writer.js" */

export const ADMINISTRATIVE_FIELDS = new Set(ADMINISTRATIVE.split(" ").flatMap((it) => [it, `_${it}`]));
const ALWAYS_COVERED = new Set([
  ...ADMINISTRATIVE_FIELDS,
  ...STATUS_FIELDS,
  // An onset is labelled, because a reader would take a bare date for the day of the diagnosis.
  ...EVENT_DATES.filter((it) => stem(it) !== "onset"),
  ...["dosageInstruction", "dosage", "component", "presentedForm", "doNotPerform", "medicationReference"],
]);

/** @param {string} type @param {Wording} w */
export const unnamed = (type, w) => w.say("Unnamed {0}", w.type(type));

/**
 * The entry without its sources and flaws. The order of its fields decides the order of entries with one date.
 * @param {Writer} writer @param {Fhir} resource @param {string} topic @returns {Entry}
 */
export function describe(writer, resource, topic) {
  const w = writer.wording;
  const type = word(resource.resourceType);
  const codes = codesOf(ownConcept(writer.resolve(productReference(resource))) ?? ownConcept(resource));
  const name = titleOf(writer, resource, topic);
  const { status, phase, certainty } = statusOf(resource, w);
  const { value, quantity, flag, critical, range, outsideRange } = measurementOf(writer, resource);
  return compact({
    type,
    name: name || unnamed(type, w),
    codes,
    status,
    phase,
    certainty,
    date: firstText(resource, EVENT_DATES),
    dose: doses(writer, resource),
    reactions: type === "AllergyIntolerance" ? reactionsOf(writer, resource) : undefined,
    value,
    quantity,
    flag,
    critical,
    range,
    outsideRange,
    components: items(resource.component).map((it) => componentOf(writer, it)),
    attachments: attachmentsOf(writer, resource),
    details: detailsOf(writer, resource, name, otherName(codes, name)),
    sources: [],
  });
}

/** A copy of a fact's entry, with its texts in the writer's wording. @param {Writer} writer @param {Fact} fact @returns {Entry} */
export function reworded(writer, { plain, resource, codes, type, person, kind }) {
  const name = titleOf(writer, resource, kind);
  const { status, certainty } = statusOf(resource, writer.wording);
  const entry = { ...plain };
  entry.name = name || unnamed(type, writer.wording);
  if (person) entry.name = aboutOther(writer, entry.name, person);
  entry.status &&= plain.status === ENTERED_IN_ERROR ? writer.wording.term(ENTERED_IN_ERROR) : status;
  entry.certainty &&= certainty;
  entry.dose &&= doses(writer, resource);
  entry.reactions &&= reactionsOf(writer, resource);
  entry.value &&= valueText(writer, resource);
  entry.flag &&= flagText(resource, writer.wording);
  entry.range &&= rangeText(writer, resource);
  // The series decides on the quantity's unit, and a correction on whether there is one.
  entry.components &&= entry.components.map(({ quantity, critical }, place) =>
    Object.assign(
      { name: "" },
      compact({ ...componentOf(writer, items(resource.component)[place]), quantity, critical }),
    ),
  );
  entry.attachments &&= attachmentsOf(writer, resource);
  entry.details &&= detailsOf(writer, resource, name, otherName(codes, name));
  return entry;
}

/** @param {Writer} writer @param {string} name @param {Fhir} person */
export const aboutOther = (writer, name, person) =>
  writer.wording.say("{0} (about {1})", name, personCalled(writer, person));

/** A directive that has only a code says what it is. @param {Writer} writer @param {Fhir} resource @param {string} topic */
function titleOf(writer, resource, topic) {
  const name = nameOf(writer, resource);
  const isBare = topic === "Directive" && name.startsWith(writer.wording.say("code {0}", ""));
  return isBare ? writer.wording.say("Advance directive, {0}", name) : name;
}

/** Empty if the resource names nothing. @param {Writer} writer @param {Fhir} resource */
function nameOf(writer, resource) {
  const w = writer.wording;
  const own = ownName(resource, w);
  const reference = productReference(resource);
  if (reference !== undefined) {
    const known = own || ownName(writer.resolve(reference), w) || clean(reference?.display);
    return (
      known ||
      joined(
        contentsOf(writer, resource).concepts.map((it) => conceptName(it, w)),
        " + ",
      )
    );
  }
  if (!resource.reaction) return own;
  // An allergy's code may be as general as "drug allergy", and only its reactions name the substance.
  const all = [own, ...at(resource, "reaction.substance").map((it) => conceptName(it, w))];
  return joined(
    Array.from(groupBy(all, asciiLower).values(), ([first]) => first),
    ", ",
  );
}

/** @param {Writer} writer @param {Fhir} resource @param {string} name @param {string} alias @returns {Detail[]} */
function detailsOf(writer, resource, name, alias) {
  const needsNarrative = !name || resource.text?.status === "additional" || typeof resource.text === "string";
  return [
    { label: "coded as", text: alias },
    ...productDetails(writer, resource),
    ...writer.details(resource, (it) => isCovered(resource, it)),
    { label: "text", text: needsNarrative ? writer.text(resource.text) : "" },
  ].filter((it) => it.text);
}

/** Whether a field is administrative, or has a place of its own in the entry. @param {Fhir} resource @param {string} field */
function isCovered(resource, field) {
  if (ALWAYS_COVERED.has(field) || isMeasurementField(field)) return true;
  const { resourceType: type, [field]: value } = resource;
  if (field === "reaction") return type === "AllergyIntolerance";
  if (field === "content") return type === "DocumentReference" || type === "Media";
  if (field === "device") return type === "DeviceUseStatement";
  if (field === "intent") return value === "order" || value === "original-order";
  if (field === "reportedBoolean" || field === "isSubpotent") return value === false;
  if (field === "category" && ["Observation", "DiagnosticReport", "Condition"].includes(type)) return true;
  return items(value).length === 1 && namingField(resource) === field;
}

/** What the Medication or Device of an entry says: form, ingredients, model. @param {Writer} writer @param {Fhir} resource */
function productDetails(writer, resource) {
  const reference = productReference(resource);
  if (reference === undefined) return [];
  const products =
    resource.resourceType === "DeviceUseStatement"
      ? items(writer.resolve(reference))
      : contentsOf(writer, resource).products;
  return products.flatMap((product) => {
    const skipped = [namingField(product), product.status === "active" && "status"];
    return writer.within(product).details(product, (it) => ADMINISTRATIVE_FIELDS.has(it) || skipped.includes(it));
  });
}

/** `Hives (severity: severe)`. @param {Writer} writer @param {Fhir} allergy */
function reactionsOf(writer, allergy) {
  const reactions = items(allergy.reaction).map((it, _, all) => {
    if (!isObject(it)) return writer.text(it);
    // The entry's name has the substance. With several reactions, each must say which one caused it.
    const isNamed = all.length === 1 && !otherName(codesOf(it.substance), conceptName(it.substance));
    return writer.withRest(
      writer.text(it.manifestation),
      it,
      isNamed ? ["manifestation", "substance"] : ["manifestation"],
    );
  });
  return reactions.filter(Boolean);
}

/** The tags with which sync marked flaws that can change what a resource says. @param {Item} item */
export const flawTags = (item) =>
  at(item.value, "meta.tag").filter((it) => it?.system === FLAW_TAG && CLINICAL_FLAWS.includes(it.code));

/** @param {Writer} writer @param {Item} item @param {Fhir} resource the item's own, or one that it contains @returns {Source} */
export function sourceOf(writer, { name, sheet }, resource, personName = targetName) {
  let by = "";
  for (const path of PEOPLE)
    by ||= joined(
      at(resource, path).map((it) => personName(writer, it)),
      ", ",
    );
  const { organisation, role } = sheet.author;
  return compact({ resource: name, record: sheet.id, organisation, role, date: firstText(resource, RECORDED), by });
}
