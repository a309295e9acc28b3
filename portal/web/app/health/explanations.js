// What the most common tests measure, in a sentence or two. No sentence judges a patient's own value.

import { LOINC } from "../../../../sdk/javascript/src/care/tables.js";
import { t } from "../texts.js";

/** @import { Entry } from "./model.js" */

/** The LOINC codes, the whole names, and the explanation. @type {[string, RegExp, string][]} */
const TESTS = [
  [
    "718-7 20509-6 59260-0",
    /^(ha?emoglobin|hämoglobin|hgb|hb)$/i,
    t("Haemoglobin carries oxygen in the blood. A low value is called anaemia."),
  ],
  [
    "4544-3 20570-8",
    /^(ha?ematocrit|hämatokrit|hct)$/i,
    t("Haematocrit is the share of the blood that consists of red cells."),
  ],
  ["789-8 26453-1", /^(red blood cells?( count)?|rbc)$/i, t("Red blood cells carry oxygen through the body.")],
  [
    "6690-2 26464-8",
    /^(white blood cells?( count)?|wbc)$/i,
    t("White blood cells fight infections. Their number changes with infections, inflammation and some medicines."),
  ],
  ["777-3 26515-7", /^(platelets?( count)?|thrombozyten)$/i, t("Platelets help the blood to clot.")],
  [
    "4548-4 17856-6 59261-8",
    /^(hba1c|ha?emoglobin a1c)$/i,
    t("HbA1c shows the average blood sugar of the last two to three months."),
  ],
  [
    "2345-7 2339-0 1558-6 14749-6 15074-8 14743-9 41653-7",
    /^(blood (sugar|glucose)|blutzucker)$/i,
    t("This is the sugar in the blood at the time of the test. It rises after a meal."),
  ],
  [
    "2160-0 38483-4 14682-9",
    /^(serum creatinine)$/i,
    t("Creatinine is a waste product that the kidneys remove. It rises when they filter less well."),
  ],
  [
    "33914-3 48642-3 48643-1 62238-1 98979-8",
    /^(egfr \(ckd-epi\)|estimated gfr)$/i,
    t("The eGFR estimates how well the kidneys filter the blood."),
  ],
  [
    "3094-0 6299-2 22664-7",
    /^(bun|urea)$/i,
    t("Urea is a waste product of protein. It depends on the kidneys, and on what you eat and drink."),
  ],
  [
    "2823-3 6298-4",
    /^(potassium|kalium)$/i,
    t("Potassium is a salt that the heart, muscles and nerves need. The kidneys and some medicines affect it."),
  ],
  ["2951-2 2947-0", /^(sodium|natrium)$/i, t("Sodium is a salt that shows the body's balance of water.")],
  ["17861-6 49765-1 2000-8", /^(calcium|kalzium)$/i, t("Calcium is a mineral that bones, muscles and nerves need.")],
  [
    "2093-3 14647-2",
    /^((total )?cholesterol|cholesterin)$/i,
    t("Cholesterol is a fat in the blood. It helps to estimate the risk of heart disease and stroke."),
  ],
  [
    "2089-1 13457-7 18262-6 22748-8 39469-2",
    /^(ldl( cholesterol)?)$/i,
    t("LDL is the kind of cholesterol that can build up in the arteries."),
  ],
  [
    "2085-9 14646-4",
    /^(hdl( cholesterol)?)$/i,
    t("HDL is the kind of cholesterol that carries fat away from the arteries."),
  ],
  [
    "2571-8 14927-8",
    /^(triglycerides?)$/i,
    t("Triglycerides are fats in the blood. They rise after meals and with alcohol."),
  ],
  [
    "1742-6 1920-8 2324-2 6768-6",
    /^(alt|ast|ggt|alkaline phosphatase)$/i,
    t("This enzyme helps to check the liver. Other organs and medicines can also affect it."),
  ],
  [
    "3016-3 11580-8",
    /^(tsh)$/i,
    t("TSH is the hormone that controls the thyroid. It usually rises when the thyroid is underactive."),
  ],
  [
    "1988-5 30522-7",
    /^(crp|c-reactive protein)$/i,
    t("CRP rises with inflammation or infection anywhere in the body."),
  ],
  [
    "6301-6 34714-6",
    /^(inr)$/i,
    t("The INR shows how long the blood takes to clot. It guides the dose of medicines such as warfarin."),
  ],
  [
    "787-2 30428-7",
    /^(mcv)$/i,
    t("The MCV is the average size of the red blood cells. It helps to find the cause of anaemia."),
  ],
  ["785-6 786-4 28539-5 28540-3", /^(mchc?)$/i, t("This shows how much haemoglobin the red blood cells contain.")],
  ["788-0 21000-5 30385-9", /^(rdw)$/i, t("The RDW shows how much the red blood cells differ in size.")],
  [
    "751-8 770-8 26499-4 26511-6 731-0 736-9 26474-7 26478-8 742-7 5905-5 26484-6 26485-3 711-2 713-8 26449-9 26450-7 704-7 706-2 26444-0 30180-4",
    /^((neutro|eosino|baso)phils|(lympho|mono)cytes)$/i,
    t("This is one kind of white blood cell. The kinds fight different infections, and some rise with allergies."),
  ],
  [
    "1751-7 61151-7 2885-2",
    /^(albumin|total protein|protein total)$/i,
    t("Proteins in the blood reflect nutrition, and how the liver and the kidneys work."),
  ],
  [
    "1975-2 14631-6 1968-7",
    /^((total )?bilirubin( total)?)$/i,
    t("Bilirubin comes from old red blood cells, and the liver removes it. A high level turns the skin yellow."),
  ],
  [
    "2075-0 2069-3 2028-9 20565-8 1963-8 33037-3 10466-1",
    /^(chloride|bicarbonate|anion gap)$/i,
    t("This helps to check the balance of salts and acids in the blood."),
  ],
  ["3084-1 14933-6", /^(urate|uric acid|harnsäure)$/i, t("Uric acid is a waste product. Its crystals cause gout.")],
  [
    "2132-9 14685-2 2284-8 14732-2",
    /^((vitamin )?b12|folate|folsäure)$/i,
    t("The body needs this vitamin to make blood cells, and for the nerves."),
  ],
  ["1989-3 62292-8 14635-7", /^(vitamin d)$/i, t("Vitamin D helps the body to take up calcium for the bones.")],
  [
    "3024-7 14920-3",
    /^(free t4|ft4)$/i,
    t("Free T4 is the main hormone of the thyroid. It is read together with the TSH."),
  ],
  ["2857-1", /^(psa)$/i, t("PSA is made by the prostate. Age, enlargement, inflammation and cancer can all raise it.")],
  [
    "10839-9 6598-7 67151-1 89579-7",
    /^(troponin( [it])?)$/i,
    t("Troponin enters the blood when the heart muscle is strained or damaged."),
  ],
  [
    "30934-4 33762-6",
    /^((nt-pro)?bnp)$/i,
    t("The heart releases this hormone when it is under strain. It helps to assess heart failure."),
  ],
  [
    "44261-6",
    /^(phq-9( total score)?)$/i,
    t("The PHQ-9 scores symptoms of depression in the last two weeks, from 0 to 27. It is not a diagnosis."),
  ],
  ["2276-4", /^(ferritin)$/i, t("Ferritin shows how much iron the body has in store.")],
  [
    "85354-9 55284-4 8480-6 8462-4",
    /^(blood pressure|blutdruck)$/i,
    t("The upper value is the pressure in the arteries while the heart beats, and the lower one between two beats."),
  ],
  [
    "39156-5",
    /^(bmi|body mass index)$/i,
    t("The body mass index relates weight to height. It does not tell muscle from fat."),
  ],
  ["59408-5 2708-6", /^(oxygen saturation|spo2)$/i, t("This shows how much oxygen the blood carries.")],
];

/** A name counts only without a LOINC code, which may tell urine from blood. @param {Entry} entry */
export function explanationOf({ name, codes = [] }) {
  const own = codes.filter(({ system }) => system === LOINC).map(({ code }) => code);
  const found = TESTS.find(([known, names]) =>
    own.length ? known.split(" ").some((code) => own.includes(code)) : names.test(name.replace(/ (level|lvl)$/i, "")),
  );
  return found?.[2];
}
