// The resources in a record: a bundle, one resource, a list of them, or one on each line.

import { BUNDLES_DEEP_MAX, DOCUMENT_BUNDLES, RESOURCES_MAX } from "./tables.js";
import { identifierToken, isObject, items, sortedJson } from "./values.js";

/** @import { Fhir } from "./types.js" */
/** @typedef {{ type: string, id: string, fullUrl?: string, json: Json, isOlder: boolean }} Resource */
/** @typedef {{ resources: Resource[], isPartial: boolean, identifier?: string }} Document Only a record that is one FHIR document has an `identifier` */

/** A parsed value. Its exact text, from which some ids are derived, is located only on request. */
export class Json {
  /** @type {string[] | undefined} */
  #parts;

  /** @param {Fhir} value @param {() => string} [locate] */
  constructor(value, locate) {
    this.value = value;
    this.locate = locate;
  }

  text() {
    return this.locate?.() ?? sortedJson(this.value);
  }

  /** The texts of a list's items, or of an object's names and values in turn. */
  parts() {
    this.#parts ??= split(this.text().slice(1, -1), ",:");
    return this.#parts;
  }

  /** An object's names, each with the text of its value. @returns {[string, string][]} */
  fields() {
    return this.parts().flatMap((it, at, all) => (at % 2 ? [] : [[JSON.parse(it), all[at + 1]]]));
  }

  /** @param {string | number} key */
  child(key) {
    const locate = () => (typeof key === "number" ? this.parts()[key] : (new Map(this.fields()).get(key) ?? ""));
    return new Json(this.value[key], this.locate && locate);
  }
}

/** The texts of consecutive JSON values. @param {string} text @param {string} separators */
function split(text, separators) {
  const parts = [];
  let [depth, begin] = [0, 0];
  for (let at = 0; at < text.length; at++) {
    const letter = text[at];
    if (letter === '"') at = stringEnd(text, at);
    else if (letter === "{" || letter === "[") depth++;
    else {
      const closes = letter === "}" || letter === "]";
      if (closes ? --depth : depth || !separators.includes(letter)) continue;
      parts.push(text.slice(begin, closes ? at + 1 : at));
      begin = at + 1;
    }
  }
  return [...parts, text.slice(begin)].map((it) => it.trim()).filter(Boolean);
}

/** Where the string that begins at `start` has its closing quote. @param {string} text @param {number} start */
function stringEnd(text, start) {
  for (let end = text.indexOf('"', start + 1); end >= 0; end = text.indexOf('"', end + 1)) {
    let backslashes = 0;
    while (text[end - 1 - backslashes] === "\\") backslashes++;
    if (backslashes % 2 === 0) return end;
  }
  return text.length;
}

/** JSON begins with a bracket, so a zero beside it shows UTF-16 without a byte order mark. @param {Uint8Array} bytes */
function decoded(bytes) {
  const head = (bytes[0] << 8) | bytes[1];
  const utf16 = [0xfffe, 0x7b00, 0x5b00].includes(head)
    ? "utf-16le"
    : [0xfeff, 0x7b, 0x5b].includes(head) && "utf-16be";
  return new TextDecoder(utf16 || "utf-8", { fatal: true }).decode(bytes);
}

/** @param {string} text */
function parsed(text) {
  const one = (/** @type {string} */ part) => new Json(JSON.parse(part), () => part.trim());
  expect(/^[ \t\r\n]*[{[]/.test(text));
  try {
    return [one(text)];
  } catch {
    return split(text, "").map(one);
  }
}

/** @param {boolean} isSo */
function expect(isSo) {
  if (!isSo) throw new SyntaxError("not FHIR");
}

/** An optional object whose named fields are optional strings. @param {Fhir} value @param {string[]} names */
function expectStrings(value, ...names) {
  expect(isObject(value ?? {}) && names.every((it) => typeof (value?.[it] ?? "") === "string"));
}

class Reader {
  /** @type {Resource[]} */
  resources = [];
  isPartial = false;
  /** The bundles, their entries and the resources. @type {Json[]} */
  objects = [];
  /** How many `resourceType` fields they account for. */
  types = 0;

  /** @param {Json} json @param {number} depth @param {string} [fullUrl] */
  read(json, depth, fullUrl) {
    const { value } = json;
    expect(depth <= BUNDLES_DEEP_MAX);
    if (Array.isArray(value)) {
      for (const at of value.keys()) this.read(json.child(at), depth + 1);
      return;
    }
    expect(isObject(value));
    expectStrings(value, "resourceType", "id");
    expectStrings(value.meta, "versionId");
    this.objects.push(json);
    this.types += [value, ...items(value.contained)].filter((it) => it?.resourceType).length;
    const type = value.resourceType ?? (value.entry ? "Bundle" : "");
    expect(/^[A-Z][a-z][A-Za-z]*$/.test(type) && this.resources.length < RESOURCES_MAX);
    if (type === "Bundle") this.#bundle(json, depth);
    else this.resources.push({ type, id: value.id ?? "", fullUrl, json, isOlder: false });
  }

  /** @param {Json} json @param {number} depth */
  #bundle(json, depth) {
    expectBundle(json.value);
    this.isPartial ||= isPage(json.value);
    const [list, newer] = [json.child("entry"), new Set()];
    items(list.value).forEach(({ resource = null, fullUrl, request }, at) => {
      const [entry, begin] = [list.child(at), this.resources.length];
      this.objects.push(entry);
      if (resource === null) newer.add(request?.url?.split("/").slice(-2).join("/"));
      else this.read(entry.child("resource"), depth + 1, fullUrl ?? undefined);
      // A history has the newest versions first.
      for (const found of json.value.type === "history" ? this.resources.slice(begin) : []) {
        found.isOlder = !!found.id && newer.has(`${found.type}/${found.id}`);
        newer.add(`${found.type}/${found.id}`);
      }
    });
  }

  /** `JSON.parse` keeps only the last of two fields with one name, which could drop resources unnoticed. @param {string} text */
  expectNoneLost(text) {
    if ((text.match(/"resourceType"/g)?.length ?? 0) === this.types) return;
    for (const json of this.objects) {
      const names = json.fields().map(([name]) => name);
      expect(["resourceType", "entry", "resource"].every((it) => names.indexOf(it) === names.lastIndexOf(it)));
    }
  }
}

/** @param {Fhir} bundle */
function expectBundle(bundle) {
  expectStrings(bundle, "type");
  expect([bundle.entry ?? [], bundle.link ?? []].every((it) => Array.isArray(it) && it.every(isObject)));
  expect(Number.isInteger(bundle.total ?? 0) && (bundle.total ?? 0) >= 0);
  for (const link of items(bundle.link)) expectStrings(link, "relation", "url");
  for (const entry of items(bundle.entry)) {
    expectStrings(entry, "fullUrl");
    expectStrings(entry.search, "mode");
    expectStrings(entry.request, "url");
  }
}

/** @param {Fhir} bundle */
const isPage = ({ link, total, entry }) =>
  items(link).some((it) => ["next", "previous", "prev"].includes(it.relation)) ||
  total > items(entry).filter((it) => (it.search?.mode ?? "match") === "match").length;

/** Nothing if the content is not FHIR. @param {Uint8Array | Fhir} content @returns {Document | undefined} */
export function readDocument(content) {
  const reader = new Reader();
  try {
    const text = content instanceof Uint8Array ? decoded(content) : undefined;
    const parts = text === undefined ? [new Json(content)] : parsed(text);
    for (const json of parts) reader.read(json, 0);
    if (text) reader.expectNoneLost(text);
    const isDocument =
      parts.length === 1 &&
      DOCUMENT_BUNDLES.includes(parts[0].value.type) &&
      reader.resources[0]?.type === "Composition";
    const identifier = isDocument ? (identifierToken(parts[0].value.identifier) ?? "document") : undefined;
    return { resources: reader.resources, isPartial: reader.isPartial, identifier };
  } catch {
    return undefined;
  }
}
