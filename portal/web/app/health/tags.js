// The marks beside an entry: its status, and anything that should make a reader doubt it.

import { tag } from "../parts.js";
import { isoDay, t } from "../texts.js";
import { mayApply } from "./topics.js";

/** @import { View } from "./entry.js" */
/** @import { Component, Entry } from "./model.js" */

const ROUTINE_STATUSES = ["active", "current", "final", "finished", "completed"];
const CAN_END = /^(Medication|Condition|Allergy|CarePlan|ServiceRequest)/;

/** Whether its status tells a reader nothing new. For a medication, "completed" means that it has ended. @param {Entry} entry */
export const hasRoutineStatus = ({ type, statusCode }) =>
  ROUTINE_STATUSES.includes(statusCode) && !(statusCode === "completed" && type.startsWith("Medication"));

/** A year or a month has passed only when it is over. @param {unknown} end */
export const hasPassed = (end) => typeof end === "string" && end < isoDay(Date.now() / 1000).slice(0, end.length);

/** @param {View} view @param {Entry} entry */
export const tagsOf = ({ health, isStatusExplained }, entry) => [
  !(isStatusExplained && lacksStatus(entry)) && statusTag(entry),
  entry.danger && tag(entry.danger === "high" ? t("Very high") : t("Very low"), "danger"),
  entry.certainty && !entry.isConfirmed && !entry.isPlaceholder && tag(entry.certainty, "warn"),
  ...(mayApply(entry) ? cautions(entry) : []),
  health && entry.sources.every((it) => it.role !== "practitioner") && tag(t("Self-reported"), "plain"),
  health && entry.sources.every((it) => health.byId.get(it.record)?.hidden) && tag(t("Hidden"), "plain"),
];

/** @param {Entry} entry */
const cautions = (entry) => [
  entry.isUrgent && tag(t("Urgent"), "warn"),
  entry.isHighRisk && tag(t("High risk"), "danger"),
  entry.conflicts && tag(t("Records disagree"), "warn"),
  entry.isProposal && tag(t("Only proposed"), "warn"),
  entry.isReportedByPatient && tag(t("Reported by the patient")),
  ageTag(entry),
];

/** Why a medicine that nobody has ended may no longer be in use. Age alone is no reason, so it gives only the year. @param {Entry} entry */
export function ageTag(entry) {
  if (hasPassed(entry.validUntil)) return tag(t("Prescription has expired"), "warn");
  if (entry.mayHaveRunOut && !entry.isProhibition) return tag(t("May have ended"), "warn");
  const isOld = !!entry.oldYear && !entry.isDenial && !entry.isProhibition;
  return isOld && tag(t("Dated {year}", { year: `${entry.oldYear}` }), "plain");
}

/** Whether the source does not say if it still applies. @param {Entry} entry */
export const lacksStatus = ({ type, status, statusCode, phase, isDenial }) =>
  CAN_END.test(type) && !isDenial && phase === "unknown" && (!status || statusCode === "unknown");

/** @param {Entry} entry */
function statusTag(entry) {
  const canEnd = CAN_END.test(entry.type);
  if (entry.isPlaceholder) return tag(t("No information was recorded"), "plain");
  if (entry.isDenial && (!entry.status || entry.statusCode === "unknown")) return false;
  if (entry.statusCode === "unknown") return tag(t("Status unknown"), "plain");
  if (!entry.status) return canEnd && entry.phase === "unknown" && tag(t("Status not recorded"), "plain");
  if (entry.isProhibition) return tag(entry.status, mayApply(entry) ? "danger" : "plain");
  // An entry that its course, list or document has ended may still be called active. Its remark says why it is past.
  if (canEnd && !mayApply(entry)) return entry.statusCode !== "active" && tag(entry.status, "plain");
  return !hasRoutineStatus(entry) && tag(entry.status, "warn");
}

/** A value without a mark looks normal, so one that could not be compared with its range says so. @param {Entry | Component} measured @param {string} [name] of a component */
export function flagOf({ flag, critical, isAbnormal, outsideRange, quantity, range, bounds }, name) {
  const named = (/** @type {string} */ text) => (name ? `${name}: ${text}` : text);
  if (flag) return tag(named(flag), critical ? "danger" : isAbnormal ? "warn" : "plain");
  if (outsideRange) return tag(named(outsideRange === "above" ? t("Above range") : t("Below range")), "warn");
  const isCompared = !quantity?.comparator && (bounds.low ?? bounds.high) !== undefined;
  return quantity && range && !isCompared && tag(t("Not compared with the range"), "plain");
}
