// Readings from home that call for help. No laboratory flags these, and nobody is notified of them.
// The limits are those for adults in the public advice of the NHS and of the American Heart and Diabetes Associations.

/** @typedef {"high" | "low"} Danger */

/** By LOINC code and UCUM unit. A value is dangerous below the first number, and from the second. @type {Record<string, [number, number]>} */
const LIMITS = {
  "8480-6 mm[Hg]": [80, 180],
  "8462-4 mm[Hg]": [0, 120],
  "8867-4 /min": [40, 130],
  "8310-5 Cel": [35, 39.5],
  "8310-5 [degF]": [95, 103],
  "14743-9 mmol/L": [3.9, 16.7],
  "41653-7 mg/dL": [70, 300],
  "59408-5 %": [93, Number.POSITIVE_INFINITY],
};

/** A series can convert a value to another unit, so this reads what was entered. @param {import("../sdk/care.js").Fhir} resource @returns {Danger | undefined} */
export function dangerOf(resource) {
  for (const part of [resource, ...(Array.isArray(resource.component) ? resource.component : [])]) {
    const { value, code: unit } = part?.valueQuantity ?? {};
    const limits = LIMITS[`${part?.code?.coding?.[0]?.code} ${unit}`];
    if (limits && value >= limits[1]) return "high";
    if (limits && value < limits[0]) return "low";
  }
  return undefined;
}
