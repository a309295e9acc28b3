// What an entry has in writing or as a file: attachments, the sections of a document, and a narrative.

import { h } from "../dom.js";
import { fileShown, noteText, saveFile } from "../files.js";
import { button } from "../forms.js";
import { textIn } from "../letters/layout.js";
import { letter } from "../letters/view.js";
import { actions, deferred, faint, onDemand } from "../parts.js";
import { t } from "../texts.js";
import { Mistake } from "../trouble.js";

/** @import { Detail } from "../sdk/care.js" */
/** @import { Attachment, Entry } from "./model.js" */

/** Whether `writtenParts` shows the detail. @param {Entry} entry @param {Detail} detail */
export const isWritten = (entry, { key }) =>
  (key === "section" && !!entry.sections) || (key === "text" && !!entry.narrative);

/** @param {Entry} entry */
export const writtenParts = (entry) => [
  ...(entry.attachments ?? []).map((it) => attached(it, it.title ?? entry.name)),
  ...sections(entry),
  entry.narrative && letter(entry.narrative),
];

/** A section without a narrative is shown as the chart words it. Those that have nothing but a title share one line. @param {Entry} entry */
function sections({ sections: all, details = [] }) {
  const worded = all ? details.filter((it) => it.key === "section") : [];
  const parts = (all ?? []).map(({ title, layout, hasParts }) => {
    const found = worded.findIndex((it) => squashed(it.label).endsWith(squashed(title)));
    const [detail] = found < 0 || (!title && !layout) ? [] : worded.splice(found, 1);
    const lines = (detail?.text ?? "").split("\n").filter((it) => squashed(it) !== squashed(title) && it !== "–");
    const text = lines.join("\n").replace(/^(entries|Einträge): /im, "");
    const body = layout && squashed(textIn(layout)) !== squashed(title) ? letter(layout) : text && noteText(text);
    return { title, body, hasParts };
  });
  const empty = new Set(parts.filter((it) => it.title && !it.body && !it.hasParts).map((it) => it.title));
  return [
    ...parts.filter((it) => it.body || it.hasParts).map((it) => titled(it.title, it.body)),
    ...worded.map((it) => titled(it.label, noteText(it.text))),
    empty.size > 0 && h("small", {}, t("Sections without text: {names}", { names: [...empty].join(", ") })),
  ];
}

/** @param {string} text */
const squashed = (text) => text.replace(/\s+/g, "").toLowerCase();

/** @param {string} title @param {HTMLElement | ""} body */
const titled = (title, body) =>
  h("div", { class: "letter-section" }, title && h("strong", { dir: "auto" }, title), body);

/** @param {Attachment} attachment @param {string} title */
function attached(attachment, title) {
  const { layout, text, absent, contentType } = attachment;
  const bytes = async () => (await attachment.bytes()) ?? Promise.reject(new Mistake(t("This file is damaged.")));
  const original = () => actions(button(t("Download the original"), async () => saveFile(await bytes(), title)));
  if (layout) return h("div", {}, letter(layout), original());
  if (text) return h("div", {}, noteText(text), /xml|rtf|html/i.test(contentType ?? "") && original());
  if (absent) return faint(t("The hospital did not send the attachment “{title}”.", { title }));
  const shown = () => deferred(bytes().then((it) => fileShown(it, title)));
  return /^image\//i.test(contentType ?? "") ? shown() : onDemand(t("Open “{title}”", { title }), shown);
}
