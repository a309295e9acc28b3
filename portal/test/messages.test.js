// Conversations and unread marks.

import assert from "node:assert/strict";
import { test } from "node:test";
import { conversationsIn, parseMessage, RECORD_SYSTEM } from "../web/app/messages/format.js";
import { bounded, unmarked, withMarks } from "../web/app/messages/marks.js";

const DAY = 86_400;
const item = (number, created) => ({ id: `${number}`.padEnd(32, "f"), created });
const message = (number, created, content) => parseMessage(item(number, created), Buffer.from(JSON.stringify(content)));
const replyTo = (value) => ({ partOf: [{ identifier: { system: RECORD_SYSTEM, value } }] });

test("conversations follow the ledger's time, and a sender's time only within one second", () => {
  const first = message(9, 10, { topic: { text: "Dose" }, sent: "2027-01-01T00:00:00.100Z" });
  const second = message(1, 10, { ...replyTo(first.record.id), sent: "2027-01-01T00:00:00.200Z" });
  const backdated = message(2, 30, { ...replyTo(first.record.id), sent: "2001-01-01T00:00:00Z" });
  const plain = message(3, 20, {});
  assert.deepEqual(conversationsIn([backdated, plain, second, first]), [
    { id: first.record.id, subject: "Dose", messages: [first, second, backdated] },
    { id: "general", subject: "", messages: [plain] },
  ]);
});

test("a conversation begins with its first message, even if a reply of the same second has no time", () => {
  const first = message(9, 10, { topic: { text: "Dose" }, sent: "2027-01-01T00:00:00.100Z" });
  const reply = message(1, 10, replyTo(first.record.id));
  assert.deepEqual(conversationsIn([reply, first]), [
    { id: first.record.id, subject: "Dose", messages: [first, reply] },
  ]);
});

test("malformed messages stay in the general conversation", () => {
  for (const content of [null, [], { payload: 1, topic: 2, partOf: [null] }, replyTo("../account")]) {
    const { conversation, parts } = message(1, 1, content);
    assert.deepEqual([conversation, parts], ["general", []]);
  }
});

test("merging old marks never marks an unread message", () => {
  const items = [item(1, DAY), item(2, 2 * DAY), item(3, 2 * DAY), item(4, 3 * DAY)];
  const marks = withMarks(undefined, items, [items[1], items[3]], [items[0]]);
  assert.deepEqual(unmarked(marks, items), [items[2]]);
  assert.deepEqual(unmarked(withMarks(marks, items, [items[2]], []), items), []);
});

test("a message that arrives months late is unread, and a device that has not listed it keeps its mark", () => {
  const [late, hidden, read] = [item(1, DAY), item(2, 2 * DAY), item(3, 100 * DAY)];
  const marks = withMarks(undefined, [hidden, read], [hidden, read], []);
  for (const items of [
    [late, hidden, read],
    [late, read],
  ]) {
    assert.deepEqual(unmarked(marks, items), [late]);
    assert.deepEqual(unmarked(withMarks(marks, items, [], []), items), [late]);
  }
  const later = withMarks(withMarks(marks, [late, read], [late], []), [read], [], []);
  assert.deepEqual(unmarked(later, [late, hidden, read]), []);
});

test("the marks of a large import stay small", () => {
  const items = Array.from({ length: 1000 }, (_, at) => item(at, 100 * DAY + at));
  const marks = withMarks(undefined, items, [], items);
  assert.deepEqual([marks.ids, unmarked(marks, items)], [[], []]);
});

test("the marks of many patients fit into the private store, and their messages stay read", () => {
  const items = Array.from({ length: 20 }, (_, at) => item(at, 20_000 * DAY + at));
  const marks = withMarks(undefined, items, items, []);
  const all = bounded(new Map(Array.from({ length: 5000 }, (_, at) => [item(at).id, marks])));
  assert.ok(JSON.stringify(all).length < 511 << 10);
  assert.deepEqual(unmarked(all[item(4999).id], items), []);
});
