// A patient's records as their owner and their clinicians see them: the timeline, and the form that adds to it.

import { filled, h } from "./dom.js";
import { choice, field, form, lines } from "./forms.js";
import { faint, link, row, rows, tag } from "./parts.js";
import { all, CONTENT_BYTES_MAX, utf8 } from "./sdk.js";
import { inside, plain } from "./search.js";
import { go } from "./shell.js";
import { apart, day, t } from "./texts.js";
import { Mistake } from "./trouble.js";
import { ALL_KINDS, KINDS, said } from "./words.js";

/** @import { Listed } from "./sdk.js" */
/** @import { Session } from "./session.js" */

/** Kinds of records that have a place of their own: the patient's name, and what is written in Messages. */
export const PROFILE = "profile";
export const MESSAGE = "message";

/** What the caller may open of a patient, with cards, the newest first. @param {Session} me @param {string} patient */
export async function chartOf(me, patient) {
  const records =
    patient === me.id
      ? await all(me.contracts.records.listMine)
      : (await me.readable()).filter((it) => it.owner === patient);
  const chart = (await me.withCards(records)).sort(
    (a, b) => dateOf(b).localeCompare(dateOf(a)) || b.created - a.created,
  );
  if (patient !== me.id) await rememberNames(me, chart);
  else if (me.name !== nameIn(chart)) await me.remember({ name: nameIn(chart) });
  return chart;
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

/** What the patient calls themselves. @param {Listed[]} chart */
const nameIn = (chart) => chart.find((it) => isProfile(it) && it.status === "active")?.card?.title ?? "";

/** As its writer wrote it: else it is a record like any, whose page says who changed it. @param {Listed} record */
export const isMessage = ({ card, retitled, version }) => card?.kind === MESSAGE && !retitled && version === 1;

/** @param {Listed} record */
export const isDocument = (record) => !isMessage(record) && !isProfile(record);

/** What a reader should know before they believe it. @param {Listed} record */
export const marksOf = ({ status, hidden, version, retitled }) => [
  status !== "active" && tag(t("Entered in error"), true),
  version > 1 && tag(t("Changed later"), true),
  retitled && tag(t("Title by the patient")),
  hidden && tag(t("Hidden")),
];

/** @param {Listed} record */
export const titleOf = (record) => record.card?.title ?? t("Record of {day}", { day: day(record.created) });

/** @param {Session} me @param {Listed} record */
export function recordRow(me, record) {
  const { id, card } = record;
  const beneath = [day(dateOf(record)), said(ALL_KINDS, card?.kind), apart(card?.source ?? ""), me.authorOf(record)];
  return row(link(`#/record/${id}`, titleOf(record)), beneath, marksOf(record));
}

/** @param {Session} me @param {Listed[]} chart @param {string} none */
export function timeline(me, chart, none) {
  const [documents, found] = [chart.filter(isDocument), h("div", { class: "card" })];
  const show = (/** @type {Listed[]} */ some, /** @type {string} */ otherwise, unread = 0, unopened = 0) =>
    filled(
      found,
      rows(some, (record) => recordRow(me, record), otherwise),
      unread > 0 && faint(t("Not searched, as they are no text: {count}", { count: unread })),
      unopened > 0 && faint(t("Not searched, as they could not be opened: {count}", { count: unopened })),
    );
  const input = (/** @type {Event} */ event) => {
    const words = plain(/** @type {HTMLInputElement} */ (event.target).value.trim());
    const fits = (/** @type {Listed} */ { card }) =>
      plain(`${card?.title} ${card?.source} ${said(ALL_KINDS, card?.kind)}`).includes(words);
    show(documents.filter(fits), words ? t("No title has these words.") : none);
  };
  const help = t("Searching inside opens each record, and the patient's trail says so.");
  const search = field(t("Search the titles"), "search", { type: "search", input }, help);
  const deeply = form([search], t("Search inside the records"), async (typed) => {
    const { found, unread, unopened } = await inside(me, documents, typed.text("search"));
    show(found, t("No record has these words."), unread, unopened);
  });
  show(documents, none);
  return [documents.length > 0 && deeply, found];
}

/** @param {Session} me @param {string} patient */
export function addForm(me, patient) {
  const fields = [
    field(t("Title"), "title", { maxlength: 200, dir: "auto" }),
    choice(t("Kind"), "kind", Object.entries(KINDS)),
    field(t("Date"), "date", { type: "date", value: new Date(1000 * me.now()).toLocaleDateString("sv") }),
    field(t("File or photo"), "file", { type: "file", required: false }),
    lines(t("Or write it here"), "text", { required: false }),
  ];
  return form(fields, t("Add the record"), async (typed) => {
    const [file, text] = [typed.file("file"), typed.text("text")];
    if (!file === !text) throw new Mistake(t("Choose a file or write a text: one of the two."));
    const card = {
      title: typed.text("title"),
      kind: typed.text("kind"),
      date: typed.text("date"),
      source: file && oneLine(file.name),
    };
    const { id } = await me.person.records.add(file ? await bytesOf(file) : utf8(text), { patient, card });
    // A clinician who may not read the chart needs the id to withdraw the record.
    go([t("The record is stored."), me.role === "practitioner" && h("small", {}, `${t("The record's id")}: ${id}`)]);
  });
}

/** As much as a card takes. @param {string} words */
export function oneLine(words) {
  const letters = [...words.replace(/[\s\p{Cc}]+/gu, " ")];
  return letters.length > 200 ? `${letters.slice(0, 199).join("")}…` : letters.join("");
}

/** @param {File} file @param {number} [most] bytes */
export async function bytesOf(file, most = CONTENT_BYTES_MAX) {
  if (file.size > most) throw new Mistake(t("The file is too large: {size} MB at most.", { size: most >> 20 }));
  return new Uint8Array(await file.arrayBuffer());
}

/** @param {Listed} record */
const dateOf = (record) => record.card?.date ?? new Date(1000 * record.created).toLocaleDateString("sv");
