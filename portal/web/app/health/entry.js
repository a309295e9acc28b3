// One clinical fact as a row: its name, what a reader must know about it, and where it comes from.

import { h } from "../dom.js";
import { actions, faint, link } from "../parts.js";
import { apart, t, writtenDay } from "../texts.js";
import { isWritten, writtenParts } from "./documents.js";
import { flagOf, tagsOf } from "./tags.js";
import { mayApply } from "./topics.js";

/** @import { Child } from "../dom.js" */
/** @import { Component, Entry, Source } from "./model.js" */
/** @import { Health } from "./load.js" */
/**
 * Without `health` there are no ledger sources, as for a file from a shared link.
 * @typedef {{ health?: Health, actionsFor?(entry: Entry): Child, isBrief?: boolean }} View `isBrief` leaves out routine details
 */

const ROUTINE_DETAILS = ["coded as", "category", "type", "class", "context", "criticality"];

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
    dateAndSources(view, entry),
  );

/** @param {View} view @param {Entry} entry */
function dateAndSources(view, entry) {
  const sources = sourcesOf(view, entry);
  const separator = sources.some(Boolean) ? " · " : "";
  return h("small", {}, entry.date && `${writtenDay(entry.date)}${separator}`, sources);
}

/** @param {string} text */
const capitalised = (text) => text.charAt(0).toUpperCase() + text.slice(1);

/** Attachments and all remaining clinical fields. @param {View} view @param {Entry} entry */
export function particulars(view, entry) {
  const details = entry.details?.filter(
    (it) => !it.technical && !isWritten(entry, it) && !(view.isBrief && ROUTINE_DETAILS.includes(it.key ?? "")),
  );
  return [
    ...(entry.remarks ?? []).map((it) => h("p", { class: "entry-detail", dir: "auto" }, capitalised(it))),
    ...writtenParts(entry),
    ...(details ?? []).map(({ label, text }) =>
      h("p", { class: "entry-detail" }, h("span", { class: "faint" }, `${label}: `), h("bdi", {}, text)),
    ),
    ...(entry.conflicts ?? []).map((it) => h("p", { class: "entry-detail conflict" }, it)),
    ...(entry.flaws ?? []).map((it) => h("p", { class: "entry-detail conflict" }, it)),
  ];
}

/** @param {Entry} entry */
function doseOf(entry) {
  if (entry.dose) return entry.dose.map((it) => h("p", { class: "dose", dir: "auto" }, it));
  return (
    entry.type === "MedicationRequest" && mayApply(entry) && !entry.isProhibition && faint(t("No dose is recorded."))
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
