// The readings that a patient can enter, with the codes that put them into the same series as a hospital's.

/** @typedef {{ code: string, name: string, unit: string, min: number, max: number, isLaboratory?: boolean }} Measure the limits catch a wrong unit */

/** @type {Record<string, Measure>} */
export const MEASURES = {
  pressure: { code: "85354-9", name: "Blood pressure", unit: "mm[Hg]", min: 20, max: 300 },
  pulse: { code: "8867-4", name: "Heart rate", unit: "/min", min: 20, max: 300 },
  weight: { code: "29463-7", name: "Body weight", unit: "kg", min: 1, max: 500 },
  pounds: { code: "29463-7", name: "Body weight", unit: "[lb_av]", min: 2, max: 1100 },
  temperature: { code: "8310-5", name: "Body temperature", unit: "Cel", min: 30, max: 45 },
  fahrenheit: { code: "8310-5", name: "Body temperature", unit: "[degF]", min: 86, max: 113 },
  glucose: { code: "14743-9", name: "Glucose by glucometer", unit: "mmol/L", min: 0.5, max: 40, isLaboratory: true },
  glucoseMass: { code: "41653-7", name: "Glucose by glucometer", unit: "mg/dL", min: 10, max: 700, isLaboratory: true },
  oxygen: { code: "59408-5", name: "Oxygen saturation", unit: "%", min: 50, max: 100 },
};

/** NaN unless it is a plain number, with a point or a comma. @param {string} text */
export const typedNumber = (text) => (/^\d+([.,]\d{1,2})?$/.test(text) ? Number(text.replace(",", ".")) : Number.NaN);

/** @param {string} code @param {string} display */
const loinc = (code, display) => ({ coding: [{ system: "http://loinc.org", code, display }] });

/** Without its subject and time. @param {string} measure @param {number[]} values two for blood pressure */
export function observationOf(measure, values) {
  const { code, name, unit, isLaboratory } = MEASURES[measure];
  const [first, second] = values.map((value) => ({
    valueQuantity: { value, unit, system: "http://unitsofmeasure.org", code: unit },
  }));
  const component = [
    { code: loinc("8480-6", "Systolic blood pressure"), ...first },
    { code: loinc("8462-4", "Diastolic blood pressure"), ...second },
  ];
  const system = "http://terminology.hl7.org/CodeSystem/observation-category";
  return {
    resourceType: "Observation",
    status: "final",
    category: [{ coding: [{ system, code: isLaboratory ? "laboratory" : "vital-signs" }] }],
    code: loinc(code, name),
    ...(second ? { component } : first),
  };
}
