// A patient's records as one set of FHIR resources, with the current version of each.

import { invalid } from "../error.js";
import { digest } from "./digest.js";
import { readDocument } from "./document.js";
import { gapsOfRecord, looseFiles, malformed, reported, unscreened } from "./gaps.js";
import { Item } from "./item.js";
import { separatePatients } from "./owner.js";
import { byAuthority, combined } from "./person.js";
import { gapsOfOrigin, originsOf } from "./sources.js";
import { RECORD_BYTES_MAX } from "./tables.js";
import { compare, ensure, groupBy, sortedBy, sortedJson, target } from "./values.js";
import { moments } from "./when.js";

/** @import { Document, Resource } from "./document.js" */
/** @import { Gap } from "./gaps.js" */
/** @import { Author, Input, InputRecord } from "./types.js" */
/**
 * A record that has been read.
 * @typedef {object} Sheet
 * @property {string} id
 * @property {string} patient
 * @property {number} stored
 * @property {Author} author
 * @property {{ id: string, organisation: string }} firstAuthor
 * @property {string} prefix The start of the ids of its first author's resources.
 * @property {Map<string, string>} names `Type/id` of that author's resources, by their addresses.
 * @property {Document} [document]
 * @property {Resource[]} owners The Patients in it that are its owner.
 * @property {string[]} [undecided] Whom its entries refer to, if it describes several people and none is known to be the owner.
 * @property {{ name: string, read?: number, ended?: boolean }} [feed]
 * @property {string} [unopened]
 * @property {boolean} isTooLarge
 */

export const ROLES = ["practitioner", "patient", "representative"];

/** @param {string | number} time */
export function seconds(time) {
  const second = typeof time === "number" ? time : moments(`${time}`)?.[0];
  if (second === undefined || !Number.isFinite(second))
    throw invalid("a time must be an instant or seconds since 1970");
  return second;
}

/**
 * Positive if `item` is a later version than `known`, which is from the same record or an earlier one.
 * Nothing if they differ and nothing orders them.
 * @param {Item} item @param {Item} known
 */
function later(item, known) {
  if (item.system !== known.system && item.isByPractitioner !== known.isByPractitioner) return undefined;
  const number = (/** @type {Item} */ { value }) =>
    /^\+?\d{1,19}$/.test(value.meta?.versionId) ? `${BigInt(value.meta.versionId)}`.padStart(19, "0") : undefined;
  for (const [own, other] of [
    [item.updated(), known.updated()],
    [number(item), number(known)],
  ])
    if (own && other && compare(own, other)) return compare(own, other);
  return item.sheet.id !== known.sheet.id || sortedJson(item.value) === sortedJson(known.value) ? 1 : undefined;
}

export class Store {
  /** By `Type/id`. @type {Map<string, Item>} */
  items = new Map();
  /** Each system's Patient, the most authoritative first. @type {Item[]} */
  registrations = [];
  /** The Compositions of which the chart has a later version. @type {Item[]} */
  olderDocuments = [];
  /** @type {Gap[]} */
  gaps = [];
  /** @type {import("./sources.js").Described[]} */
  origins = [];
  /** The OperationOutcomes, in which sources report what they could not deliver. @type {Item[]} */
  notices = [];
  /** @type {Map<string, Pick<Sheet, "prefix" | "names">>} */
  #authors = new Map();

  /** @param {Input} input */
  constructor({ patient, records, now, withheld }) {
    this.now = Math.floor(seconds(now ?? Date.now() / 1000));
    const sheets = sortedBy(records, (it) => [seconds(it.created ?? it.stored), it.id]).map((it) =>
      this.#sheet(patient, it),
    );
    this.gaps = sheets.flatMap(gapsOfRecord).concat(withheld ? unscreened(patient) : []);
    /** @type {Item[]} */
    const all = [];
    const others = separatePatients(sheets);
    for (const sheet of sheets)
      for (const resource of sheet.document?.resources ?? [])
        if (!others.has(resource)) this.guarded(sheet, resource.type, () => all.push(new Item(sheet, resource)));
    // Within its record a resource also answers to `Type/id`, whatever its address is.
    for (const { sheet, local, address, name } of all) sheet.names.set(local, name).set(address, name);
    // Synchronisation spreads a system's resources over records. An id that two of them share leads nowhere.
    for (const [first, ...rest] of groupBy(all, (it) => it.sheet.prefix + it.synchronised).values())
      if (first.synchronised && rest.every((it) => it.name === first.name))
        first.sheet.names.set(first.synchronised, first.name);
    for (const item of all) this.guarded(item.sheet, item.type, () => this.#add(item));
    this.gaps.push(...looseFiles([...this.items.values(), ...this.registrations]));
    this.registrations = byAuthority(this.registrations);
    this.patient = combined(patient, this.registrations);
    this.origins = originsOf(sheets, this);
    this.gaps.push(...this.origins.flatMap(gapsOfOrigin));
  }

  /** Where a reference leads. @param {string} reference */
  item(reference) {
    return this.items.get(reference) ?? this.items.get(target(reference) ?? "");
  }

  /** @param {string} reference */
  resource(reference) {
    return (
      this.item(reference)?.value ?? (target(reference) === `Patient/${this.patient.id}` ? this.patient : undefined)
    );
  }

  /** Does the work on one resource. If it fails, that resource is reported as missing. @param {Sheet} sheet @param {string} type @param {() => void} work */
  guarded(sheet, type, work) {
    try {
      work();
    } catch {
      this.gaps.push(malformed(sheet, type));
    }
  }

  /** @param {string} patient @param {InputRecord} record @returns {Sheet} */
  #sheet(patient, { id, stored, author, firstAuthor = author, content, size, unopened, feed }) {
    if (!ROLES.includes(author?.role)) throw invalid(`an author's role must be one of ${ROLES.join(", ")}`);
    const isTooLarge = (size ?? (content instanceof Uint8Array ? content.length : 0)) > RECORD_BYTES_MAX;
    const document = isTooLarge || unopened !== undefined ? undefined : readDocument(content);
    const scope = ensure(this.#authors, firstAuthor.id, () => ({
      prefix: `${patient}-${digest(firstAuthor.id, 12)}`,
      names: new Map(),
    }));
    const state = feed && document && author.role === "practitioner" ? feed : undefined;
    return {
      ...{ id, patient, stored: seconds(stored), author, firstAuthor, document, unopened, isTooLarge, owners: [] },
      feed: state && { ...state, read: state.read ? seconds(state.read) : undefined },
      ...scope,
    };
  }

  /** @param {Item} item */
  #add(item) {
    item.link();
    if (item.isOlder) this.#setAside(item);
    else if (item.type === "Patient") this.registrations.push(item);
    else if (item.type === "OperationOutcome") {
      for (const gap of reported(item)) this.gaps.push(gap);
      this.notices.push(item);
    } else this.#insert(item);
  }

  /** Of two resources with one address, the later is current. If neither is known to be later, both are. @param {Item} item */
  #insert(item) {
    const known = this.items.get(item.name);
    const order = known ? later(item, known) : 1;
    if (order === undefined) item.rename();
    else if (known) this.#setAside(order > 0 ? known : item);
    if (order === undefined || order > 0) this.items.set(item.name, item);
  }

  /** @param {Item} version one that is not current */
  #setAside(version) {
    if (version.type === "Composition") this.olderDocuments.push(version);
  }
}
