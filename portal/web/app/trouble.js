// What went wrong, in words for people, with the code for those whom they ask.

import { h } from "./dom.js";
import { t } from "./texts.js";

/** @import { CarecordError } from "./sdk.js" */

/** What somebody typed will not do; the message is ready to be shown. */
export class Mistake extends Error {}

/** @param {unknown} thrown */
export function told(thrown) {
  if (thrown instanceof Mistake) return [thrown.message];
  const { code, message, unsure, effect } = /** @type {CarecordError} */ (thrown);
  if (typeof code !== "string")
    return [navigator.onLine ? t("That did not work.") : t("There is no network."), h("small", {}, message)];
  const sentence = unsure
    ? t("The connection broke, and this may or may not have been done. Look before you repeat it.")
    : sentences()[code];
  const rest = effect === "partial" && !unsure && ` ${t("Part of this was done. Repeat it to finish the rest.")}`;
  const more = code === "CR-POR-011" && h("a", { href: "#/trust" }, t("What this means"));
  return [
    sentence ?? t("That did not work."),
    rest,
    more && " ",
    more,
    h("small", { lang: "en" }, `${code}: ${message}`),
  ];
}

/** @returns {Record<string, string>} */
const sentences = () => ({
  "CR-GW-001": t("The network cannot be reached. Try again when it is back."),
  "CR-GW-008": t("Too many people are here at once. Try again in a minute."),
  "CR-POR-002": t("Too many people are here at once. Try again in a minute."),
  "CR-POR-003": t("This code or link is wrong, used or too old."),
  "CR-POR-004": t("No more can be done with this number today."),
  "CR-POR-005": t("Nobody has signed up here with these words."),
  "CR-POR-009": t("This link does not open, or no more. Ask for a new one."),
  "CR-POR-010": t("The passcode is wrong."),
  "CR-POR-011": t("The hospitals' certificates are not those that this browser has remembered. Tell your hospital."),
  "CR-POR-012": t("This account was closed. Ask your organisation."),
  "CR-VLT-001": t("The answer could not be confirmed by two organisations, so it was not used."),
  "CR-PAS-001": t("This is no passport, or a damaged one."),
  "CR-PAS-002": t("Not valid: its issuer is not trusted."),
  "CR-PAS-003": t("Not valid: it was changed after it was signed."),
  "CR-PAS-004": t("Not valid at this time."),
  "CR-PAS-005": t("Not valid: it was revoked."),
  "CR-PAS-006": t("The list of issuers has a fault."),
  "CR-PAS-007": t("No passport was made."),
  "CR-VLT-031": t("You may not open this record. The patient can see that you tried."),
  "CR-CC-022": t("Your account is not active. Ask your organisation."),
  "CR-CC-025": t("You are not named for emergencies."),
  "CR-CC-027": t("Your hospital has not vouched for you in this specialty."),
  "CR-CC-030": t("There is no such thing, or you may not see it."),
  "CR-CC-040": t("This was done already."),
  "CR-CC-050": t("This cannot be done now. It may have been done already, elsewhere."),
  "CR-CC-051": t("Others have waited longer. Take one of them, or give a reason."),
  "CR-CC-052": t("The law keeps this record for now. You can hide it."),
  "CR-CC-053": t("An order keeps this record for now. You can hide it."),
  "CR-CC-062": t("There is not enough in your account. Registrars issue money."),
});
