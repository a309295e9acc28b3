// One resource as the FHIR API serves it: with its id in the chart, and references that lead into the chart.
// An id consists of the patient's, a marker of the author and a hash of the address, so no author can replace another's resource.

import { digest } from "./digest.js";
import { certainty, leadsTo } from "./owner.js";
import { ABOUT, PROVENANCE_LABELS } from "./tables.js";
import { inKeyOrder, items, sortedJson, target, unversioned, word } from "./values.js";
import { moments } from "./when.js";

/** @import { Resource } from "./document.js" */
/** @import { Sheet } from "./store.js" */
/** @import { Fhir } from "./types.js" */

/** A resource that is nested more deeply is malformed. */
const NESTING_MAX = 127;
const LAY_LABELS = {
  patient: { code: "PATAST", display: "patient asserted" },
  representative: { code: "PACQAST", display: "patient acquaintance asserted" },
};

/** An id without a server means something only in its own record, unless it is a UUID. @param {Sheet} sheet @param {Resource} resource */
function addressOf(sheet, { type, id, fullUrl, json }) {
  if (fullUrl !== undefined) return unversioned(fullUrl);
  if (/^(urn:uuid:|\{)?[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}\}?$/i.test(id)) return `urn:uuid:${id}`;
  return id ? `${sheet.id}/${type}/${id}` : `${sheet.id}/${digest(json.text())}`;
}

/**
 * The value with its references replaced, sharing the parts that do not change. Throws if it is malformed.
 * @param {Fhir} value @param {(field: string, text: string) => string} lead @returns {Fhir}
 */
function withReferences(value, lead, depth = 1) {
  if (value === Infinity || value === -Infinity) throw new RangeError("a number is out of range");
  if (typeof value !== "object" || value === null) return value;
  if (depth > NESTING_MAX) throw new RangeError("nested too deeply");
  if (Array.isArray(value)) {
    const list = value.map((it) => withReferences(it, lead, depth + 1));
    return list.every((it, at) => it === value[at]) ? value : list;
  }
  let copy = value;
  for (const name in value) {
    const old = value[name];
    const next = typeof old !== "string" ? withReferences(old, lead, depth + 1) : lead(name, old);
    if (next === old) continue;
    if (copy === value) copy = { ...value };
    copy[name] = next;
  }
  return copy;
}

export class Item {
  #resource;
  #server;
  /** Set by `link`. @type {Fhir} */
  value;

  /** @param {Sheet} sheet @param {Resource} resource */
  constructor(sheet, resource) {
    const { type, id, fullUrl } = resource;
    // Resources that were written through the FHIR API have their final ids.
    const isNative =
      fullUrl === undefined && (id === sheet.patient || id.startsWith(sheet.prefix)) && /^[a-z\d.-]{1,64}$/i.test(id);
    this.sheet = sheet;
    this.type = type;
    this.isOlder = resource.isOlder;
    this.isByPractitioner = sheet.author.role === "practitioner";
    this.certainty = certainty(sheet, resource);
    this.address = addressOf(sheet, resource);
    this.local = `${sheet.id}/${type}/${id}`;
    /** Its address among all records that were synchronised from one system. */
    this.synchronised = sheet.feed && `${sheet.feed.name} ${type}/${id}`;
    this.id = type === "Patient" ? sheet.patient : isNative ? id : sheet.prefix + digest(this.address, 18);
    this.name = `${type}/${this.id}`;
    const named = fullUrl && target(fullUrl);
    this.#resource = resource;
    this.#server = named ? this.address.slice(0, -named.length) : undefined;
    /** The same for everything that one system says. */
    this.system = sheet.author.id + (this.#server ?? (isNative ? "" : (sheet.feed?.name ?? sheet.id)));
  }

  /** Resolves its references, once the names of all items are known. Throws if the resource is malformed. */
  link() {
    const linked = withReferences(this.#resource.json.value, (field, it) => this.#linked(field, it));
    this.value = Object.assign({ ...linked }, this.#ownFields());
  }

  /** Derives its id from its text, because a different resource has its address. */
  rename() {
    const own = Object.entries({ resourceType: this.type, ...this.#ownFields() });
    const rest = new Map(this.#resource.json.fields().map(([name, text]) => [name, `${JSON.stringify(name)}:${text}`]));
    for (const [name] of own) rest.delete(name);
    const text = `{${[...own.map(([name, value]) => `"${name}":${sortedJson(value)}`), ...inKeyOrder(rest)]}}`
      .replace(/("[^"\\]*(?:\\.[^"\\]*)*")|\s+/g, "$1")
      .replace(/([{,]"(reference|url)":)("[^"\\]*(?:\\.[^"\\]*)*")/g, (whole, key, field, it) => {
        const linked = this.#linked(field, JSON.parse(it));
        return linked === JSON.parse(it) ? whole : key + JSON.stringify(linked);
      });
    this.id = this.sheet.prefix + digest(text, 18);
    this.name = `${this.type}/${this.id}`;
    this.value.id = this.id;
  }

  updated() {
    return moments(word(this.value.meta?.lastUpdated));
  }

  /** When it was last changed, or else when it was stored. */
  changed() {
    return this.updated()?.[0] ?? this.sheet.stored;
  }

  /** Its id, and a security label if no practitioner wrote it. */
  #ownFields() {
    const { role } = this.sheet.author;
    if (role === "practitioner") return { id: this.id };
    const [label, { meta }] = [LAY_LABELS[role], this.#resource.json.value];
    const others = items(meta?.security).filter((it) => it?.code !== label.code);
    return { id: this.id, meta: { ...meta, security: [...others, { system: PROVENANCE_LABELS, ...label }] } };
  }

  /** An attachment refers to its Binary by `url`. @param {string} field @param {string} text */
  #linked(field, text) {
    if (field !== "reference" && field !== "url") return text;
    const name = this.#lead(text);
    return field === "reference" || name.startsWith("Binary/") ? name : text;
  }

  /** @param {string} reference */
  #lead(reference) {
    const { names, id, patient, owners, feed } = this.sheet;
    const exact = names.get(unversioned(reference));
    if (exact) return exact;
    const name = target(reference);
    const nearby =
      name &&
      !reference.includes("://") &&
      (names.get((this.#server ?? "") + name) ??
        names.get(`${id}/${name}`) ??
        names.get(`urn:uuid:${name.split("/")[1]}`) ??
        names.get(`${feed?.name} ${name}`));
    if (nearby) return nearby;
    // The ledger says whose record it is, even if no record has the Patient.
    const isSubject =
      (!name || name.startsWith("Patient/")) &&
      !reference.startsWith("#") &&
      (!owners.length || owners.some((it) => leadsTo(reference, it))) &&
      ABOUT.some((field) => items(this.#resource.json.value[field]).some((it) => it?.reference === reference));
    return isSubject ? `Patient/${patient}` : reference;
  }
}
