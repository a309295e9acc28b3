// Reads messages, which any program may have written, and groups them into conversations.

import { textOf } from "../../../../sdk/javascript/src/bytes.js";
import { jsonIn, list, object, text } from "../../../../sdk/javascript/src/formats/json.js";

/** @import { Bytes, Listed } from "../sdk.js" */
/** @typedef {ReturnType<typeof parseMessage>} Message */
/** @typedef {{ id: string, subject: string, messages: Message[] }} Conversation */

/** The conversation of all messages that have no subject. */
export const GENERAL = "general";
export const RECORD_SYSTEM = "urn:carecord:record";
/** Extensions: the one clinician whom the sender chose, and a step of a refill request. */
export const [ADDRESSEE, REFILL] = ["urn:carecord:addressee", "urn:carecord:refill"];

/** @param {Listed} record @param {Bytes} [content] absent if the record could not be opened */
export function parseMessage(record, content) {
  const written = content ? textOf(content) : "";
  const json = jsonIn(written);
  const { payload, topic, partOf, sent, sender, extension } = object(json);
  const extended = (/** @type {string} */ url) => object(list(extension).find((it) => it.url === url));
  const isPlain = written !== "" && typeof json !== "object" && !/\ufffd|\0/.test(written);
  const subject = text(object(topic).text);
  const first = list(partOf)
    .map((it) => object(it.identifier))
    .find((it) => it.system === RECORD_SYSTEM && /^[0-9a-f]{32}$/.test(text(it.value)));
  return {
    record,
    isOpened: content !== undefined,
    subject,
    conversation: text(first?.value) || (subject ? record.id : GENERAL),
    to: /^[0-9a-f]{32}$/.exec(text(object(object(extended(ADDRESSEE).valueReference).identifier).value))?.[0],
    refill: text(extended(REFILL).valueCode),
    signed: text(object(sender).display).slice(0, 200),
    sent: Date.parse(text(sent)) || 0,
    parts: isPlain ? [object({ contentString: written })] : list(payload),
  };
}

/** By the ledger's time. The time inside a message only orders those of one second. @param {Message} a @param {Message} b */
export const oldestFirst = (a, b) =>
  a.record.created - b.record.created || a.sent - b.sent || a.record.id.localeCompare(b.record.id);

/** The most recently active first. @param {Message[]} messages */
export function conversationsIn(messages) {
  /** @type {Map<string, Conversation>} */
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
