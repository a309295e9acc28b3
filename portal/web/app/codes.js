// SMART Health Cards carry codes without display text. Common codes are named here; others are shown with their code system.

import { t } from "./texts.js";
import { said } from "./words.js";

const [CVX, LOINC, SNOMED] = ["http://hl7.org/fhir/sid/cvx", "http://loinc.org", "http://snomed.info/sct"];
const LISTS = {
  [CVX]: "CVX",
  [LOINC]: "LOINC",
  [SNOMED]: "SNOMED CT",
  "http://www.ama-assn.org/go/cpt": "CPT",
  "http://www.cms.gov/Medicare/Coding/HCPCSReleaseCodeSets": "HCPCS",
  "http://www.nlm.nih.gov/research/umls/rxnorm": "RxNorm",
  "http://hl7.org/fhir/sid/ndc": "NDC",
  "http://www.ada.org/cdt": "CDT",
};
const WORDS = [
  [CVX, "207 208 210 211 212 213 217 218 219 221 228 229 300 301 302 308 309 310 311 312 313", "COVID-19"],
  [CVX, "03", t("Measles, mumps, rubella")],
  [CVX, "08 43", "Hepatitis B"],
  [CVX, "10", "Polio"],
  [CVX, "20 115", t("Tetanus, diphtheria, whooping cough")],
  [CVX, "21", t("Chickenpox")],
  [CVX, "33 133", t("Pneumococcal vaccine")],
  [CVX, "37", t("Yellow fever")],
  [CVX, "52 83", "Hepatitis A"],
  [CVX, "62 165", "HPV"],
  [CVX, "88 140 141 150", "Influenza"],
  [CVX, "113", t("Tetanus, diphtheria")],
  [CVX, "114", t("Meningococcal vaccine")],
  [LOINC, "94500-6 94309-2 94531-1", "SARS-CoV-2 RNA"],
  [LOINC, "94558-4", "SARS-CoV-2 Ag"],
  [SNOMED, "185349003", t("Check-up")],
  [SNOMED, "43396009", t("HbA1c test")],
  [SNOMED, "86198006", t("Influenza vaccination")],
  [SNOMED, "260373001 10828004", t("positive")],
  [SNOMED, "260415000 260385009", t("negative")],
];

/** @param {string} system @param {string} code */
const wordsFor = (system, code) =>
  WORDS.find(([list, codes]) => list === system && codes.split(" ").includes(code))?.[2];

/** The code only if its name is not known. @param {string} system @param {string} code */
export const codeName = (system, code) => wordsFor(system, code) ?? `${said(LISTS, system)} ${code}`.trim();

/** A verifier needs the exact code as well. @param {string} system @param {string} code */
export const nameAndCode = (system, code) =>
  wordsFor(system, code) ? `${wordsFor(system, code)} (${said(LISTS, system)} ${code})` : codeName(system, code);
