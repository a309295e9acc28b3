// Past visits, the newest first, each with what changed and its note.

import { recordDay, titleOf } from "../chart.js";
import { h } from "../dom.js";
import { noteText, plainText } from "../files.js";
import { actions, deferred, faint, link, onDemand, panel, rows } from "../parts.js";
import { entryActions } from "../requests/entry.js";
import { t, writtenDay } from "../texts.js";
import { appointmentsOf } from "./appointments.js";
import { visitChanges } from "./changes-view.js";
import { contentsOf } from "./contents.js";
import { filesOf } from "./document-list.js";
import { entryBody, entryRow, recordAddress } from "./entry.js";
import { shownName } from "./names.js";
import { missing } from "./notices.js";
import { allEntries, TOPICS } from "./topics.js";
import { dateOf } from "./values.js";

/** @import { Child } from "../dom.js" */
/** @import { Entry } from "./model.js" */
/** @import { Listed } from "../sdk.js" */
/** @import { ChartView } from "./results.js" */
/** @typedef {{ date: string, until?: string, title: string, noted?: string, body(): Child }} Item `noted` is the date of its newest note that has a text */

const VISITS_AT_ONCE = 20;
const INLINE_BYTES_MAX = 100_000;

/** For the patient's page Visits. @param {ChartView["health"]} health */
export const pastVisits = (health) =>
  panel(
    { icon: "file", title: t("Past visits and notes") },
    missing(health, TOPICS.notes.types),
    visitList({ health }) || faint(t("Notes from your visits appear here once your hospital sends them.")),
  );

/** The newest note is unfolded. False if there is neither a visit nor a note. @param {ChartView} view */
export function visitList(view) {
  const items = [...chartItems(view), ...filesOf(view.health).map((it) => documentItem(view, it))];
  const time = (date = "") => Date.parse(date) || 0;
  items.sort((a, b) => time(b.date) - time(a.date));
  const [newest] = items.filter((it) => it.noted !== undefined).sort((a, b) => time(b.noted) - time(a.noted));
  const itemRow = (/** @type {Item} */ item) => {
    const days = item.until ? `${writtenDay(item.date)} – ${writtenDay(item.until)}` : writtenDay(item.date);
    const summary = [`${days} · `, h("bdi", {}, item.title)];
    if (item !== newest) return h("li", {}, onDemand(summary, item.body));
    return h(
      "li",
      {},
      h("details", { open: true }, h("summary", {}, summary), h("div", { class: "stack" }, item.body())),
    );
  };
  return items.length > 0 && rows(items, itemRow, "", Math.max(VISITS_AT_ONCE, items.indexOf(newest) + 1));
}

/** @param {ChartView} view @returns {Item[]} */
function chartItems(view) {
  const { chart } = view.health;
  const ahead = new Set(/** @type {Entry[]} */ (appointmentsOf(view.health)));
  const visits = chart.encounters
    .filter((it) => !ahead.has(it))
    .map((visit) => ({ visit, entries: /** @type {Entry[]} */ ([]) }));
  const byName = new Map(visits.flatMap((it) => it.visit.sources.map(({ resource }) => [resource, it])));
  const visitOf = (/** @type {Entry} */ entry) => byName.get(entry.visit ?? "");
  for (const entry of allEntries({ ...chart, enteredInError: [] })) visitOf(entry)?.entries.push(entry);
  const notes = new Set(chart.notes);
  return [
    ...visits.map(({ visit, entries }) =>
      visitItem(
        view,
        visit,
        entries.filter((it) => notes.has(it)),
        entries.filter((it) => !notes.has(it)),
      ),
    ),
    ...chart.notes
      .filter((it) => !visitOf(it))
      .map((it) => ({
        date: dateOf(it),
        title: shownName(it),
        noted: hasText(it) ? dateOf(it) : undefined,
        body: () => noteBody(view, it),
      })),
  ];
}

/** @param {ChartView} view @param {Entry} visit @param {Entry[]} notes @param {Entry[]} others @returns {Item} */
const visitItem = (view, visit, notes, others) => ({
  date: dateOf(visit),
  until: visit.stay?.until !== visit.stay?.from ? visit.stay?.until : undefined,
  title: shownName(visit),
  noted: notes.filter(hasText).map((it) => dateOf(it) || dateOf(visit))[0],
  body: () => visitBody(view, visit, notes, others),
});

/** @param {ChartView} view @param {Entry} visit @param {Entry[]} notes @param {Entry[]} others */
function visitBody(view, visit, notes, others) {
  const changes = visitChanges(view.health, visit);
  const rest = others.filter((entry) => !changes.shown.has(entry));
  return [
    changes.content,
    notes.length ? notes.flatMap((note) => noteBody(view, note)) : faint(t("There is no note for this visit.")),
    noteBody(view, visit),
    rest.length > 0 &&
      onDemand(t("Results and other entries from this visit ({count})", { count: rest.length }), () =>
        rows(rest, (entry) => entryRow(view, entry), ""),
      ),
  ];
}

/** @param {ChartView} view @param {Entry} note */
const noteBody = (view, note) => [
  entryBody(view, note),
  actions(view.actionsFor?.(note), entryActions(view.health, note)),
];

/** @param {Entry} note */
const hasText = ({ attachments }) => attachments?.some((it) => it.text) ?? true;

/** A scan or a free text. @param {ChartView} view @param {Listed} record @returns {Item} */
function documentItem({ health }, record) {
  const content = health.contents.get(record.id)?.content;
  const decoded = content && content.length <= INLINE_BYTES_MAX ? plainText(content) : undefined;
  const text = decoded && !/^\s*([[{<]|HC1:)/.test(decoded) ? decoded : undefined;
  const source = () =>
    h("small", {}, health.me.authorOf(record), " · ", link(recordAddress(health, record.id), t("Open the document")));
  const date = recordDay(record);
  return {
    date,
    title: titleOf(record),
    noted: text && date,
    body: () => [text ? noteText(text) : deferred(opened(health, record)), source()],
  };
}

/** @param {ChartView["health"]} health @param {Listed} record */
async function opened({ me, purpose, contents }, record) {
  const known = contents.get(record.id);
  const { content, error } = (known?.content ? known : (await contentsOf(me, [record], purpose)).get(record.id)) ?? {};
  if (!content) throw error;
  return (await (await import("../content.js")).shownOf(content, titleOf(record))).shown;
}
