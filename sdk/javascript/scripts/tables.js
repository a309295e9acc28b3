// Turns the data files of the chart's tables into constants for both chart models.
//
// A data file maps each constant's name to a table. sdk/systems/definitions/chart/README.md describes the format.

import { readdirSync, readFileSync } from "node:fs";

/** @typedef {string | number | Values} Value */
/** @typedef {Value[]} Values */
/** @typedef {{ about?: string, type?: string, separator?: string, value: Value }} Table */
/** @typedef {[name: string, table: Table][]} Tables */

const SDK = new URL("../../", import.meta.url);
const FHIR_TABLES = "rust/definitions/fhir-tables.json";
const CHART_TABLES = "systems/definitions/chart/";

/** @param {string} path relative to sdk/ */
const read = (path) => readFileSync(new URL(path, SDK), "utf8");

/** @param {string} path @returns {Tables} */
const tablesOf = (path) => Object.entries(JSON.parse(read(path)));

/** The value that the models see: a list with a separator is one text. @param {Table} table @returns {Value} */
function contents({ separator, value }) {
  return separator && Array.isArray(value) ? value.join(separator) : value;
}

/** The first row of a list of rows, whose cells give the columns' types. @param {Value} value */
function firstRow(value) {
  return Array.isArray(value) && Array.isArray(value[0]) ? value[0] : undefined;
}

/** @param {Tables[number]} named */
function javascriptConstant([name, table]) {
  const value = contents(table);
  const columns = firstRow(value)?.map((cell) => (Array.isArray(cell) ? "string[]" : "string"));
  // TypeScript does not infer tuples.
  const annotation = columns ? `/** @type {[${columns.join(", ")}][]} */\n` : "";
  return `${annotation}export const ${name} = ${JSON.stringify(value)};\n`;
}

/** Rust reads JSON's escapes, except for `\u0000`. @param {Value} value @returns {string} */
function rustCell(value) {
  if (Array.isArray(value)) return `&[${value.map(rustCell).join(", ")}]`;
  return JSON.stringify(value).replace(/\\u([0-9a-f]{4})/g, "\\u{$1}");
}

/** @param {Tables[number]} named */
function rustConstant([name, table]) {
  const value = contents(table);
  const head = `${table.about ? `/// ${table.about}\n` : ""}pub(crate) const ${name}`;
  if (!Array.isArray(value)) return `${head}: ${table.type ?? "&str"} = ${rustCell(value)};\n`;
  const columns = firstRow(value)?.map((cell) => (Array.isArray(cell) ? "&[&str]" : "&str"));
  const rows = value.map((row) => (Array.isArray(row) ? `(${row.map(rustCell).join(", ")})` : rustCell(row)));
  return `${head}: [${columns ? `(${columns.join(", ")})` : "&str"}; ${rows.length}] = [${rows.join(", ")}];\n`;
}

/** @param {string} source @param {Tables} tables */
function rustModule(source, tables) {
  const head = `// @generated from sdk/${source}. Do not edit: run \`make reference\`.\n\n`;
  return `${head}//! Tables that the JavaScript chart model has too.\n\n${tables.map(rustConstant).join("")}`;
}

/** The definitions that the Rust model parses itself. @returns {Tables} */
function definitions() {
  const compoundFields = new Set(read("systems/definitions/elements.txt").match(/\b[a-z]+[A-Z]\w*(?==)/g));
  const resourceTypes = read("systems/definitions/resource-types.txt").replace(/^#.*/gm, "").match(/\w+/g);
  return [
    ["DRUGS", { value: JSON.parse(read("systems/definitions/drug-classes.json")) }],
    ["COMPOUND_FIELDS", { value: [...compoundFields].sort() }],
    ["RESOURCE_TYPES", { value: resourceTypes ?? [] }],
  ];
}

/** @returns {Record<string, string>} the generated files, by their paths from sdk/javascript */
export function tableModules() {
  const fhir = tablesOf(FHIR_TABLES);
  const files = readdirSync(new URL(CHART_TABLES, SDK)).filter((file) => file.endsWith(".json"));
  const chart = files.sort().flatMap((file) => tablesOf(CHART_TABLES + file));
  const head = `// biome-ignore-all format: generated
// Written by scripts/generate.js from sdk/${FHIR_TABLES} and sdk/systems/definitions/.

`;
  return {
    "src/care/tables.js": head + [...definitions(), ...fhir, ...chart].map(javascriptConstant).join(""),
    "../rust/src/fhir/tables.rs": rustModule(FHIR_TABLES, fhir),
    "../systems/src/tables.rs": rustModule(CHART_TABLES, chart),
  };
}
