// The entries that a clinician writes in the portal. Each kind has its fields, and converts them to and from FHIR.

import { personReference } from "../chart.js";
import { choice, field, lines } from "../forms.js";
import { base64, textOf, unbase64, utf8 } from "../sdk.js";
import { t } from "../texts.js";

/** @import { Fhir } from "../sdk/care.js" */
/** @import { Session } from "../session.js" */
/** @typedef {Record<string, string>} Values by field name; `name` becomes the record's title */
/** @typedef {{ patient: Fhir, author: Fhir, at: string }} Context */
/**
 * @typedef {object} Kind
 * @property {string} label
 * @property {string} verb
 * @property {() => HTMLElement[]} fields
 * @property {(values: Values, context: Context) => Fhir} toFhir
 * @property {(resource: Fhir) => Values} fromFhir
 */

const NOTE_LETTERS_MAX = 20_000;
const TERMINOLOGY = "http://terminology.hl7.org/CodeSystem";
const LINE = { maxlength: 200, dir: "auto" };
const OPTIONAL = { ...LINE, required: false };

/** By the kind on the record's card. @type {Record<string, Kind>} */
export const KINDS = {
  note: {
    label: t("Note"),
    verb: t("Sign the note"),
    fields: () => [
      field(t("Title"), "name", LINE),
      lines(t("Note"), "note", { rows: 10, maxlength: NOTE_LETTERS_MAX }),
    ],
    toFhir: ({ name, note }, { patient, author, at }) => ({
      resourceType: "DocumentReference",
      status: "current",
      type: { text: name },
      subject: patient,
      date: at,
      author: [author],
      content: [{ attachment: { contentType: "text/plain; charset=utf-8", data: base64(utf8(note)) } }],
    }),
    fromFhir: (it) => ({ name: it.type.text, note: textOf(unbase64(it.content[0].attachment.data)), at: it.date }),
  },
  prescription: {
    label: t("Prescription"),
    verb: t("Prescribe"),
    fields: () => [
      field(
        t("Medication and strength"),
        "name",
        LINE,
        t("Use the generic name. The allergy check knows few brand names."),
      ),
      field(t("Dose and instructions"), "dose", LINE),
      field(t("Reason (optional)"), "indication", OPTIONAL),
      choice(t("Status"), "status", [
        ["active", t("Active")],
        ["stopped", t("Stopped")],
      ]),
    ],
    toFhir: ({ name, dose, indication, status, override }, { patient, author, at }) => ({
      resourceType: "MedicationRequest",
      status,
      intent: "order",
      medicationCodeableConcept: { text: name },
      subject: patient,
      authoredOn: at,
      requester: author,
      reasonCode: indication ? [{ text: indication }] : undefined,
      note: override ? [{ text: t("Prescribed despite a warning: {reason}", { reason: override }) }] : undefined,
      dosageInstruction: [{ text: dose }],
    }),
    fromFhir: (it) => ({
      name: it.medicationCodeableConcept.text,
      dose: it.dosageInstruction[0].text,
      indication: it.reasonCode?.[0].text ?? "",
      status: it.status,
      at: it.authoredOn,
    }),
  },
  allergy: {
    label: t("Allergy"),
    verb: t("Save the allergy"),
    fields: () => [
      field(t("Substance"), "name", LINE),
      field(t("Reaction (optional)"), "reaction", OPTIONAL),
      choice(t("Risk"), "criticality", [
        ["unable-to-assess", t("Not assessed")],
        ["high", t("High risk")],
        ["low", t("Low risk")],
      ]),
      clinicalStatusField(),
    ],
    toFhir: ({ name, reaction, criticality, status }, { patient, author, at }) => ({
      resourceType: "AllergyIntolerance",
      clinicalStatus: { coding: [{ system: `${TERMINOLOGY}/allergyintolerance-clinical`, code: status }] },
      criticality,
      code: { text: name },
      patient,
      recordedDate: at,
      recorder: author,
      reaction: reaction ? [{ manifestation: [{ text: reaction }] }] : undefined,
    }),
    fromFhir: (it) => ({
      ...findingValues(it),
      reaction: it.reaction?.[0].manifestation[0].text ?? "",
      criticality: it.criticality,
    }),
  },
  condition: {
    label: t("Condition"),
    verb: t("Save the condition"),
    fields: () => [field(t("Diagnosis"), "name", LINE), clinicalStatusField()],
    toFhir: ({ name, status }, { patient, author, at }) => ({
      resourceType: "Condition",
      clinicalStatus: { coding: [{ system: `${TERMINOLOGY}/condition-clinical`, code: status }] },
      code: { text: name },
      subject: patient,
      recordedDate: at,
      recorder: author,
    }),
    fromFhir: (it) => findingValues(it),
  },
};

/** @param {Session} me @param {string} patient @param {string} [at] @returns {Context} */
export const contextOf = (me, patient, at = localInstant(me.now())) => ({
  patient: personReference(patient),
  author: { ...personReference(me.id), display: me.name },
  at,
});

/** With the author's offset from UTC, so that every reader sees the day on which it was written. @param {number} seconds */
export function localInstant(seconds) {
  const minutes = -new Date(1000 * seconds).getTimezoneOffset();
  const offset = new Date(60_000 * Math.abs(minutes)).toISOString().slice(11, 16);
  return `${new Date(1000 * (seconds + 60 * minutes)).toISOString().slice(0, 19)}${minutes < 0 ? "-" : "+"}${offset}`;
}

const clinicalStatusField = () =>
  choice(t("Status"), "status", [
    ["active", t("Active")],
    ["resolved", t("Resolved")],
  ]);

/** @param {Fhir} it */
const findingValues = (it) => ({ name: it.code.text, status: it.clinicalStatus.coding[0].code, at: it.recordedDate });
