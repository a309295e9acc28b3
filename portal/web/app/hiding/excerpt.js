// A FHIR Bundle of chosen entries, for a link. It names no other entry, and has none of the chart's ids.

import { patientOf, resourceOf, targetOf } from "../sdk/care.js";

/** @import { Chart, Entry, Fhir } from "../sdk/care.js" */

/** Resources that are no entries, and without which an entry cannot be read. */
const SUPPORTING =
  /^(Binary|Location|Medication|Organization|Practitioner|PractitionerRole|RelatedPerson|Specimen|Substance)$/;
/** The fields whose targets are a part of the entry. */
const PARTS = new Set(["result", "hasMember", "device"]);
/** The fields that name a person, a place or a drug. Any other reference may name an entry that was not chosen. */
const NAMING = new Set(
  `actor asserter author custodian focus individual informationSource itemReference location manufacturer
  medicationReference patient performer recorder requester serviceProvider subject`.split(/\s+/),
);

/** The types that a patient can enter. */
const WITH_NOTES = /^(AllergyIntolerance|Condition|Immunization|Medication(Request|Statement)|Observation|Procedure)$/;
/** A referral's letter says "active" for ever. These are its statuses for the states of its request. */
const REFERRAL_STATUSES = {
  completed: "completed",
  rejected: "revoked",
  cancelled: "revoked",
  failed: "revoked",
  unknown: "unknown",
};

/** What the ledger knows of an entry, and its resource does not say. @param {Fhir} resource @param {Entry & { statusCode?: string }} entry @param {string} selfReported */
function ledgerFacts(resource, entry, selfReported) {
  if (resource !== resourceOf(entry)) return {};
  const status = Object(REFERRAL_STATUSES)[entry.statusCode ?? ""];
  if (entry.type === "ServiceRequest" && resource.status === "active" && status) return { status };
  const isSelfReported = WITH_NOTES.test(entry.type) && entry.sources.every(({ role }) => role !== "practitioner");
  return isSelfReported ? { note: [{ text: selfReported }, ...[resource.note ?? []].flat()] } : {};
}

/**
 * `records` are the ids of the records whose entries it has.
 * @param {Chart} chart as `buildChart` returned it @param {Entry[]} all its entries @param {Entry[]} chosen
 * @param {{ name?: string, selfReported?: string }} reader With a name, the Patient has it and the date of birth.
 *   `selfReported` is the note on an entry that no clinician has written.
 * @returns {{ bundle: Fhir, records: Set<string> }}
 */
export function excerptOf(chart, all, chosen, { name, selfReported = "Self-reported" }) {
  const patient = patientOf(chart);
  const byName = new Map(all.flatMap((entry) => entry.sources.map(({ resource }) => [resource, entry])));
  /** Each resource to copy, with its new id and the entry that led to it. @type {Map<Fhir, { id: string, entry: Entry }>} */
  const included = new Map();
  /** @type {Set<string>} */
  const records = new Set();
  const patientId = crypto.randomUUID();

  const include = (/** @type {Fhir} */ resource, /** @type {Entry} */ entry) => {
    const id = included.get(resource)?.id ?? crypto.randomUUID();
    if (!included.has(resource)) included.set(resource, { id, entry });
    for (const source of entry.sources) records.add(source.record);
    return `urn:uuid:${id}`;
  };

  /** The address of a reference's target in the Bundle, if it belongs there. @param {string} reference @param {string} field @param {Entry} entry */
  const addressOf = (reference, field, entry) => {
    const target = targetOf(entry, { reference });
    if (!target) return undefined;
    if (target === patient) return `urn:uuid:${patientId}`;
    const other = byName.get(reference);
    if (other && (included.has(resourceOf(other)) || PARTS.has(field))) return include(resourceOf(other), other);
    return SUPPORTING.test(target.resourceType) || PARTS.has(field) ? include(target, entry) : undefined;
  };

  /** @param {Fhir} value @param {string} field @param {Entry} entry @returns {Fhir} */
  const copy = (value, field, entry) => {
    if (Array.isArray(value)) {
      const list = value.map((item) => copy(item, field, entry)).filter((item) => item !== undefined);
      return list.length ? list : undefined;
    }
    if (field === "url" && `${value}`.startsWith("Binary/")) return addressOf(value, field, entry);
    if (typeof value !== "object" || value === null) return value;
    if (typeof value.reference === "string") {
      const reference = addressOf(value.reference, field, entry);
      if (reference === `urn:uuid:${patientId}`) return { reference };
      if (reference) return { reference, display: value.display };
      return NAMING.has(field) ? value : undefined;
    }
    // A reference can consist of a name alone.
    const isOnlyNamed = Object.keys(value).every((key) => ["display", "identifier", "type"].includes(key));
    if (isOnlyNamed && value.display && field !== "coding" && !NAMING.has(field)) return undefined;
    const fields = Object.entries(value).map(([key, inner]) => [key, copy(inner, key, entry)]);
    const kept = fields.filter(([, inner]) => inner !== undefined);
    return kept.length ? Object.fromEntries(kept) : undefined;
  };

  for (const entry of chosen) include(resourceOf(entry), entry);
  const person = name ? { name: [{ text: name }], birthDate: patient.birthDate } : {};
  const resources = [{ resourceType: "Patient", id: patientId, ...person }];
  // The loop also visits what `copy` adds meanwhile. A contained resource is copied only if a reference needs it.
  for (const [resource, { id, entry }] of included)
    resources.push({
      ...copy({ ...resource, ...ledgerFacts(resource, entry, selfReported), contained: undefined }, "", entry),
      id,
    });
  const entry = resources.map((resource) => ({ fullUrl: `urn:uuid:${resource.id}`, resource }));
  return { bundle: { resourceType: "Bundle", type: "collection", entry }, records };
}
