// All that an entry says, as text in which each field is a line.

import { readableText } from "../letters/layout.js";

/** @import { Entry } from "../health/model.js" */

/** What a reader comes for is first, because a snippet is cut from the first line that fits. @param {Entry} entry */
export function entryText(entry) {
  const attachments = entry.attachments ?? [];
  const components = entry.components ?? [];
  const details = (entry.details ?? []).filter((detail) => !detail.technical);
  const codes = [entry, ...components].flatMap((part) => part.codes ?? []);
  const lines = [
    entry.value,
    ...(entry.shortDose ?? []),
    ...(entry.shortReactions ?? []),
    ...components.map((part) => [`${part.name}:`, part.value, part.flag, part.remark].filter(Boolean).join(" ")),
    ...attachments.flatMap((file) => [file.layout ? readableText(file.layout) : file.text, file.title]),
    ...(entry.sections ?? []).flatMap((section) => [section.title, readableText(section.layout ?? [])]),
    readableText(entry.narrative ?? []),
    ...(entry.dose ?? []),
    ...(entry.reactions ?? []),
    ...details.map((detail) => detail.text),
    ...(entry.remarks ?? []),
    ...codes.map((code) => code.display),
    ...entry.sources.map((source) => source.by),
    ...codes.map((code) => code.code),
    entry.name,
    entry.flag,
    entry.status,
  ];
  return lines.filter(Boolean).join("\n");
}

/** Whether it has a scan, an image or a PDF, or names a file that was not sent. @param {Entry} entry */
export const hasFileWithoutText = (entry) => entry.attachments?.some((file) => !file.text) ?? false;
