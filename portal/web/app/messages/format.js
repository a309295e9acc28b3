// Reads messages, which any program may have written, and groups them into conversations.

import { textOf } from "../../../../sdk/javascript/src/bytes.js";
import { jsonIn, list, object, text } from "../../../../sdk/javascript/src/formats/json.js";

/** @import { Bytes, Listed } from "../sdk.js" */
/** @typedef {ReturnType<typeof parseMessage>} Message */
/** @typedef {Omit<Message, "parts" | "signed">} Head what the state of a request depends on */
/** @template {Head} [M=Message] @typedef {{ id: string, subject: string, messages: M[] }} Conversation */
/** @typedef {{ record: string, key: string }} EntryReference */

/** The conversation of all messages that have no subject. */
export const GENERAL = "general";
export const RECORD_SYSTEM = "urn:carecord:record";
/** Its values are a record's id, a slash, and the key of one entry in that record. */
export const ENTRY_SYSTEM = "urn:carecord:entry";
/** Extension: the one clinician whom the sender chose. */
export const ADDRESSEE = "urn:carecord:addressee";
/** Extension: the kind of request. Earlier releases wrote none. */
export const KIND = "urn:carecord:request";
/** Extension: what the message does to its request. */
export const STEP = "urn:carecord:request-step";
/** Extension: the decision on a refill, as earlier releases wrote it. */
const REFILL = "urn:carecord:refill";
const LINE_CHARS_MAX = 300;

/** @param {Listed} record @param {Bytes} [content] absent if the record could not be opened */
export function parseMessage(record, content) {
  const written = content ? textOf(content) : "";
  const json = jsonIn(written);
  const { payload, topic, partOf, about, inResponseTo, sent, sender, extension } = object(json);
  const extended = (/** @type {string} */ url) => object(list(extension).find((it) => it.url === url));
  const isPlain = written !== "" && typeof json !== "object" && !/\ufffd|\0/.test(written);
  const subject = text(object(topic).text);
  const entry = identifierIn(about, ENTRY_SYSTEM, /^[0-9a-f]{32}\/[0-9a-f]{16}$/)?.split("/");
  const parts = isPlain ? [object({ contentString: written })] : list(payload);
  return {
    record,
    isOpened: content !== undefined,
    subject,
    conversation: recordIn(partOf) ?? (subject ? record.id : GENERAL),
    to: /^[0-9a-f]{32}$/.exec(text(object(object(extended(ADDRESSEE).valueReference).identifier).value))?.[0],
    kind: text(extended(KIND).valueCode).slice(0, 40),
    step: (text(extended(STEP).valueCode) || text(extended(REFILL).valueCode)).slice(0, 40),
    about: entry && { record: entry[0], key: entry[1] },
    /** The patient's latest message that the sender had in front of them. */
    answers: recordIn(inResponseTo),
    firstLine: text(parts[0]?.contentString).split("\n", 1)[0].slice(0, LINE_CHARS_MAX),
    signed: text(object(sender).display).slice(0, 200),
    sent: Date.parse(text(sent)) || 0,
    parts,
  };
}

/** @param {unknown} references @param {string} system @param {RegExp} pattern */
function identifierIn(references, system, pattern) {
  const identifiers = list(references).map((reference) => object(reference.identifier));
  const found = identifiers.find((identifier) => identifier.system === system && pattern.test(text(identifier.value)));
  return found && text(found.value);
}

/** @param {unknown} references */
const recordIn = (references) => identifierIn(references, RECORD_SYSTEM, /^[0-9a-f]{32}$/);

/** By the ledger's time. The time inside a message only orders those of one second. @param {Head} a @param {Head} b */
export const oldestFirst = (a, b) =>
  a.record.created - b.record.created || a.sent - b.sent || a.record.id.localeCompare(b.record.id);

/** The most recently active first. @template {Head} M @param {M[]} messages */
export function conversationsIn(messages) {
  /** @type {Map<string, Conversation<M>>} */
  const found = new Map();
  for (const message of [...messages].sort(oldestFirst)) {
    const id = message.conversation;
    const conversation = found.get(id) ?? { id, subject: message.subject, messages: [] };
    // A reply's own time may be missing or wrong, but it cannot precede the message that it names.
    if (message.record.id === id) {
      conversation.subject = message.subject;
      conversation.messages.unshift(message);
    } else conversation.messages.push(message);
    found.delete(id);
    found.set(id, conversation);
  }
  return [...found.values()].reverse();
}
