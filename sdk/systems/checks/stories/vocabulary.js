// The drugs, allergens and tests of the stories, with the names and units that the three EHRs use for them.

/**
 * `names` has one name for each EHR. `doses` are in mg. `values` are in the first of the `units`, and the last one
 * is `critical` if the test has such a value.
 * @typedef {{ topic: "drug" | "allergy" | "result", code: string, names: string[], doses?: number[], perDay?: number,
 *   values?: (number | string)[], units?: string[], critical?: number, category?: string, organism?: string }} Item
 */

const drug = (code, names, doses, perDay = 1) => ({ topic: "drug", code, names, doses, perDay });
const allergen = (code, names, category) => ({ topic: "allergy", code, names, category });
const test = (code, names, values, units, more) => ({ topic: "result", code, names, values, units, ...more });

/** With the RxNorm code of the ingredient. @type {Item[]} */
export const DRUGS = [
  drug("11289", ["warfarin", "Coumadin", "WARFARIN SODIUM"], [2, 2.5, 5, 7.5]),
  drug("6809", ["metformin", "Glucophage", "metFORMIN HCl"], [500, 850, 1000], 2),
  drug("29046", ["lisinopril", "Zestril", "LISINOPRIL"], [5, 10, 20, 40]),
  drug("83367", ["atorvastatin", "Lipitor", "Atorvastatin calcium"], [10, 20, 40, 80]),
  drug("10582", ["levothyroxine", "Synthroid", "L-thyroxine"], [0.05, 0.075, 0.1]),
  drug("4603", ["furosemide", "Lasix", "Frusemide"], [20, 40, 80], 2),
];

/** A drug that is also given as eye drops. @type {Item} */
export const STEROID = drug("8638", ["prednisolone", "Millipred", "PREDNISOLONE"], [5, 10, 20]);

/** Drugs that are taken for a fixed number of days. @type {Item[]} */
export const COURSES = [
  drug("723", ["amoxicillin", "Amoxil", "Amoxycillin"], [500, 875], 2),
  drug("3640", ["doxycycline", "Vibramycin", "Doxycycline hyclate"], [100], 2),
];

/** With SNOMED CT codes. @type {Item[]} */
export const ALLERGENS = [
  allergen("764146007", ["Penicillin", "PCN", "PENICILLINS"], "medication"),
  allergen("387494007", ["Codeine", "Codeine phosphate", "CODEINE"], "medication"),
  allergen("387207008", ["Ibuprofen", "Advil", "IBUPROFEN"], "medication"),
  allergen("111088007", ["Latex", "Natural rubber", "LATEX"], "environment"),
  allergen("762952008", ["Peanut", "Groundnut", "PEANUTS"], "food"),
];

/** With LOINC codes. @type {Item[]} */
export const TESTS = [
  test("718-7", ["Hemoglobin", "HGB", "Haemoglobin"], [9.8, 11.2, 12.5, 13.9, 15.1], ["g/dL", "g/dl", "g/L"]),
  test("2160-0", ["Creatinine", "CREAT", "Serum creatinine"], [0.7, 0.9, 1.2, 1.6, 2.1], ["mg/dL", "MG/DL", "mg/L"]),
  test("2823-3", ["Potassium", "POTASSIUM", "Serum potassium"], [3.7, 4.2, 4.9, 6.8], ["mmol/L", "mmol/l", "mmol/L"], {
    critical: 6.8,
  }),
  test("29463-7", ["Body weight", "WT", "Weight"], [68, 70.5, 72, 74.5], ["kg", "kg", "g"], {
    category: "vital-signs",
  }),
];

/** @type {Item} */
export const BLOOD_GROUP = test("882-1", ["ABO and Rh group", "ABO/RH", "Blood group"], ["O neg", "A pos", "B pos"]);
/** @type {Item} */
export const CULTURE = test("630-4", ["Urine culture", "UCX", "Culture of urine"], ["Escherichia coli", "Klebsiella"]);
/** @type {Item} */
export const SUSCEPTIBILITY = test(
  "18955-5",
  ["Nitrofurantoin", "NITRO", "Nitrofurantoin"],
  ["Sensitive", "Resistant"],
);

/** One test of two organisms. @type {Item[]} */
export const ISOLATES = ["Proteus mirabilis", "Serratia marcescens"].map((organism) =>
  test("18895-3", ["Ceftriaxone", "CRO", "Ceftriaxone"], ["Sensitive", "Resistant"], undefined, { organism }),
);

/** @type {Item[]} */
export const ITEMS = [
  ...DRUGS,
  STEROID,
  ...ISOLATES,
  ...COURSES,
  ...ALLERGENS,
  ...TESTS,
  BLOOD_GROUP,
  CULTURE,
  SUSCEPTIBILITY,
];

const SCALES = { mg: 1, mcg: 0.001, ug: 0.001, g: 1e3, kg: 1e6, "mg/l": 1, "mg/dl": 10, "g/l": 1e3, "g/dl": 1e4 };

/** @param {number} value @param {string} from @param {string} to @returns {number} NaN if the units do not convert. */
export function convert(value, from, to) {
  const [source, target] = [from.toLowerCase(), to.toLowerCase()];
  return source === target ? value : Number(((value * SCALES[source]) / SCALES[target]).toPrecision(9));
}
