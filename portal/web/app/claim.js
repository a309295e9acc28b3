// A claim as its insurer, its clinician and its patient see it.

import { canonicalCode } from "../../../sdk/javascript/src/claims/codes.js";
import { currency } from "../../../sdk/javascript/src/claims/currencies.js";
import { dayText } from "../../../sdk/javascript/src/claims/days.js";
import { services } from "../../../sdk/javascript/src/claims/record.js";
import { codeName } from "./codes.js";
import { h } from "./dom.js";
import { tag } from "./parts.js";
import { day, money, t } from "./texts.js";

/** @import { ClaimRecord } from "../../../sdk/javascript/src/claims/record.js" */
/** @import { Claim, ClaimEntry, ClaimExplanation } from "./model.js" */

/** A claim that was filed without a number has its ledger id as one. @param {{ id: string }} claim @param {{ number?: string | null }} [known] */
export const claimName = ({ id }, known) =>
  t("Claim {number}", { number: known?.number && known.number !== id ? known.number : id.slice(0, 8) });

/** @param {string} code `system|code` */
export function serviceName(code) {
  const standard = canonicalCode(code);
  return codeName(standard.replace(/\|?[^|]*$/, ""), standard.replace(/.*\|/, ""));
}

/** A claim can carry one code in several spellings. @param {ClaimRecord["lines"]} lines */
export const serviceNames = (lines) =>
  services(lines).map((codes) => [...new Set(codes.map((it) => serviceName(it.code)))].join(", "));

/** With the currency's own number of decimals. @param {number | bigint} minor @param {string} code */
export function billedMoney(minor, code) {
  try {
    return money(minor, code, currency(code).decimals);
  } catch {
    // CARE is not in ISO 4217.
    return money(minor, code);
  }
}

/** @param {number} days since 1970 */
export const dateOf = (days) => day(dayText(days));

/** @param {(number | null | undefined)[]} days the first and the last */
export const datesOf = (...days) =>
  [...new Set(days)]
    .filter((it) => typeof it === "number")
    .map(dateOf)
    .join(" – ");

/** @param {ClaimExplanation} explanation */
export function serviceDates({ lines }) {
  const days = lines.flatMap((it) => [it.from, it.until]).filter((it) => typeof it === "number");
  return days.length ? datesOf(Math.min(...days), Math.max(...days)) : "";
}

/** Whether it has a decision that is neither provisional nor about to be replaced. @param {ClaimEntry} entry */
export const isFinal = ({ claim, waiting }) => claim.status === "adjudicated" && !waiting;

/** A claim is also settled if the insurer's share is zero. @param {ClaimEntry} entry */
export const isSettled = (entry) => isFinal(entry) && !entry.unsettled.length;

/** @type {Record<ClaimEntry["state"], string>} */
export const STATES = {
  submitted: t("In review"),
  pended: t("On hold"),
  adjudicated: t("Processed"),
  denied: t("Denied"),
  appealed: t("Under appeal"),
  reopened: t("Reopened"),
  voided: t("Voided"),
  closed: t("Closed without payment"),
};

/** Only the amounts tell a payment from a denial. @param {ClaimEntry} entry @param {ClaimExplanation} [explanation] */
export function stateOf({ state, waiting }, explanation) {
  if (["pended", "denied", "appealed", "reopened"].includes(state)) return tag(STATES[state], "warn");
  if (waiting) return tag(STATES.submitted);
  if (state !== "adjudicated" || !explanation) return tag(STATES[state], "plain");
  const { totals, lines, paid } = explanation;
  const isPaid = paid >= totals.insurer;
  if (totals.insurer > 0) return isPaid ? tag(t("Paid by insurer"), "good") : tag(t("Payment pending"));
  if (!lines.some((it) => it.reasons.includes("covered"))) return tag(STATES.denied, "warn");
  return tag(totals.deductible ? t("Applied to deductible") : t("No insurer payment"), "plain");
}

/** @typedef {ClaimExplanation["lines"][0]["reasons"][0]} Reason */
/** @type {Record<Reason, string>} */
const REASONS = {
  late: t("Submitted after the deadline"),
  excluded: t("Excluded by the plan"),
  notCovered: t("Not covered by the plan"),
  outside: t("Out of network"),
  unauthorised: t("No prior authorisation"),
  covered: t("Covered"),
  aboveAllowed: t("Above the allowed amount"),
  copay: t("Copay"),
  deductible: t("Deductible"),
  coinsurance: t("Coinsurance"),
  maximum: t("Out-of-pocket maximum applied"),
  noCoverage: t("Not insured on this date"),
  otherPlan: t("Another plan applies on this date"),
  partlyCovered: t("Cover ended during this service"),
  duplicate: t("Already on another claim"),
  unitsExceeded: t("More units than authorised"),
  otherPayer: t("Another insurer paid first"),
  denied: t("Denied by the insurer"),
  voided: t("Voided"),
  closed: t("Bill withdrawn or deleted"),
};

/** @param {Reason[]} reasons */
export const reasonsText = (reasons) => Array.from(new Set(reasons), (it) => REASONS[it] ?? it).join(" · ");

/** @param {Claim} claim */
export function flagsOf({ flags }) {
  const reasons = {
    unsigned: t("The patient has not confirmed the visit."),
    meter: t("The claim bills more minutes than the visit lasted."),
    overlap: t("The clinician was in another visit at the same time."),
  };
  return flags.map((flag) => h("small", {}, reasons[flag]));
}

/** A bank transfer is in the billing currency, whatever the plan's terms name. @param {{ plan: { terms: { currency: string } }, billed: string }} paper */
export const paidIn = ({ plan, billed }) => (plan.terms.currency === "CARE" ? "CARE" : billed);
