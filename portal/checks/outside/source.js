// What a chart's source file says, computed without the chart model.

import { withoutHierarchy } from "../questions/expected.js";

/** The LOINC and SNOMED CT codes of blood pressures and their panels, which a page joins under one name. */
const PRESSURES = ["8480-6", "8462-4", "85354-9", "55284-4", "35094-2", "75367002"];

const namesOf = (concept) => [concept?.text, ...(concept?.coding ?? []).map((it) => it.display)].filter(Boolean);
const timeOf = (it) =>
  Date.parse(it.effectiveDateTime ?? it.effectiveInstant ?? it.effectivePeriod?.start ?? it.issued);
export const normal = (text) => text.toLowerCase().replace(/\s+/g, " ").trim();

/** Every object in a value, at any depth. */
const objectsIn = (value) =>
  value && typeof value === "object" ? [value, ...Object.values(value).flatMap(objectsIn)] : [];

/** The codes for which the file has a name somewhere. */
export const namedCodes = (source) =>
  new Set(
    objectsIn(source).flatMap((it) =>
      typeof it.code === "string" && it.display && it.display !== it.code ? it.code : [],
    ),
  );

/** The markup of each section of a document, and of each attached HTML letter. */
export const lettersIn = (source) =>
  objectsIn(source).flatMap((it) => {
    if (/html/.test(it.contentType ?? "") && it.data) return Buffer.from(it.data, "base64").toString();
    return Array.isArray(it.section) ? it.section.flatMap((section) => section.text?.div ?? []) : [];
  });

/** The numbers of the newest results that have this name, for each site and specimen. NaN stands for a result without one. */
export function newestValues(source, name) {
  const series = new Map();
  for (const it of objectsIn(source).filter((one) => one.resourceType === "Observation" && timeOf(one))) {
    if (["cancelled", "entered-in-error"].includes(it.status)) continue;
    const key = JSON.stringify([it.code?.coding?.[0]?.code ?? it.code?.text, it.bodySite, it.specimen?.display]);
    series.set(key, [...(series.get(key) ?? []), it]);
  }
  const isNamed = (it) =>
    namesOf(it.code).map(withoutHierarchy).map(normal).includes(normal(name)) ||
    (name === "Blood pressure" && it.code?.coding?.some(({ code }) => PRESSURES.includes(code))) ||
    (name === "Test without a name" && !namesOf(it.code).length);
  return [...series.values()]
    .filter((all) => all.some(isNamed))
    .flatMap((all) => all.filter((it) => all.every((other) => timeOf(other) <= timeOf(it))))
    .flatMap((it) => [it, ...(it.component ?? [])])
    .map((it) => Number(it.valueQuantity?.value ?? it.valueInteger ?? it.valueString?.replace(/^[<>]=?/, "")));
}
