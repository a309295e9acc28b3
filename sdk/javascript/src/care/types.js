// The chart's JSON, described in docs/concepts/chart.md. An optional field is absent when it would be empty.

/** @import { Bytes } from "../bytes.js" */

/** FHIR JSON from another system. Any field can be absent or have the wrong type. @typedef {any} Fhir */
/** @typedef {"practitioner" | "patient" | "representative"} Role */
/** @typedef {{ id: string, organisation: string, role: Role }} Author */

/**
 * @typedef {object} InputRecord
 * @property {string} id
 * @property {string | number} stored When this version came onto the ledger: an instant, or seconds since 1970.
 * @property {string | number} [created] When the first version did. The default is `stored`.
 * @property {Author} author
 * @property {{ id: string, organisation: string }} [firstAuthor] If somebody else added the record.
 * @property {Bytes | Fhir} [content] Bytes, or parsed JSON. It is not modified.
 * @property {number} [size] In bytes. A record that is too large needs no content.
 * @property {string} [unopened] The code of the error with which the record did not open.
 * @property {{ name: string, read?: string | number | null, ended?: boolean }} [feed] The system that it was synchronised from, and that system's state.
 */

/** The default of `now` is the clock. `withheld` says that records wait for the patient's screening. @typedef {{ patient: string, now?: string | number, withheld?: boolean, records: InputRecord[] }} Input */

/**
 * @typedef {object} Display
 * @property {string} [language] `de` and `de-*` give German, anything else English.
 * @property {(mspId: string) => string | undefined} [organisation] An organisation's name.
 * @property {(id: string) => string | undefined} [record] A record's title.
 */

/** @typedef {{ system?: string, code: string, display?: string }} Code */

/**
 * @typedef {object} Detail
 * @property {string} label
 * @property {string} text
 * @property {string} [key] With `display`: the label as `$chart` has it, such as `criticality` or `note`, in any language.
 * @property {true} [technical] With `display`: it belongs with the source data.
 */

/**
 * @typedef {object} Source
 * @property {string} resource `Type/id` in the FHIR API.
 * @property {string} record
 * @property {string} organisation The MSP id, also with `display`.
 * @property {Role} role
 * @property {string} [date] When it was recorded.
 * @property {string} [by] The prescriber, performer or author that the resource names.
 * @property {string} [partOf] The `resource` of the report or panel that a result is in.
 */

/**
 * @typedef {object} Measurement
 * @property {string} [value] With its unit.
 * @property {{ value: string, unit?: string, comparator?: string }} [quantity] The value is a decimal, the unit a UCUM code if there is one.
 * @property {string} [flag] The laboratory's interpretation.
 * @property {true} [critical]
 * @property {string} [range]
 * @property {"above" | "below"} [outsideRange] Only if no flag is understood.
 */

/** @typedef {Measurement & { name: string, codes?: Code[], remark?: string }} Component */
/** An image or a PDF has no `text`. @typedef {{ title?: string, contentType?: string, text?: string, absent?: true }} Attachment */
/** Treat `unknown` as possibly current. @typedef {"current" | "unknown" | "past" | "refuted"} Phase */

/**
 * @typedef {object} EntryFields
 * @property {string} type The FHIR resource type.
 * @property {string} name
 * @property {Phase} phase
 * @property {Source[]} sources Practitioners first, and the newest of them first.
 * @property {Code[]} [codes]
 * @property {string} [status]
 * @property {string} [certainty]
 * @property {string} [date] When it happened, as the source writes it.
 * @property {string[]} [dose]
 * @property {string[]} [reactions]
 * @property {Component[]} [components]
 * @property {Attachment[]} [attachments]
 * @property {Detail[]} [details] All other clinical fields.
 * @property {string[]} [remarks] What follows from other entries or from today's date.
 * @property {string[]} [flaws]
 */

/** @typedef {EntryFields & Measurement} Entry */
/** Both lists have the newest first. @typedef {{ name: string, latest: Entry[], earlier?: Entry[], trend?: "rising" | "falling" | "unchanged" }} Series */

/**
 * @typedef {object} Alert
 * @property {"death" | "identity" | "allergy" | "prohibition" | "criticalResult" | "conflict" | "repeatedTest"} kind
 * @property {"high" | "moderate"} severity
 * @property {string} text
 * @property {string[]} resources The `sources[].resource` of the entries involved.
 */

/**
 * Entries that may be worth a clinician's look. It concludes nothing, and is not for patients.
 * @typedef {object} Comparison
 * @property {[string, string]} rows What each side says, to be shown side by side.
 * @property {string[]} resources The `sources[].resource` of the entries involved.
 */

/**
 * @typedef {object} Missing
 * @property {"unopened" | "tooLarge" | "notFhir" | "malformed" | "partial" | "replaced" | "notDelivered" | "unresolved" | "outdated" | "unscreened"} reason
 * @property {string} text
 * @property {string} record
 * @property {string[]} [types] The affected resource types. Without them, any type may be affected.
 * @property {string[]} [resources] The record's documents that were not read, as `Type/id`.
 */

/**
 * One synchronised system, or all other records of one hospital.
 * @typedef {object} Origin
 * @property {string} organisation
 * @property {string} [system]
 * @property {"current" | "stale" | "ended" | "static"} state
 * @property {string} asOf Up to when the system was read, or else when its newest record was stored.
 * @property {true} [merged]
 * @property {string} text
 */

/** @typedef {{ name?: string, birthDate?: string, gender?: string, deceased?: string | true, identifiers?: { system?: string, value: string }[] }} Demographics */
/** @typedef {Demographics & { source: Source }} Registration */

/**
 * @typedef {object} Chart
 * @property {Demographics & { registrations: Registration[] }} patient The most authoritative registration is first.
 * @property {Alert[]} alerts
 * @property {Comparison[]} [comparisons]
 * @property {Missing[]} missing
 * @property {Origin[]} sources
 * @property {Entry[]} allergies
 * @property {Entry[]} problems
 * @property {Entry[]} medications
 * @property {Series[]} results
 * @property {Series[]} vitalSigns
 * @property {Entry[]} immunizations
 * @property {Entry[]} procedures
 * @property {Entry[]} devices
 * @property {Entry[]} directives
 * @property {Entry[]} flags
 * @property {Entry[]} encounters
 * @property {Entry[]} notes
 * @property {Entry[]} other
 * @property {Entry[]} enteredInError
 */

export {};
