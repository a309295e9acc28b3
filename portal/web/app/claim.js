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

/** @param {Claim} claim */
export function stateOf({ status, outcome, remitted }) {
  const isPaid = status === "adjudicated" && remitted === outcome;
  return tag(
    isPaid ? t("Paid") : { submitted: t("To be decided"), adjudicated: t("Decided"), appealed: t("Appealed") }[status],
  );
}

/** @param {Claim} claim */
export function flagsOf({ flags }) {
  const reasons = {
    unsigned: t("The patient has not confirmed the visit."),
    meter: t("More minutes are claimed than the visit had."),
    overlap: t("The clinician was in another visit at the same time."),
  };
  return flags.map((flag) => h("p", {}, reasons[flag]));
}
