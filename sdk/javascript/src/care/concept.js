// Codes, and what people call them.

import { ABSENT_SYSTEMS, GENERAL, LOINC, RXNORM, SNOMED, SYSTEMS } from "./tables.js";
import { clean, compact, items, joined, string, word } from "./values.js";
import { PLAIN } from "./wording.js";

/** @import { Code, Fhir } from "./types.js" */

const SPELLINGS = new Map(
  SYSTEMS.flatMap(([uri, names]) =>
    names.flatMap((name) => ["", "urn:oid:", "http://", "https://"].map((it) => [it + name, uri])),
  ),
);
const BROAD = new Map(GENERAL);

/** @param {Fhir} coding */
const isAbsent = (coding) => coding?.code === "UNK" || ABSENT_SYSTEMS.some((it) => word(coding?.system).endsWith(it));
/** @param {Code} code */
const isBroad = ({ system = "", code }) => !!BROAD.get(system)?.includes(code);
/** Whether it can stand for different things. That includes a placeholder in a system of numbers. @param {Code} it */
export const isGeneral = (it) =>
  isBroad(it) || ([LOINC, SNOMED, RXNORM].includes(it.system ?? "") && !/[1-9]/.test(it.code));
/** @param {Code} code */
export const token = ({ system = "", code }) => `${system}|${code}`;
/** Whether it identifies one thing. A code means nothing without its system. @param {Code} code */
export const isSpecific = (code) => !!code.system && !isGeneral(code);
/** @param {Code[]} codes */
export const specificTokens = (codes) => codes.filter(isSpecific).map(token);

/** @param {Fhir} coding @returns {Code} */
function codeOf(coding) {
  const given = word(coding.system).trim();
  const system = SPELLINGS.get(given.endsWith("/") ? (/^.*[^/]/.exec(given)?.[0] ?? "") : given) ?? given;
  const code = coding.code.trim();
  const display = clean(coding.display);
  return system && display ? { system, code, display } : { ...compact({ system }), code, ...compact({ display }) };
}

/** The codes of a CodeableConcept, the specific ones first. @param {Fhir} concept */
export function codesOf(concept) {
  const codes = items(concept?.coding)
    .filter((it) => typeof it?.code === "string" && !isAbsent(it))
    .map(codeOf);
  return codes.length > 1 ? codes.sort((one, other) => Number(isGeneral(one)) - Number(isGeneral(other))) : codes;
}

/** A concept's text, or else a display name, or else its codes. @param {Fhir} concept */
export function conceptName(concept, wording = PLAIN) {
  const text = clean(string(concept?.text) ?? concept);
  if (text || !concept?.coding) return text;
  const codes = codesOf(concept);
  const named =
    codes.find((it) => it.display) ??
    items(concept.coding).find((it) => typeof it?.display === "string" && !isAbsent(it));
  return named
    ? clean(named.display)
    : joined(
        codes.map((it) => clean(wording.code(it))),
        ", ",
      );
}

/** The display names that add to `name`: `Left knee` beside the text `Knee`. @param {Code[]} codes @param {string} name */
export function otherName(codes, name) {
  if (codes.every((it) => it.display === name)) return "";
  let said = name.toLowerCase();
  const others = [];
  for (const { display = "" } of codes.filter((it) => !isBroad(it))) {
    if (!said.includes(display.toLowerCase())) others.push(display);
    said += display.toLowerCase();
  }
  return others.join(", ");
}
