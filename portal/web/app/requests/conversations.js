// Loads a chart's conversations as requests. Opening a message is logged, so what the state needs of it is remembered.

import { isMessage } from "../chart.js";
import { openMessages } from "../message.js";
import { conversationsIn } from "../messages/format.js";
import { sortOut } from "../messages/unread.js";
import { readPrivate, updatePrivate } from "../private-store.js";
import { peopleOf, teamOf } from "./people.js";
import { isOpen, taskOf, withFallback } from "./task.js";

/** @import { Conversation, Head } from "../messages/format.js" */
/** @import { Listed } from "../sdk.js" */
/** @import { Session } from "../session.js" */
/** @import { Task, Team } from "./task.js" */
/** @template {Head} [M=Head] @typedef {{ conversation: Conversation<M>, task: Task, team?: Team, questions: M[] }} Thread `questions` are the messages of the patient and her carers */
/** @typedef {Omit<Head, "record">} Remembered */

/** The heads of a patient's own messages, which all her devices share. Other people's stay in memory. */
const STORE = "message-heads";
const STORED_MAX = 300;
const REMEMBERED_MAX = 10_000;
const SUBJECT_CHARS_MAX = 200;

/** A message has one version, so its head never changes. @type {WeakMap<Session, Map<string, Remembered>>} */
const remembered = new WeakMap();

/**
 * @template {Head} M @param {Session} me @param {string} patient @param {Conversation<M>[]} conversations
 * @returns {Promise<Thread<M>[]>}
 */
export async function threadsOf(me, patient, conversations) {
  const messages = conversations.flatMap((conversation) => conversation.messages);
  const involved = messages.flatMap(({ record, to }) => [record.author, to]).filter((id) => id !== patient);
  const { isClinician } = await peopleOf(me, involved);
  const tasks = conversations.map((conversation) => taskOf(conversation, isClinician, me.now()));
  const owners = tasks.filter(isOpen).map((task) => task.owner);
  const team = owners.length ? await teamOf(me, patient, owners) : undefined;
  return conversations.map((conversation, at) => ({
    conversation,
    task: team ? withFallback(tasks[at], team, me.now()) : tasks[at],
    team,
    questions: conversation.messages.filter(({ record }) => !isClinician(record.author)),
  }));
}

/**
 * The conversations that have a message among some records, each from its beginning.
 * @param {Session} me @param {string} patient @param {Listed[]} chart all that are listed @param {Listed[]} wanted
 */
export async function threadsWith(me, patient, chart, wanted) {
  const ids = new Set(wanted.map((record) => record.id));
  const created = new Map(chart.map((record) => [record.id, record.created]));
  let from = wanted.reduce((oldest, record) => Math.min(oldest, record.created), Number.POSITIVE_INFINITY);
  for (;;) {
    const { heads, isComplete } = await headsSince(me, patient, chart, from);
    const conversations = conversationsIn(heads).filter(({ messages }) =>
      messages.some(({ record }) => ids.has(record.id)),
    );
    const beginning = Math.min(from, ...conversations.map(({ id }) => created.get(id) ?? from));
    if (beginning === from) return { threads: await threadsOf(me, patient, conversations), isComplete };
    from = beginning;
  }
}

/** @param {Session} me @param {string} patient @param {Listed[]} chart @param {number} from */
async function headsSince(me, patient, chart, from) {
  const records = chart.filter((record) => record.created >= from && record.status !== "erased");
  const untitled = await me.withCards(records.filter((record) => !record.card));
  const { messages, unknown } = await sortOut(me, [...records.filter((record) => record.card), ...untitled]);
  const memory = remembered.get(me) ?? new Map();
  remembered.set(me, memory);
  if (memory.size > REMEMBERED_MAX) memory.clear();
  const unread = () => messages.filter((record) => !memory.has(record.id));
  const isOwn = patient === me.id;
  if (isOwn && unread().length) {
    // Without the stored heads, the messages are only opened again.
    const stored = await readPrivate(me, STORE).catch(() => undefined);
    for (const [id, head] of Object.entries(stored ?? {})) memory.set(id, head);
  }
  const opened = unread().length ? await openMessages(me, unread()) : [];
  for (const { record, parts, signed, ...head } of opened)
    if (head.isOpened) memory.set(record.id, { ...head, subject: head.subject.slice(0, SUBJECT_CHARS_MAX) });
  if (isOwn && opened.length) store(me, chart, memory).catch(() => {});
  /** @type {Head[]} */
  const heads = messages.flatMap((record) => (memory.has(record.id) ? { ...memory.get(record.id), record } : []));
  return { heads, isComplete: !unknown && heads.length === messages.length };
}

/** The heads of erased messages are dropped. @param {Session} me @param {Listed[]} chart @param {Map<string, Remembered>} memory */
function store(me, chart, memory) {
  const newest = chart
    .filter((record) => isMessage(record) && record.status !== "erased" && memory.has(record.id))
    .sort((one, other) => other.created - one.created)
    .slice(0, STORED_MAX);
  return updatePrivate(me, STORE, () => Object.fromEntries(newest.map(({ id }) => [id, memory.get(id)])));
}

/** Leaves nothing of an erased message in the private store. @param {Session} me @param {string} id */
export const forgetMessage = (me, id) => updatePrivate(me, STORE, (heads) => heads && { ...heads, [id]: undefined });
