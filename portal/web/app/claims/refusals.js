// The claims contract's refusals, by the part of the input that they point at.

import { t } from "../texts.js";
import { Mistake } from "../trouble.js";

/** @import { CarecordError } from "../sdk.js" */

/** @type {[RegExp, string][]} */
const SENTENCES = [
  [/^CR-CC-030 \/claim\/patient$/, t("The patient is not a member of this plan.")],
  [/^CR-CC-040 \/claim\/lines$/, t("These services have already been claimed. Correct the existing claim instead.")],
  [
    /^CR-CC-040 \/filing\/number$/,
    t("Another patient's claim has this number. Void that claim, or use another number."),
  ],
  [/^CR-CC-050 \/filing\/lines$/, t("The plan does not cover the patient on any of these dates.")],
  [/ \/filing\/lines\/\d+$/, t("Check the dates. A service cannot be in the future, or end before it starts.")],
  [
    /^CR-CC-050 \/change\/(from|parent)$/,
    t("The patient already has cover on some of these days. Renew it or change the plan instead."),
  ],
  [/ \/authorisation$/, t("A prior authorisation request for this claim is unanswered. Answer it under Plans first.")],
  [/ \/keys$/, t("Import the file of this patient's previous plan first.")],
  [/ \/payment\/reference$/, t("Enter a bank reference of up to 64 characters, without accents or special symbols.")],
];

/** @param {CarecordError} error */
export function plainly(error) {
  const sentence = SENTENCES.find(([pattern]) => pattern.test(`${error.code} ${error.pointer}`))?.[1];
  return sentence ? new Mistake(sentence) : error;
}

/** For `catch`. @param {CarecordError} error */
export const inPlainWords = (error) => Promise.reject(plainly(error));
