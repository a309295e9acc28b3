// The whole chart and all messages as one web page, for the archive of everything.

import { extensionOf } from "../../../../sdk/javascript/src/formats/file-names.js";
import { isMessage } from "../chart.js";
import { h } from "../dom.js";
import { noteText } from "../files.js";
import { fileLayout } from "../letters/read.js";
import { letter } from "../letters/view.js";
import { openMessages } from "../message.js";
import { conversationsIn } from "../messages/format.js";
import { card, faint, link } from "../parts.js";
import { object, text } from "../sdk.js";
import { moment, t } from "../texts.js";
import { entryBody } from "./entry.js";
import { alerts, missing } from "./notices.js";
import { entriesByTopic } from "./topics.js";

/** @import { Bytes } from "../sdk.js" */
/** @import { Health } from "./load.js" */
/** @import { Entry } from "./model.js" */
/** @typedef {{ name: string, content: Bytes }} Packed */

/** The parts of the page, and the PDFs and images that were inside records. @param {Health} health @param {Map<string, Packed>} files by record id */
export async function readableCopy(health, files) {
  /** @type {Packed[]} */
  const attachments = [];
  const cards = [];
  for (const [title, entries] of entriesByTopic(health.chart).filter(([, all]) => all.length)) {
    const items = [];
    for (const entry of entries) items.push(await entryItem(health, entry, attachments));
    cards.push(card(title, h("ul", { class: "rows" }, items)));
  }
  const documents = health.unstructured.flatMap((record) => files.get(record.id) ?? []).map(documentItem);
  const parts = [
    alerts(health),
    missing(health),
    cards,
    await messages(health),
    documents.length > 0 && card(t("Documents"), documents),
  ];
  return { parts, attachments };
}

/** A letter's own file opens as its markup, so the page has it laid out. @param {Packed} file */
function documentItem({ name, content }) {
  const layout = fileLayout(content);
  return h("div", {}, h("p", {}, fileLink(name)), layout && letter(layout));
}

/** @param {string} name a path in the archive */
const fileLink = (name, title = name.slice(name.indexOf("/") + 1)) => link(encodeURI(name), title);

/** @param {Health} health @param {Entry} entry @param {Packed[]} files to which its attachments are added */
async function entryItem(health, entry, files) {
  const isFile = (/** @type {NonNullable<Entry["attachments"]>[0]} */ it) => !it.text && !it.absent;
  const links = [];
  for (const attachment of entry.attachments?.filter(isFile) ?? []) {
    const content = await attachment.bytes();
    const name = content && `attachments/${files.length + 1}.${extensionOf(content)}`;
    if (content && name) files.push({ name, content });
    links.push(name ? fileLink(name, attachment.title ?? entry.name) : faint(t("This file is damaged.")));
  }
  return h(
    "li",
    {},
    entryBody({ health }, { ...entry, attachments: entry.attachments?.filter((it) => !isFile(it)) }),
    links,
  );
}

/** @param {Health} health */
async function messages({ me, records }) {
  const opened = await openMessages(
    me,
    records.filter((it) => isMessage(it) && it.status === "active"),
  );
  const lines = conversationsIn(opened).flatMap((conversation) => [
    h("h3", { dir: "auto" }, conversation.subject || t("Messages")),
    ...conversation.messages.flatMap(({ record, parts }) => [
      h("small", {}, `${moment(record.created)} · ${me.authorOf(record)}`),
      ...parts.map((it) =>
        noteText(text(it.contentString) || `${t("Attachment")}: ${text(object(it.contentAttachment).title)}`),
      ),
    ]),
  ]);
  return lines.length > 0 && card(t("Messages"), lines);
}
