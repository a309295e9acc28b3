// Referrals that a hospital made in its own system. Their state is only what that system has sent.

import { whenBooked } from "../health/appointments.js";
import { shownName } from "../health/names.js";
import { gapsIn } from "../health/notices.js";
import { card, faint, link, row, rows, tag } from "../parts.js";
import { apart, t, writtenDay } from "../texts.js";
import { entryAddress } from "./entry.js";

/** @import { Booked } from "../health/appointments.js" */
/** @import { Health } from "../health/load.js" */
/** @import { Entry } from "../health/model.js" */
/** @import { Tone } from "../parts.js" */

/** By `ServiceRequest.status`. @type {Record<string, [string, Tone]>} */
const STATES = {
  draft: [t("Not sent yet"), "warn"],
  active: [t("Ordered"), "plain"],
  "on-hold": [t("On hold"), "warn"],
  revoked: [t("Cancelled"), "warn"],
  completed: [t("Completed"), "plain"],
};

/** Those that were made in the portal are requests. @param {Health} health @param {Entry} entry */
export const isHospitalReferral = ({ byId }, { referral, sources, isProhibition }) =>
  Boolean(referral) && !isProhibition && sources.every(({ record }) => byId.get(record)?.card?.kind !== "referral");

/** @param {Entry} entry @returns {[string, Tone]} */
export function referralState({ statusCode, status, isProposal }) {
  if (isProposal && statusCode === "active") return [t("Only proposed"), "warn"];
  return Object.hasOwn(STATES, statusCode) ? STATES[statusCode] : [status || t("Status unknown"), "plain"];
}

/** Where it goes, and what has come of it. @param {Health} health @param {Entry} entry */
export function referralFacts({ chart }, entry) {
  const names = new Set(entry.sources.map(({ resource }) => resource));
  const steps = [...chart.other, ...chart.encounters].filter((step) => step.fulfils?.some((name) => names.has(name)));
  const isSilent = !steps.length && entry.statusCode === "active" && !entry.isProposal;
  return [
    entry.referral?.to ? t("To {name}", { name: entry.referral.to }) : t("The receiver is not recorded."),
    entry.date && writtenDay(entry.date),
    ...steps.map(stepText),
    isSilent && t("The hospital has not said whether it was accepted."),
  ];
}

/** @param {Entry} step */
function stepText(step) {
  const state = [step.status, step.businessStatus].filter(Boolean).join(", ") || t("Status unknown");
  if (step.type === "Task") return t("Progress: {state}", { state });
  const moment = step.booking ? whenBooked(/** @type {Booked} */ (step)) : writtenDay(step.date ?? "");
  return t("Visit: {name}", { name: `${moment} (${apart(state)})` });
}

/** Nothing if the chart has none. @param {Health} health */
export function hospitalReferrals(health) {
  const referrals = health.chart.other.filter((entry) => isHospitalReferral(health, entry));
  const isIncomplete = gapsIn(health, /^(ServiceRequest|ReferralRequest)/).length > 0;
  if (!referrals.length) return undefined;
  const referralRow = (/** @type {Entry} */ entry) =>
    row(
      link(entryAddress(health, entry), apart(shownName(entry))),
      referralFacts(health, entry),
      entry.isUrgent && entry.statusCode === "active" && tag(t("Urgent"), "warn"),
      tag(...referralState(entry)),
    );
  return card(
    t("Referrals from your hospital"),
    isIncomplete && faint(t("This page may be incomplete.")),
    rows(referrals, referralRow, ""),
    faint(t("These come from the hospital's own system. Ask the hospital if you have not heard anything.")),
  );
}
