// Display names for the ledger's enumerations.

import { t } from "./texts.js";

/** @typedef {Record<string, string>} Words */

/** An unknown value is shown unchanged. @param {Words} words @param {string | null | undefined} word */
export const said = (words, word) => (word && Object.hasOwn(words, word) ? words[word] : (word ?? ""));

/** @type {Words} */
export const ROLES = {
  patient: t("Patient"),
  practitioner: t("Clinician"),
  insurer: t("Claims handler"),
  researcher: t("Researcher"),
  auditor: t("Auditor"),
  regulator: t("Ethics board or regulator"),
  "hospital-admin": t("Registrar"),
  operator: t("Operator"),
  device: t("Device"),
  "storage-provider": t("Storage provider"),
};

/** @type {Words} */
export const KINDS = {
  note: t("Note"),
  result: t("Test result"),
  letter: t("Letter"),
  image: t("Image"),
  prescription: t("Prescription"),
  vaccination: t("Vaccination"),
};

/** Includes the kinds that the upload form does not offer. @type {Words} */
export const ALL_KINDS = {
  ...KINDS,
  passport: t("Health credential"),
  visit: t("Visit"),
  patient: t("Personal details"),
  referral: t("Referral"),
  allergy: t("Allergy"),
  condition: t("Condition"),
  appointment: t("Appointment"),
  study: t("Study"),
  telemetry: t("Device readings"),
};

/** @type {Words} */
export const PURPOSES = {
  TREAT: t("for treatment"),
  ETREAT: t("in an emergency"),
  HPAYMT: t("for billing"),
  HOPERAT: t("for hospital operations"),
  HRESCH: t("for research"),
  PATRQT: t("at the patient's request"),
};

/** @type {Words} */
export const MODES = { "in-person": t("In person"), video: t("Video call"), phone: t("Phone call") };

/** @type {Words} */
export const SPECIALTIES = {
  general: t("General practice"),
  internal: t("Internal medicine"),
  cardiology: t("Cardiology"),
  endocrinology: t("Endocrinology and diabetes"),
  gastro: t("Gastroenterology"),
  nephrology: t("Kidney medicine"),
  pulmonology: t("Respiratory medicine"),
  rheumatology: t("Rheumatology"),
  oncology: t("Oncology"),
  surgery: t("Surgery"),
  orthopaedics: t("Orthopaedics"),
  urology: t("Urology"),
  vascular: t("Vascular surgery"),
  neurology: t("Neurology"),
  psychiatry: t("Psychiatry"),
  paediatrics: t("Paediatrics"),
  gynaecology: t("Gynaecology"),
  dermatology: t("Dermatology"),
  eyes: t("Ophthalmology"),
  "ear-nose": t("Ear, nose and throat"),
};
