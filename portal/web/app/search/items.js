// What a search looks through: a chart's entries, documents and messages. Each says if part of it has no text.

import { isMessage } from "../chart.js";
import { plainText } from "../files.js";
import { filesOf } from "../health/document-list.js";
import { documentRecords, entryLink, recordLink } from "../health/document-rows.js";
import { entriesByTopic } from "../health/topics.js";
import { readableText } from "../letters/layout.js";
import { fileLayout } from "../letters/read.js";
import { openMessages } from "../message.js";
import { conversationsIn } from "../messages/format.js";
import { jsonIn, object, text } from "../sdk.js";
import { isoDay, t } from "../texts.js";
import { entryText, hasFileWithoutText } from "./entry-text.js";
import { comparable } from "./match.js";

/** @import { Link } from "../health/document-rows.js" */
/** @import { Health } from "../health/load.js" */
/** @import { Entry } from "../health/model.js" */
/** @import { Bytes } from "../sdk.js" */
/**
 * @typedef {object} Content
 * @property {string} topic
 * @property {string} text
 * @property {boolean} isPartial whether it has a file whose text is not known
 * @property {Entry} [entry]
 */
/** @typedef {Link & Content & { comparable: string }} Item */

const FILE_BYTES_MAX = 8 << 20;
const MESSAGES_MAX = 1000;

/** "Flu vaccine" and "kidney test" find entries whose names have no such word. @param {Content} content */
function kindOf({ entry, topic }) {
  if (/^(Observation|DiagnosticReport)$/.test(entry?.type ?? "")) return `${topic} tests`;
  return /^(Immunization|Allergy|Medication)/.test(entry?.type ?? "") ? `${topic} ${entry?.type}` : "";
}

/** @param {Link} link @param {Content} content @returns {Item} */
const itemOf = (link, content) => ({
  ...link,
  ...content,
  comparable: comparable([link.title, content.text, ...link.about, kindOf(content)].join("\n")),
});

/** Opens nothing that the chart has not opened already. @param {Health} health */
export function chartItems(health) {
  /** @type {Item[]} */
  const items = [];
  for (const [topic, entries] of entriesByTopic(health.chart))
    for (const entry of entries) {
      const content = { topic, entry, text: entryText(entry), isPartial: hasFileWithoutText(entry) };
      items.push(itemOf(entryLink(health, entry), content));
    }
  const files = new Set(filesOf(health));
  for (const record of documentRecords(health)) {
    const content = health.contents.get(record.id)?.content;
    // The text of an upload in FHIR is in its entries.
    const written = content && (files.has(record) ? fileText(content) : "");
    const found = { topic: t("Documents"), text: written ?? "", isPartial: written === undefined };
    items.push(itemOf(recordLink(health, record), found));
  }
  return items;
}

/** Nothing for an image or a PDF, also if it is wrapped in FHIR. @param {Bytes} content */
function fileText(content) {
  if (content.length > FILE_BYTES_MAX) return undefined;
  const layout = fileLayout(content);
  if (layout) return readableText(layout);
  const written = plainText(content);
  return written && object(jsonIn(written)).resourceType ? undefined : written;
}

/** Opens the messages, which the access log records. `unread` counts those that were not searched. @param {Health} health */
export async function messageItems(health) {
  const { me, patient } = health;
  const records = health.records.filter((record) => isMessage(record) && record.status === "active");
  const messages = await openMessages(me, records.slice(0, MESSAGES_MAX)).catch(() => []);
  /** @type {Item[]} */
  const items = [];
  for (const conversation of conversationsIn(messages))
    for (const { record, parts } of conversation.messages.filter((message) => message.isOpened)) {
      const link = {
        title: conversation.subject || t("Message"),
        address: `#/messages/${patient}/${conversation.id}`,
        date: isoDay(record.created),
        about: [me.authorOf(record)],
        tags: () => [],
      };
      const lines = parts.map((part) => text(part.contentString) || text(object(part.contentAttachment).title));
      const isPartial = parts.some((part) => !text(part.contentString));
      items.push(itemOf(link, { topic: t("Messages"), text: lines.join("\n"), isPartial }));
    }
  return { items, unread: records.length - items.length };
}
