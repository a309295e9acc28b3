// A claim as its insurer, its clinician and its patient see it.

import { codeName } from "./codes.js";
import { h } from "./dom.js";
import { tag } from "./parts.js";
import { Desk } from "./sdk/claims.js";
import { t } from "./texts.js";

/** @import { Claim } from "./model.js" */
/** @import { Session } from "./session.js" */

/** By plan, for as long as the page is open: each has the claims that it has opened. @type {Map<string, Desk>} */
const desks = new Map();

/** None without the plan's file. @param {Session} me @param {string} plan */
export function deskOf(me, plan) {
  const paper = me.kept.plans?.find((it) => it.plan.id === plan);
  if (paper && !desks.has(plan)) desks.set(plan, new Desk(me.person, paper));
  return desks.get(plan);
}

/** @param {Claim} claim */
export const claimName = ({ id }) => t("Claim {number}", { number: id.slice(0, 8) });

/** @param {string} code `system|code` */
export const serviceName = (code) => codeName(code.replace(/\|?[^|]*$/, ""), code.replace(/.*\|/, ""));

/** The ledger also marks a claim as remitted if the insurer's share is zero. @param {Claim} claim */
export const isRemitted = ({ status, outcome, remitted }) => status === "adjudicated" && remitted === outcome;

/** Only the amounts tell a payment from a denial. @param {Claim} claim @param {import("./bills/statements.js").Summary} [decision] */
export function stateOf(claim, decision) {
  if (claim.status === "submitted") return tag(t("In review"));
  if (claim.status === "appealed") return tag(t("Under appeal"), "warn");
  if (!decision) return tag(t("Processed"), "plain");
  if (decision.totals.insurer > 0)
    return isRemitted(claim) ? tag(t("Paid by insurer"), "good") : tag(t("Payment pending"));
  if (!decision.reasons.includes("covered")) return tag(t("Denied"), "warn");
  return tag(decision.reasons.includes("deductible") ? t("Applied to deductible") : t("No insurer payment"), "plain");
}

/** @type {Record<string, string>} */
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
  maximum: t("Out-of-pocket maximum reached"),
};

/** @param {string[]} reasons */
export const reasonsText = (reasons) => reasons.map((it) => REASONS[it] ?? it).join(" · ");

/** @param {Claim} claim */
export function flagsOf({ flags }) {
  const reasons = {
    unsigned: t("The patient has not confirmed the visit."),
    meter: t("The claim bills more minutes than the visit lasted."),
    overlap: t("The clinician was in another visit at the same time."),
  };
  return flags.map((flag) => h("small", {}, reasons[flag]));
}
