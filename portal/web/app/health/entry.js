// One clinical fact as a row: its name, what a reader must know about it, and where it comes from.

import { h } from "../dom.js";
import { fileShown, noteText } from "../files.js";
import { actions, faint, link, onDemand, tag } from "../parts.js";
import { attachmentBytes, isAbnormal, isProhibition, resourceOf } from "../sdk/care.js";
import { apart, t, writtenDay } from "../texts.js";

/** @import { Child } from "../dom.js" */
/** @import { Attachment, Component, Entry, Source } from "../sdk/care.js" */
/** @import { Health } from "./load.js" */
/**
 * Without `health` there are no ledger sources, as for a file from a shared link.
 * @typedef {{ health?: Health, actionsFor?(entry: Entry): Child, isBrief?: boolean }} View `isBrief` leaves out routine details
 */

/** Statuses that tell a reader nothing new. For a medication, "completed" means that it has ended. */
const ROUTINE_STATUSES = ["active", "current", "final", "finished", "completed"];
const ROUTINE_DETAILS = ["coded as", "category", "type", "class", "context"];

/** @param {Entry} entry */
export const mayApply = ({ phase }) => phase === "current" || phase === "unknown";

/** When it happened, or else when it was recorded. @param {Entry} entry */
export const dateOf = (entry) => entry.date ?? entry.sources.find((it) => it.date)?.date ?? "";

/** @param {View} view @param {Entry} entry */
export const entryRow = (view, entry) => h("li", {}, entryBody(view, entry), actions(view.actionsFor?.(entry)));

/** @param {View} view @param {Entry} entry */
export const entryBody = (view, entry) =>
  h(
    "div",
    { class: "entry" },
    h("div", { class: "entry-name" }, h("strong", { dir: "auto" }, entry.name), tagsOf(view, entry)),
    doseOf(entry),
    entry.reactions?.map((reaction) => h("p", {}, t("Reaction: {reaction}", { reaction }))),
    readings(entry),
    particulars(view, entry),
    h("small", {}, entry.date && `${writtenDay(entry.date)} · `, sourcesOf(view, entry)),
  );

/** Attachments and all remaining clinical fields. @param {View} view @param {Entry} entry */
export function particulars(view, entry) {
  const details = entry.details?.filter(
    (it) => !it.technical && !(view.isBrief && ROUTINE_DETAILS.includes(it.key ?? "")),
  );
  return [
    ...(entry.attachments ?? []).map((it) => attached(it, entry.name)),
    ...(details ?? []).map(({ label, text }) =>
      h("p", { class: "entry-detail" }, h("span", { class: "faint" }, `${label}: `), h("bdi", {}, text)),
    ),
    entry.flaws && h("small", {}, t("This entry arrived with formatting errors. Check it against the original.")),
  ];
}

/** @param {View} view @param {Entry} entry */
export function tagsOf({ health }, entry) {
  const resource = resourceOf(entry);
  const isConfirmed = /"confirmed"/.test(JSON.stringify(resource.verificationStatus ?? ""));
  const isLay = health && entry.sources.every((it) => it.role !== "practitioner");
  return [
    statusTag(entry),
    entry.certainty && !isConfirmed && tag(entry.certainty, "warn"),
    resource.criticality === "high" && mayApply(entry) && tag(t("High risk"), "danger"),
    isLay && tag(t("Self-reported"), "plain"),
    health && entry.sources.every((it) => health.byId.get(it.record)?.hidden) && tag(t("Hidden"), "plain"),
  ];
}

/** @param {Entry} entry */
function statusTag(entry) {
  const { status, clinicalStatus } = resourceOf(entry);
  const canEnd = /^(Medication|Condition|Allergy|CarePlan|ServiceRequest)/.test(entry.type);
  if (!entry.status) return canEnd && entry.phase === "unknown" && tag(t("Status not recorded"), "warn");
  if (isProhibition(entry)) return tag(entry.status, mayApply(entry) ? "danger" : "plain");
  if (canEnd && !mayApply(entry)) return tag(entry.status, "plain");
  return !ROUTINE_STATUSES.includes(status ?? clinicalStatus?.coding?.[0]?.code) && tag(entry.status, "warn");
}

/** @param {Entry} entry */
function doseOf(entry) {
  if (entry.dose) return entry.dose.map((it) => h("p", { class: "dose", dir: "auto" }, it));
  return (
    entry.type === "MedicationRequest" && mayApply(entry) && !isProhibition(entry) && faint(t("No dose is recorded."))
  );
}

/** The value with the laboratory's flag and range, and the same for each component. @param {Entry} entry */
export const readings = (entry) => [
  reading(entry),
  ...(entry.components ?? []).map((it) => reading(it, it.name, it.remark)),
];

/** @param {Entry | Component} measured @param {string} [name] @param {string} [remark] */
function reading(measured, name, remark) {
  const { value, quantity, range } = measured;
  const flag = flagOf(measured);
  if (!value && !flag && !name) return undefined;
  return h(
    "span",
    { class: "reading" },
    name && `${name}: `,
    h(quantity ? "strong" : "span", { dir: "auto" }, value),
    " ",
    flag,
    h("small", {}, [range && t("Reference range: {range}", { range }), remark].filter(Boolean).join(" · ")),
  );
}

/** @param {Entry | Component} measured */
function flagOf(measured) {
  if (measured.flag) return tag(measured.flag, measured.critical ? "danger" : isAbnormal(measured) ? "warn" : "plain");
  return measured.outsideRange && tag(measured.outsideRange === "above" ? t("Above range") : t("Below range"), "warn");
}

/** Each hospital or lay author once, with a link to their newest record of the fact. @param {View} view @param {Entry} entry */
export function sourcesOf({ health }, entry) {
  const distinct = new Map([...entry.sources].reverse().map((it) => [`${it.role} ${it.organisation}`, it]));
  return [...distinct.values()].flatMap((source, at) => {
    const by =
      source.by &&
      (entry.type === "MedicationRequest" ? t("Prescribed by {name}", { name: source.by }) : apart(source.by));
    const parts = [!entry.date && source.date && writtenDay(source.date), by, health && sourceLink(health, source)];
    return [at > 0 && "; ", ...parts.filter(Boolean).flatMap((it, place) => [place > 0 && " · ", it])];
  });
}

/** @param {Health} health @param {Source} source */
export function sourceName({ me, patient }, { role, organisation }) {
  if (role === "practitioner") return me.organisation(organisation);
  if (role === "representative") return t("Added by a representative");
  return patient === me.id ? t("Added by you") : t("Added by the patient");
}

/** @param {Health} health @param {string} id */
export const recordAddress = ({ purpose }, id) => `#/record/${id}${purpose === "ETREAT" ? "/emergency" : ""}`;

/** @param {Health} health @param {Source} source */
const sourceLink = (health, source) => link(recordAddress(health, source.record), sourceName(health, source));

/** @param {Attachment} attachment @param {string} fallback */
function attached(attachment, fallback) {
  const title = attachment.title ?? fallback;
  if (attachment.text) return noteText(attachment.text);
  if (attachment.absent) return faint(t("The hospital did not send the attachment “{title}”.", { title }));
  return onDemand(t("Open “{title}”", { title }), () => {
    const bytes = attachmentBytes(attachment);
    return bytes ? fileShown(bytes, title) : faint(t("This file is damaged."));
  });
}
