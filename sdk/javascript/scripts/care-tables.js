// The tables of src/care, taken from the Rust chart model: its files in sdk/systems/definitions, and its constants.

import { readFileSync } from "node:fs";

/** For each Rust file, the constants to copy. `NAME:OTHER` exports one under another name. */
const CONSTANTS = {
  "rust/src/fhir/attachment": "ELEMENTS:ATTACHMENT_ELEMENTS HEAD_BYTES",
  "rust/src/fhir/attachment/rtf": "SKIPPED:RTF_SKIPPED DEPTH_MAX:RTF_DEPTH_MAX",
  "rust/src/fhir/charts/identity": "LASTING_TYPES ACCOUNT_SYSTEM",
  "rust/src/fhir/markup": "INLINE CODE:CODE_ELEMENTS READ:READ_ATTRIBUTES",
  "rust/src/fhir/markup/entities": "LATIN_1 OTHERS:ENTITIES",
  "rust/src/fhir/read/mod": "RESOURCES_MAX BUNDLES_DEEP_MAX",
  "systems/src/care/allergens": "MATCHES_MAX VAGUE",
  "systems/src/care/conflicts": "QUOTED_MAX ALLERGY_KINDS",
  "systems/src/care/conflicts/denials": "CODES:DENIAL_CODES WORDS:DENIAL_SCOPES DENIAL_WORDS",
  "systems/src/care/corrections": "STAGES CORRECTED",
  "systems/src/care/course": "HOURS HOURS_MAX",
  "systems/src/care/decimal": "ZEROS_MAX EXACT_DIGITS_MAX ROUNDED_DIGITS",
  "systems/src/care/drugs": "NAME_LETTERS_MIN STEM_LETTERS_MIN COMPOUND_ENDS",
  "systems/src/care/entry": "ADMINISTRATIVE EVENT_DATES",
  "systems/src/care/entry/parts": "FLAW_TAG CLINICAL_FLAWS",
  "systems/src/care/entry/source": "RECORDED PEOPLE",
  "systems/src/care/flags": "FLAGS FLAG_SYSTEMS CRITICAL_CODES CRITICAL_WORDS NOT_CRITICAL ABNORMAL_CODES FLAG_WORDS",
  "systems/src/care/gaps": "SECTIONS EMPTY_WORDS",
  "systems/src/care/given_names": "PLACEHOLDERS SHORT_FORMS STEM_LETTERS_MIN:NAME_STEM_LETTERS_MIN FOLDED",
  "systems/src/care/names": "PRODUCTS_MAX CONCEPTS TITLES",
  "systems/src/care/panels": "DEPTH_MAX:PANEL_DEPTH_MAX",
  "systems/src/care/person": "COMPARED_MAX",
  "systems/src/care/prohibitions": "BEGINNING_WORDS_MAX",
  "systems/src/care/reactions":
    "REACTIONS SEVERE HARMS CAUSES TOLERATED REMEDIES INTOLERANCES STOPPED OMISSIONS REPORTED OWN ALLERGY_STATUS",
  "systems/src/care/regimen": "ORAL SNOMED_ORAL",
  "systems/src/care/regimen/sig": "SIG_WORDS COUNTED STRENGTH_UNITS DAY_PARTS WEEKDAYS AS_NEEDED TIMES_MAX",
  "systems/src/care/repetitions": "RECENT_DAYS DONE",
  "systems/src/care/series": "NEUTRAL_WORDS QUALIFIERS FUTURE_MAX_S FAILURES UNSETTLED NO_GROWTH INTERIM",
  "systems/src/care/status": "ENTERED_IN_ERROR FORBIDDEN CLINICAL VERIFICATION CURRENT PAST FIELDS:STATUS_FIELDS",
  "systems/src/care/subject": "OTHER_PEOPLE FAMILY_ICD FAMILY_CODES",
  "systems/src/care/summary/sections": "ORDERS",
  "systems/src/care/text": "CHOICE_TYPES CHOICES LABELS",
  "systems/src/care/text/concept": "LOINC SNOMED RXNORM ATC ABSENT_SYSTEMS SYSTEMS GENERAL",
  "systems/src/care/text/dosage": "TIME_UNITS EVENTS REPEAT",
  "systems/src/care/text/types": "QUANTITY ATTACHMENT",
  "systems/src/care/timeline": "ATC_SUBSTANCE_CHARS VOID STOPS",
  "systems/src/care/topic": "NOT_CLINICAL DIRECTIVE_CODES",
  "systems/src/care/units": "UNITS PARTS_MAX:UNIT_PARTS_MAX",
  "systems/src/care/warnings": "DRUG_TYPES TEST_TYPES DUPLICATES_MAX",
  "systems/src/chart/item": "PROVENANCE_LABELS",
  "systems/src/chart/owner": "PATIENTS_MAX",
  "systems/src/chart/patient": "POOLED FILLED",
  "systems/src/chart/sheet": "SYSTEM_MARK",
  "systems/src/chart/sources": "STALE_S DEPARTED",
  "systems/src/facade/shelf": "RECORD_BYTES_MAX",
  "systems/src/resource": "ABOUT REOPENED_ID",
};
const HEAD = `// biome-ignore-all format: generated
// Written by scripts/generate.js from the Rust chart model. scripts/care-tables.js names the source of each table.
`;
const STRING = /"(?:[^"\\]|\\.)*"/s.source;

/** @param {string} path */
const read = (path) => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");

/** Tuples become arrays, and a variant such as `Scope::Category("food")` becomes `"Category:food"`. @param {string} rust */
const literal = (rust) =>
  rust
    .replace(/\\\n\s*/g, "")
    .replaceAll("Code::", "")
    .replace(/\w+::(\w+)(?:\("(\w+)"\))?/g, (_, name, value) => `"${name}${value ? `:${value}` : ""}"`)
    .replace(new RegExp(`${STRING}|[()&]|\\n\\s*`, "g"), (it) =>
      it[0] === '"' ? it : ({ "(": "[", ")": "]" }[it] ?? ""),
    );

/** The JSDoc type of a list of tuples, which TypeScript does not infer. @param {string} rust */
function annotation(rust) {
  const parts = /^\[\((.*)\);/.exec(rust)?.[1].split(", ");
  return parts
    ? `/** @type {[${parts.map((it) => (it.includes("[") ? "string[]" : "string")).join(", ")}][]} */\n`
    : "";
}

/** @param {string} file @param {string} names */
function constant(file, names) {
  const [name, exported = name] = names.split(":");
  const found = new RegExp(`const ${name}: ([^=]+) =\\s*((?:${STRING}|[^";])+);`, "s").exec(read(`${file}.rs`));
  if (!found) throw new Error(`sdk/${file}.rs has no constant ${name}`);
  return `${annotation(found[1])}export const ${exported} = ${literal(found[2])};`;
}

export function careTables() {
  const definitions = {
    DRUGS: JSON.parse(read("systems/definitions/drug-classes.json")),
    COMPOUND_FIELDS: [...new Set(read("systems/definitions/elements.txt").match(/\b[a-z]+[A-Z]\w*(?==)/g))].sort(),
    RESOURCE_TYPES: read("systems/definitions/resource-types.txt").replace(/^#.*/gm, "").match(/\w+/g),
  };
  return [
    HEAD,
    ...Object.entries(definitions).map(([name, value]) => `export const ${name} = ${JSON.stringify(value)};`),
    ...Object.entries(CONSTANTS).flatMap(([file, names]) => names.split(" ").map((it) => constant(file, it))),
    "",
  ].join("\n");
}
