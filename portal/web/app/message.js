// A message is an encrypted record in the patient's chart that holds a FHIR Communication. Whoever can read the chart can read it.

import { bytesOf, MESSAGE, oneLine, personReference } from "./chart.js";
import { h } from "./dom.js";
import { mediaKind, saveFile, viewer } from "./files.js";
import { button } from "./forms.js";
import { contentsOf } from "./health/contents.js";
import { ADDRESSEE, ENTRY_SYSTEM, GENERAL, KIND, parseMessage, RECORD_SYSTEM, STEP } from "./messages/format.js";
import { actions, callout, icon, link } from "./parts.js";
import { base64, isOffice, object, text, unbase64, utf8 } from "./sdk.js";
import { go } from "./shell.js";
import { t } from "./texts.js";
import { Mistake } from "./trouble.js";

/** @import { EntryReference, Message } from "./messages/format.js" */
/** @import { Bytes, Json, Listed } from "./sdk.js" */
/** @import { Session } from "./session.js" */

const ATTACHMENT_BYTES_MAX = 16 << 20;

/** A send that has not succeeded. Its repeat gets the same time, so the SDK finishes that record and adds no second one. @type {{ key: string, sent: string } | undefined} */
let unfinished;

/** Who can read a new message, apart from the patient. An insurer's key is released only for a claim. @param {Session} me @param {string} patient */
export async function readersOf(me, patient) {
  const readers = (await me.contracts.consent.recipients(patient, []))
    .map((it) => it.subject)
    .filter((id) => id !== patient && !isOffice(id) && !me.staff("insurer").some(([clerk]) => clerk === id));
  await me.learnCarers(readers);
  return readers;
}

/** Why the caller may not write to this patient, if they may not. @param {Session} me @param {string} patient */
export async function whyNotWrite(me, patient) {
  if (patient === me.id || (await me.contracts.consent.mayMessage(patient)).decision === "permit") return undefined;
  return t("You cannot write to this patient. They have not allowed messages from you, or have ended your access.");
}

export const noReaders = () => t("To send a message, first share your chart with a doctor under Sharing.");

/**
 * @typedef {object} Envelope A subject without the id of a conversation starts a new one.
 * @property {string} [id] of the conversation
 * @property {string} [subject]
 * @property {string} [to]
 * @property {import("./requests/task.js").Kind} [kind]
 * @property {import("./requests/task.js").Step} [step]
 * @property {EntryReference} [about]
 * @property {string} [answers] the id of the patient's latest message that the sender has seen
 */

/** @param {Session} me @param {string} patient @param {string} words @param {File | undefined} file @param {Envelope} envelope */
export async function send(me, patient, words, file, envelope) {
  const { id = GENERAL, subject, to, kind = "message", step, about, answers } = envelope;
  if (!words) throw new Mistake(t("Enter a message."));
  const refusal = await whyNotWrite(me, patient);
  if (refusal) throw new Mistake(refusal);
  const recipients = [patient, ...(await readersOf(me, patient))].filter((it) => it !== me.id);
  if (!recipients.length) throw new Mistake(noReaders());
  if (to && !recipients.includes(to))
    throw new Mistake(t("{name} no longer has access. Choose another recipient.", { name: me.nameOf(to) }));
  const extension = [
    to && { url: ADDRESSEE, valueReference: personReference(to) },
    { url: KIND, valueCode: kind },
    step && { url: STEP, valueCode: step },
  ].filter(Boolean);
  const key = JSON.stringify([patient, id, words]);
  if (unfinished?.key !== key) unfinished = { key, sent: new Date(me.portal.transport.now()).toISOString() };
  const communication = {
    resourceType: "Communication",
    extension,
    status: "completed",
    partOf: id === GENERAL ? undefined : referencesTo(RECORD_SYSTEM, id),
    inResponseTo: answers && referencesTo(RECORD_SYSTEM, answers),
    about: about && referencesTo(ENTRY_SYSTEM, `${about.record}/${about.key}`),
    topic: subject ? { text: subject } : undefined,
    subject: personReference(patient),
    sent: unfinished.sent,
    sender: { ...personReference(me.id), display: (patient !== me.id && me.name) || undefined },
    recipient: (to ? [to] : recipients).map(personReference),
    payload: [{ contentString: words }, ...(file ? [{ contentAttachment: await attachmentOf(file) }] : [])],
  };
  const card = { title: oneLine(words), kind: MESSAGE, source: file && oneLine(file.name) };
  const record = await me.person.records.add(utf8(JSON.stringify(communication)), { patient, card });
  unfinished = undefined;
  return record;
}

/** @param {string} system @param {string} value */
const referencesTo = (system, value) => [{ identifier: { system, value } }];

/** @param {File} file */
const attachmentOf = async (file) => ({
  title: file.name,
  contentType: file.type || "application/octet-stream",
  data: base64(await bytesOf(file, ATTACHMENT_BYTES_MAX)),
});

/** @param {Session} me @param {Listed[]} records */
export async function openMessages(me, records) {
  const [contents] = await Promise.all([contentsOf(me, records), me.learnAuthors(records)]);
  const messages = records.map((it) => parseMessage(it, contents.get(it.id)?.content));
  // A carer chooses their own name, so it says what they are.
  for (const { record, signed } of messages)
    if (signed && me.isCarer(record.author))
      me.labels[record.author] ??= t("{name} (guardian or carer)", { name: signed });
  return messages;
}

/** The whole text and the attachments. The record's title is never shown instead, because it is cut short. @param {Session} me @param {Message} message */
export function messageBody(me, { record, parts, isOpened }) {
  if (!isOpened) return [callout("warn", t("This message could not be opened. Try again later."))];
  return (parts.length ? parts : [{}]).map((it) => partOf(me, record, it));
}

/** The same from a record's content, and nothing if that is not a message. @param {Session} me @param {Listed} record @param {Bytes} content */
export const messageIn = (me, record, content) =>
  parseMessage(record, content).parts.map((it) => partOf(me, record, it));

/** @param {Session} me @param {Listed} record @param {Json} part */
function partOf(me, record, { contentString, contentAttachment }) {
  if (text(contentString)) return h("p", { class: "written", dir: "auto" }, text(contentString));
  const { title, data } = object(contentAttachment);
  if (typeof data !== "string")
    return callout(
      "warn",
      t("Part of this message cannot be shown here."),
      " ",
      link(`#/record/${record.id}`, t("Details")),
    );
  const name = text(title) || t("Attachment");
  const keep = async () => {
    await me.person.records.add(unbase64(data), {
      patient: record.owner,
      card: { title: oneLine(name), source: oneLine(name) },
    });
    go(t("The attachment has been added to the chart."));
  };
  const buttons = actions(
    h("span", {}, icon("file"), " ", h("bdi", {}, name)),
    button(t("Download"), () => saveFile(unbase64(data), name)),
    button(t("Add to chart"), keep),
  );
  return h("div", { class: "stack" }, photoIn(data, name), buttons);
}

/** @param {string} data @param {string} name */
function photoIn(data, name) {
  try {
    return mediaKind(unbase64(data.slice(0, 16)))?.type.startsWith("image/") && viewer(unbase64(data), name);
  } catch {
    return undefined;
  }
}
