// Faults that converters have made. The judge must find each of them in a chart that is right otherwise.

/** @param {any} chart @param {string} name */
const resultOf = (chart, name) =>
  chart.results
    .flatMap((/** @type {any} */ series) => series.latest)
    .find((/** @type {any} */ entry) => entry.type === "Observation" && entry.name.includes(name));

/** @type {{ name: string, file: string, spoil(chart: any): unknown }[]} */
export const PLANTED = [
  {
    name: "a negated problem that is current",
    file: "problems-patient-does-not-have-diabetes.xml",
    spoil: (chart) => Object.assign(chart.problems[0], { phase: "current", status: "active" }),
  },
  {
    name: "a drug under another's name",
    file: "medications-med-at-bedtime.xml",
    spoil: (chart) => Object.assign(chart.medications[0], { name: "Tylenol" }),
  },
  { name: "a lost allergy", file: "allergies-allergy-to-latex.xml", spoil: (chart) => chart.allergies.pop() },
  { name: "a lost text", file: "results-results-of-co2-test.xml", spoil: (chart) => chart.notes.splice(0) },
  {
    name: "another unit",
    file: "LAB-ORU-1.hl7",
    spoil: (chart) => Object.assign(resultOf(chart, "PLATELETS"), { value: "221 tera.l-1" }),
  },
  { name: "a lost flag", file: "LAB-ORU-1.hl7", spoil: (chart) => delete resultOf(chart, "PLATELETS").flag },
];
