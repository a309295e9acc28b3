// The ledger's fixed words, in people's.

import { t } from "./texts.js";

/** @typedef {Record<string, string>} Words */

/** One that is not known stands as it is. @param {Words} words @param {string | null | undefined} word */
export const said = (words, word) => (word && Object.hasOwn(words, word) ? words[word] : (word ?? ""));

/** @type {Words} */
export const ROLES = {
  patient: t("Patient"),
  practitioner: t("Clinician"),
  insurer: t("Insurer's clerk"),
  researcher: t("Researcher"),
  auditor: t("Auditor"),
  regulator: t("Ethics board or authority"),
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

/** Those that nobody chooses, too. @type {Words} */
export const ALL_KINDS = { ...KINDS, passport: t("Passport"), visit: t("Visit"), patient: t("Personal details") };

/** @type {Words} */
export const PURPOSES = {
  TREAT: t("for treatment"),
  ETREAT: t("in an emergency"),
  HPAYMT: t("for payment"),
  HOPERAT: t("for running the hospital"),
  HRESCH: t("for research"),
  PATRQT: t("at the patient's wish"),
};

/** @type {Words} */
export const MODES = { "in-person": t("In person"), video: t("By video"), phone: t("By telephone") };

/** @type {Words} */
export const SPECIALTIES = {
  general: t("General practice"),
  internal: t("Internal medicine"),
  cardiology: t("Heart"),
  endocrinology: t("Hormones and diabetes"),
  gastro: t("Stomach and bowel"),
  nephrology: t("Kidneys"),
  pulmonology: t("Lungs"),
  rheumatology: t("Rheumatism"),
  oncology: t("Cancer"),
  surgery: t("Surgery"),
  orthopaedics: t("Bones and joints"),
  urology: t("Urology"),
  vascular: t("Blood vessels"),
  neurology: t("Brain and nerves"),
  psychiatry: t("Mental health"),
  paediatrics: t("Children"),
  gynaecology: t("Women's health"),
  dermatology: t("Skin"),
  eyes: t("Eyes"),
  "ear-nose": t("Ear, nose and throat"),
};
