// A patient's records as their owner and their clinicians see them: their order, titles and marks, and the form that adds one.

import { h } from "./dom.js";
import { isReplaced } from "./entries/replacing.js";
import { choice, field, form, lines } from "./forms.js";
import { shownTitle } from "./health/stored-titles.js";
import { titlesRevision } from "./health/titles.js";
import { tag } from "./parts.js";
import { all, CONTENT_BYTES_MAX, utf8 } from "./sdk.js";
import { go } from "./shell.js";
import { day, isoDay, t } from "./texts.js";
import { Mistake } from "./trouble.js";
import { prefilledFromFile } from "./uploads.js";
import { KINDS } from "./words.js";

/** @import { Listed } from "./sdk.js" */
/** @import { Session } from "./session.js" */

/** Kinds of records that have a place of their own: the patient's name, and what is written in Messages. */
export const PROFILE = "profile";
export const MESSAGE = "message";
/** These are shown on the pages Visits, Patient card, Research and Monitoring. */
const SERVICE_KINDS = ["appointment", "confirmation", "study", "telemetry"];

/** What the caller may open of a patient, with cards, the newest first. @param {Session} me @param {string} patient */
export async function chartOf(me, patient) {
  const records =
    patient === me.id
      ? (await Promise.all([all(me.contracts.records.listMine), titlesRevision(me)]))[0]
      : await me.readableOf(patient);
  const chart = sorted(await me.withCards(records));
  await learnNames(me, patient, chart);
  return chart;
}

/** The newest first. @param {Listed[]} records */
export const sorted = (records) =>
  records
    .map((record) => ({ record, at: Date.parse(recordDay(record)) }))
    .sort((a, b) => b.at - a.at || b.record.created - a.record.created)
    .map((it) => it.record);

/** Takes the patient's name from their profile, unless a hospital's name for them is known. @param {Session} me @param {string} patient @param {Listed[]} records */
export async function learnNames(me, patient, records) {
  const profiles = records
    .filter((it) => isProfile(it) && it.status === "active")
    .sort((a, b) => b.created - a.created);
  const name = profiles[0]?.card?.title ?? "";
  if (patient === me.id && me.name !== name) await me.remember({ name });
  if (patient !== me.id && !me.kept.names?.[patient]) await rememberNames(me, profiles);
}

/** Keeps the names in these records for as long as the records may be read. @param {Session} me @param {Listed[]} records the newest first */
export async function rememberNames(me, records) {
  const named = records.filter(isProfile).reverse();
  const names = Object.fromEntries(
    named.map(({ owner, id, card }) => [owner, { name: card?.title ?? "", record: id }]),
  );
  if (named.length) await me.remember({ names: { ...me.kept.names, ...names } });
}

/** @param {Listed} record */
const isProfile = (record) => record.card?.kind === PROFILE && record.author === record.owner;

/** As its writer wrote it: else it is a record like any, whose page says who changed it. @param {Listed} record */
export const isMessage = ({ card, retitled, version }) => card?.kind === MESSAGE && !retitled && version === 1;

/** @param {Listed} record */
export const isDocument = (record) =>
  !isMessage(record) && !isProfile(record) && (record.retitled || !SERVICE_KINDS.includes(record.card?.kind ?? ""));

/** What a reader should know before they believe it. @param {Listed} record @param {Listed[]} [chart] */
export const marksOf = (record, chart = []) => [
  record.status !== "active" &&
    (isReplaced(record, chart) ? tag(t("Earlier version"), "plain") : tag(t("Withdrawn"), "warn")),
  record.lost && tag(t("Permanently lost"), "danger"),
  record.version > 1 && tag(t("Updated"), "plain"),
  record.retitled && tag(t("Renamed by the patient"), "plain"),
  record.hidden && tag(t("Hidden"), "plain"),
];

/** @param {Listed} record */
export const titleOf = (record) =>
  record.card ? shownTitle(record.card) : t("Untitled document from {day}", { day: day(record.created) });

/** @param {Session} me @param {string} patient */
export function addForm(me, patient) {
  const fields = [
    field(t("File or photo"), "file", { type: "file", required: false }),
    lines(t("Or type the text"), "text", { required: false }),
    field(t("Title"), "title", { maxlength: 200, dir: "auto" }),
    choice(t("Type"), "kind", Object.entries(KINDS)),
    field(t("Date"), "date", { type: "date", value: isoDay(me.now()) }),
  ];
  const adding = form(fields, t("Add document"), async (typed) => {
    const [file, text] = [typed.file("file"), typed.text("text")];
    if (!file === !text) throw new Mistake(t("Either choose a file or type a text."));
    const card = {
      title: oneLine(typed.text("title")),
      kind: typed.text("kind"),
      date: typed.text("date"),
      source: file && oneLine(file.name),
    };
    const { id } = await me.person.records.add(file ? await bytesOf(file) : utf8(text), { patient, card });
    go(await storedNotice(me, id, t("The document was added.")));
  });
  return prefilledFromFile(adding);
}

/** A clinician who may not read the chart needs the id to withdraw the record. @param {Session} me @param {string} id @param {string} text */
export async function storedNotice(me, id, text) {
  const mayRead =
    me.role !== "practitioner" ||
    (await me.contracts.consent.check(id, "TREAT").catch(() => undefined))?.decision === "permit";
  return [
    text,
    !mayRead && h("small", {}, t("You cannot open it. To withdraw it you need its record ID: {id}", { id })),
  ];
}

/** As much as a card takes. @param {string} words */
export function oneLine(words) {
  const letters = [...words.replace(/[\s\p{Cc}]+/gu, " ")];
  return letters.length > 200 ? `${letters.slice(0, 199).join("")}…` : letters.join("");
}

/** @param {File} file @param {number} [most] bytes */
export async function bytesOf(file, most = CONTENT_BYTES_MAX) {
  if (!file.size) throw new Mistake(t("This file is empty. Choose another one."));
  if (file.size > most) throw new Mistake(t("The file is too large. The limit is {size} MB.", { size: most >> 20 }));
  return new Uint8Array(await file.arrayBuffer());
}

/** `YYYY-MM-DD`: the day that it is about, or else the day when it was stored. @param {Listed} record */
export const recordDay = (record) => record.card?.date ?? isoDay(record.created);

/** A FHIR reference. @param {string} value the person's id */
export const personReference = (value) => ({ identifier: { system: "urn:carecord:person", value } });
