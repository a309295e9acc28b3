// Tolerant access to FHIR JSON, and helpers for lists and texts.

import { CHOICE_TYPES, CHOICES } from "./tables.js";

/** @import { Fhir } from "./types.js" */

const STEMS = new Map(CHOICES.split(" ").flatMap((name) => CHOICE_TYPES.split(" ").map((type) => [name + type, name])));
/** The steps of the paths that the code asks for. @type {Map<string, string[]>} */
const STEPS = new Map();

/** @param {Fhir} value @returns {boolean} */
export const isObject = (value) => typeof value === "object" && value !== null && !Array.isArray(value);
/** @param {Fhir} value */
export const string = (value) => (typeof value === "string" ? value : undefined);
/** Empty unless it is a string. @param {Fhir} value */
export const word = (value) => (typeof value === "string" ? value : "");
/** A list's items, or the one value that stands in its place. @param {Fhir} field @returns {Fhir[]} */
export const items = (field) => (Array.isArray(field) ? field : field === undefined || field === null ? [] : [field]);
/** @param {Fhir} value */
export const fieldsOf = (value) => (isObject(value) ? Object.keys(value) : []);

/** Everything at a path such as `name.given`. @param {Fhir} value @param {string} path */
export function at(value, path) {
  const steps = ensure(STEPS, path, () => path.split("."));
  let found = items(value?.[steps[0]]);
  for (let step = 1; step < steps.length && found.length; step++)
    found = found.length === 1 ? items(found[0]?.[steps[step]]) : found.flatMap((it) => items(it?.[steps[step]]));
  return found;
}

/** @param {Fhir} value @param {string} path @returns {string[]} */
export const texts = (value, path) => at(value, path).filter((it) => typeof it === "string");

/** The first string at one of the paths. @param {Fhir} value @param {string[]} paths */
export function firstText(value, paths) {
  for (const path of paths) for (const found of at(value, path)) if (typeof found === "string") return found;
  return undefined;
}

/** A field's name without the type of a choice: `onset` for `onsetDateTime`. @param {string} field */
export const stem = (field) => STEMS.get(field) ?? field;
/** The names of the fields of a choice such as `value[x]`. @param {Fhir} value @param {string} name */
export const choiceFields = (value, name) =>
  fieldsOf(value)
    .filter((it) => stem(it) === name)
    .sort();

/** The value of a choice. @param {Fhir} value @param {string} name @returns {Fhir} */
export function choice(value, name) {
  const field = choiceFields(value, name)[0];
  return field && value[field];
}

/** @param {string} address */
export const unversioned = (address) => (address.includes("/_history/") ? address.split("/_history/")[0] : address);
/** `Type/id` of a reference, without its server and version. @param {string} reference */
export const target = (reference) =>
  /(?:^|\/)([A-Z][a-z][A-Za-z]{0,62}\/(?!\.\.?$)[\w.~:=+@-]{1,1024})$/.exec(unversioned(reference))?.[1];

/** JSON with sorted fields, so that equal values have equal texts. @param {Fhir} value @returns {string} */
export const sortedJson = (value) =>
  JSON.stringify(value, (_, it) =>
    isObject(it) ? Object.fromEntries(sortedBy(Object.entries(it), ([name]) => name)) : it,
  );

/** The object without its empty, false and undefined fields. @template {object} T @param {T} all @returns {T} */
export function compact(all) {
  const kept = /** @type {T} */ ({});
  for (const name in all) {
    const value = all[name];
    if (Array.isArray(value) ? value.length : value) kept[name] = value;
  }
  return kept;
}

/** @typedef {string | number | boolean | undefined} Scalar */
/** @typedef {Scalar | (Scalar | Scalar[])[]} SortKey */

/** Lists compare item by item, and `undefined` is the least. @param {SortKey} one @param {SortKey} other @returns {number} */
export function compare(one, other) {
  if (one === other) return 0;
  if (one === undefined || other === undefined) return one === undefined ? -1 : 1;
  if (!Array.isArray(one) || !Array.isArray(other)) return one < other ? -1 : 1;
  for (let place = 0; place < one.length; place++) {
    const order = compare(one[place], other[place]);
    if (order) return order;
  }
  return one.length - other.length;
}

/** A stable sort. @template T @param {Iterable<T>} all @param {(item: T) => SortKey} keyOf */
export const sortedBy = (all, keyOf) =>
  [...all]
    .map((item) => ({ item, key: keyOf(item) }))
    .sort((one, other) => compare(one.key, other.key))
    .map((it) => it.item);

/** @template T @param {T[]} all */
export const distinct = (all) => (all.length > 1 ? [...new Set(all)] : all);

/** The value under a key, which is made if there is none. @template K, V @param {Map<K, V>} map @param {K} key @param {() => NoInfer<V>} make */
export function ensure(map, key, make) {
  let value = map.get(key);
  if (value === undefined) {
    value = make();
    map.set(key, value);
  }
  return value;
}

/** @template T, K @param {T[]} all @param {(item: T) => K} keyOf */
export function groupBy(all, keyOf) {
  /** @type {Map<K, T[]>} */
  const groups = new Map();
  for (const item of all) ensure(groups, keyOf(item), () => []).push(item);
  return groups;
}

/** The values in the order of their keys. @template V @param {Map<string, V>} map */
export const inKeyOrder = (map) => [...map.keys()].sort().map((key) => /** @type {V} */ (map.get(key)));

/** Joins the parts that are not empty. @param {(string | false | undefined)[]} parts @param {string} between */
export function joined(parts, between) {
  let whole = "";
  for (const part of parts) if (part) whole = whole ? whole + between + part : part;
  return whole;
}

/** A string with its line breaks. Other control characters become spaces, so they cannot join two numbers. @param {Fhir} text */
export function clean(text) {
  if (typeof text !== "string") return "";
  if (!/[^ -~]|^ | $| {2}/.test(text)) return text;
  const lines = text.split(/[\n\r\v\f\x85\u2028\u2029]/);
  return joined(
    lines.map((it) => it.replace(/[\s\p{Cc}\u200b\u202a-\u202e\u2066-\u2069]+/gu, " ").trim()),
    "\n",
  );
}

/** `dose and rate` for `doseAndRate`, and `entered in error` for `entered-in-error`. @param {string} name */
export const inWords = (name) =>
  /^[a-z]*$/.test(name)
    ? name
    : clean(
        name
          .replace(/(\p{Lowercase})(?=\p{Uppercase})/gu, "$1 ")
          .replace(/[-_]/g, " ")
          .toLowerCase(),
      );

/** The words and numbers of a text, in lower case and without accents. @param {string} text @returns {string[]} */
export const words = (text) =>
  (/[^ -~]/.test(text)
    ? text
        .normalize("NFD")
        .replace(/\p{M}/gu, "")
        .toLowerCase()
        .match(/[\p{Alphabetic}\p{N}]+/gu)
    : text.toLowerCase().match(/[a-z\d]+/g)) ?? [];

/** Whether a text has one of the comma-separated phrases, as whole words. @param {string} text @param {string} phrases */
export function hasPhrase(text, phrases) {
  const spaced = ` ${words(text).join(" ")} `;
  return phrases.split(",").some((it) => spaced.includes(it) && spaced.includes(` ${it} `));
}

/** @param {string} text */
export const asciiLower = (text) => text.replace(/[A-Z]+/g, (it) => it.toLowerCase());
/** @param {string} text */
export const capitalised = (text) => text.charAt(0).toUpperCase() + text.slice(1);

/** `system|value` of an Identifier that has both. @param {Fhir} identifier */
export const identifierToken = (identifier) =>
  typeof identifier?.system === "string" && typeof identifier.value === "string"
    ? `${identifier.system}|${identifier.value}`
    : undefined;
