// Sharing entries and documents with somebody who has no account.

import { isDocument, titleOf } from "../../chart.js";
import { filled, h } from "../../dom.js";
import { box, button, choice, countField, field, form } from "../../forms.js";
import { healthOf, healthWith } from "../../health/load.js";
import { allEntries } from "../../health/topics.js";
import { excerptOf } from "../../hiding/excerpt.js";
import { Items, listed, recordItem, recordsOf, searchWordOf } from "../../hiding/items.js";
import { revived } from "../../hiding/losses.js";
import { Picker } from "../../hiding/picker.js";
import { isSynchronised } from "../../hiding/records.js";
import { actions, buttonLink, callout, deferred, empty, faint, onDemand, panel, row, rows, tag } from "../../parts.js";
import { ended } from "../../permissions.js";
import { readPrivate, updatePrivate } from "../../private-store.js";
import { qrImage } from "../../qr.js";
import { qr, SHARED_BYTES_MAX, shareByLink } from "../../sdk/links.js";
import { utf8 } from "../../sdk.js";
import { passagesOf, plain } from "../../search.js";
import { go } from "../../shell.js";
import { apart, moment, t } from "../../texts.js";
import { Mistake } from "../../trouble.js";

/** @import { Typed } from "../../forms.js" */
/** @import { Health } from "../../health/load.js" */
/** @import { Item } from "../../hiding/items.js" */
/** @import { LinksLink } from "../../model.js" */
/** @import { Listed } from "../../sdk.js" */
/** @import { Session } from "../../session.js" */

const DOCUMENTS_MAX = 20;
/** The contract's limit. */
const RECORDS_MAX = 500;
/** The limit of SMART Health Links. */
const LABEL_CHARS_MAX = 80;
/** In the private store: what each link carries, by its id. The ledger knows only the records. */
const CONTENTS = "link-contents";
const CONTENTS_MAX = 100;

/** The link that was just made; it is shown once. @type {string | undefined} */
let fresh;

/** @param {Session} me @param {string} [chosen] a record */
export async function page(me, chosen) {
  const [links, health, contents] = await Promise.all([
    me.contracts.links.mine(),
    healthOf(me, me.id),
    readPrivate(me, CONTENTS),
  ]);
  const items = new Items(await healthWith(health, (record) => !record.hidden));
  const documents = items.health.records
    .filter((record) => isDocument(record) && record.status === "active")
    .filter((record) => !isSynchronised(health.contents.get(record.id)?.content))
    // The patient's own single entries are offered under their topic, where they are marked as self-reported.
    .filter(
      (record) =>
        record.author !== record.owner ||
        items.in(record).length !== 1 ||
        health.unstructured.some(({ id }) => id === record.id),
    )
    .map(recordItem);
  const made = fresh;
  fresh = undefined;
  const list = links.length
    ? rows(
        links.sort((a, b) => b.until - a.until),
        (link) => linkRow(health, link, contents?.[link.id]),
        "",
      )
    : empty("link", t("No links yet"), t("Create a link below. You can revoke it here at any time."));
  const creating =
    documents.length || allEntries(items.health.chart).length
      ? making(items, documents, hiddenNames(health), items.health.byId.get(chosen ?? ""))
      : empty(
          "file",
          t("Nothing to share yet"),
          t("Add a document first. Hidden records cannot be shared."),
          buttonLink("#/records", t("Go to Documents")),
        );
  return {
    title: t("Share by link"),
    content: [
      faint(t("Share selected records with someone who has no Carecord account, such as a doctor abroad.")),
      made && shown(made),
      panel({ icon: "link", title: t("Your links") }, list),
      panel({ icon: "edit", title: t("New link") }, creating),
    ],
  };
}

/** @param {string} link */
function shown(link) {
  const [modules, copied] = [qr(link, "M"), h("p", { class: "notice", role: "status" })];
  const copy = async () => {
    await navigator.clipboard.writeText(link);
    copied.textContent = t("Link copied.");
  };
  return panel(
    { icon: "qr", title: t("Your link is ready") },
    callout(
      undefined,
      t(
        "Copy the link now, because it is shown only once. If you set a passcode, share it separately, for example by phone.",
      ),
    ),
    modules && qrImage(modules, t("QR code of the link")),
    h("details", {}, h("summary", {}, t("Show the link as text")), h("code", {}, link)),
    actions(button(t("Copy link"), copy, { main: true })),
    copied,
  );
}

/** @param {Health} health @param {LinksLink} link @param {string} [carried] */
function linkRow({ me, byId }, { id, records, status, until, openings }, carried) {
  const stored = records.map((record) => byId.get(record));
  const titles = stored.map((record) => apart(record ? titleOf(record) : t("Erased record")));
  const isEnded = status === "ended";
  const end = () => me.contracts.links.revoke(id).then(() => go(ended()));
  return row(
    (stored.every(Boolean) && carried) || listed(titles),
    isEnded ? [] : [t("Expires {day}", { day: moment(until) }), t("Views left: {count}", { count: openings })],
    status === "paused" && tag(t("Paused while a record is hidden"), "warn"),
    isEnded ? tag(t("No longer active"), "plain") : button(t("Revoke link"), end),
  );
}

/** @param {Items} items @param {Item[]} documents @param {string[]} hidden @param {Listed} [record] whose page has led here */
function making(items, documents, hidden, record) {
  const consequences = h("div", { class: "stack" });
  const onChange = () => filled(consequences, deferred(preview(items, picker.chosen, hidden)));
  const document = documents.find((item) => item.records[0] === record);
  const chosen = document ? [document] : record && items.in(record);
  const groups = [...items.topics(), { title: t("Whole documents"), items: documents, isOpen: true }];
  const picker = new Picker(groups, { chosen, onChange, followers: (item) => items.atVisit(item) });
  onChange();
  const spans = /** @type {[string, string][]} */ ([
    ["1", t("One day")],
    ["7", t("One week")],
    ["30", t("One month")],
    ["365", t("One year")],
  ]);
  const fields = [
    faint(t("Choose entries or whole topics. Hidden entries are not listed, and are never shared.")),
    picker.element,
    consequences,
    nameOf(items.health) && box(t("Show my name and date of birth to the reader"), "named", true),
    field(
      t("Heading for the reader (optional)"),
      "label",
      { required: false, maxlength: LABEL_CHARS_MAX, dir: "auto" },
      t("Anyone who has the link sees your name and this heading, even without the passcode."),
    ),
    choice(t("Valid for"), "days", spans, "7"),
    countField(t("Maximum number of views"), "openings", 3, 1, 100),
    field(
      t("Passcode (recommended)"),
      "passcode",
      { required: false, minlength: 4, maxlength: 100 },
      t("Without a passcode, anyone who has the link can view these records."),
    ),
  ];
  return form(fields, t("Create link"), (typed) => share(items.health, picker.chosen, typed));
}

/** What the reader would get besides the chosen names, and the entries as they would see them. @param {Items} items @param {Item[]} chosen @param {string[]} hidden names */
async function preview(items, chosen, hidden) {
  const documents = recordsOf(chosen.filter((item) => !item.entry));
  const inside = listed(documents.flatMap((record) => items.in(record)).map((item) => item.label));
  const whole = inside && callout("warn", t("A document is shared as a whole, with: {names}", { names: inside }));
  const excerpt = excerptFor(items.health, chosen, undefined);
  const contents = [excerpt?.content, ...documents.map((record) => items.health.contents.get(record.id)?.content)];
  const passages = contents.flatMap((content) => passagesOf(content) ?? []);
  const names = listed(hidden.filter((name) => passages.some((text) => text.includes(plain(searchWordOf(name))))));
  const leak = names && callout("warn", t("What you selected mentions these hidden entries: {names}", { names }));
  if (!excerpt) return [whole, leak];
  const { chartIn, shownOf } = await import("../../content.js");
  const reading = () => deferred(shownOf(excerpt.content, t("Shared entries")).then(({ shown }) => shown));
  return [
    whole,
    leak,
    revived(items.health.chart, await chartIn(excerpt.content, "")),
    onDemand(t("What the reader will see"), reading),
  ];
}

/** The chosen entries as one file, if there are any. @param {Health} health @param {Item[]} chosen @param {string | undefined} name */
function excerptFor({ chart, byId }, chosen, name) {
  const entries = chosen.flatMap((item) => item.entry ?? []);
  if (!entries.length) return undefined;
  const { bundle, records } = excerptOf(chart, allEntries(chart), entries, { name, selfReported: t("Self-reported") });
  return { content: utf8(JSON.stringify(bundle)), records: [...records].flatMap((id) => byId.get(id) ?? []) };
}

/** The names that only hidden entries have. @param {Health} health */
function hiddenNames({ chart, byId }) {
  const facts = allEntries(chart).filter((entry) => entry.type !== "Encounter");
  const visible = facts.filter((entry) => entry.sources.some(({ record }) => !byId.get(record)?.hidden));
  return [...new Set(facts.map(({ name }) => name)).difference(new Set(visible.map(({ name }) => name)))];
}

/** @param {Health} health */
const nameOf = ({ me, chart }) => chart.patient.name || me.name;

/** @param {Health} health @param {Item[]} chosen @param {Typed} typed */
async function share(health, chosen, { text, has }) {
  const { me } = health;
  if (!chosen.length) throw new Mistake(t("Select at least one entry."));
  const name = has("named") ? nameOf(health) : undefined;
  const documents = recordsOf(chosen.filter((item) => !item.entry));
  const excerpt = excerptFor(health, chosen, name);
  const bytes = documents.reduce((sum, record) => sum + record.size, excerpt?.content.length ?? 0);
  const records = new Set([...documents, ...(excerpt?.records ?? [])]);
  if (documents.length > DOCUMENTS_MAX || records.size > RECORDS_MAX || bytes > SHARED_BYTES_MAX)
    throw new Mistake(
      t("This is too much for one link. Select up to {entries} entries and {count} documents, of {size} MB in total.", {
        entries: RECORDS_MAX - DOCUMENTS_MAX,
        count: DOCUMENTS_MAX,
        size: SHARED_BYTES_MAX >> 20,
      }),
    );
  const terms = {
    until: me.now() + 86_400 * Number(text("days")),
    openings: Number(text("openings")),
    passcode: text("passcode"),
    label: [name, text("label")].filter(Boolean).join(": ").slice(0, LABEL_CHARS_MAX).toWellFormed(),
    excerpt,
  };
  const { id, link } = await shareByLink(me.person, me.portal, documents, terms);
  const carried = listed(chosen.map((item) => apart(item.entry?.name ?? titleOf(item.records[0]))));
  const added = (/** @type {Record<string, string> | undefined} */ old) =>
    Object.fromEntries([...Object.entries(old ?? {}), [id, carried]].slice(-CONTENTS_MAX));
  // The link exists and is shown only once. Without this note, its row names the records.
  await updatePrivate(me, CONTENTS, added).catch(() => {});
  fresh = link;
  go();
}
