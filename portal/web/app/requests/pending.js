// Which requests wait in a clinician's inbox. Reading a message does not deal with it, so these marks are not the unread marks.

import { pieces } from "../../../../sdk/javascript/src/bytes.js";
import { grouped, ownerOf } from "../../../../sdk/javascript/src/health/chart.js";
import { GENERAL } from "../messages/format.js";
import { bounded, unmarked, withMarks } from "../messages/marks.js";
import { incoming, sortOut, unseenRecords } from "../messages/unread.js";
import { readPrivate, updatePrivate } from "../private-store.js";
import { threadsWith } from "./conversations.js";
import { peopleOf } from "./people.js";
import { DAY_SECONDS, isOpen, UNTRACKED_DAYS } from "./task.js";

/** @import { Head } from "../messages/format.js" */
/** @import { Marks } from "../messages/marks.js" */
/** @import { Listed } from "../sdk.js" */
/** @import { Session } from "../session.js" */
/** @import { Thread } from "./conversations.js" */
/** @typedef {{ from: number, marks: Record<string, Marks> }} Finished what was read and is older than `from` needs no mark */
/** @typedef {Thread & { patient: string, shown: Head[] }} Waiting `shown` are the messages that wait */

const STORE = "finished-requests";
const CHARTS_AT_ONCE = 4;

/**
 * Only charts with a record that has not been dealt with are accessed.
 * @param {Session} me @param {Listed[]} records all that are readable of some patients
 */
export async function pendingRequests(me, records) {
  const [stored, unread] = await Promise.all([readPrivate(me, STORE), unseenRecords(me, records)]);
  /** @type {Finished} */
  const { from, marks } = stored ?? { from: me.now() - UNTRACKED_DAYS * DAY_SECONDS, marks: {} };
  const unreadIds = new Set(unread.map((record) => record.id));
  const charts = grouped(records, ownerOf);
  const checked = [];
  for (const some of pieces([...grouped(incoming(me, records), ownerOf)], CHARTS_AT_ONCE)) {
    const checks = some.map(async ([patient, items]) => {
      const unfinished = unmarked(marks[patient], items);
      const isOld = (/** @type {Listed} */ record) => record.created < from && !unreadIds.has(record.id);
      const pending = unfinished.filter((record) => !isOld(record));
      const found = await check(me, patient, charts.get(patient) ?? [], pending, unreadIds);
      const others = [...found.others, ...unfinished.filter(isOld)];
      return { ...found, patient, others, isSettled: found.finished.length + others.length === unfinished.length };
    });
    checked.push(...(await Promise.all(checks)));
  }
  const finished = checked.flatMap((chart) => chart.finished);
  const others = checked.flatMap((chart) => chart.others);
  // Without these marks the same records are only checked again.
  if (!stored || finished.length || others.length)
    await markFinished(me, records, finished, others, from).catch(() => {});
  const longestFirst = (/** @type {Waiting} */ one, /** @type {Waiting} */ other) =>
    (one.task.due ?? one.task.since) - (other.task.due ?? other.task.since);
  return {
    own: checked.flatMap((chart) => chart.own).sort(longestFirst),
    ofColleagues: checked.flatMap((chart) => chart.ofColleagues).sort(longestFirst),
    /** The patients whose charts could not be read completely. */
    unchecked: checked.filter((chart) => !chart.isComplete).map((chart) => chart.patient),
    /** The patients whose charts must be checked again even if they do not change. */
    unsettled: checked.filter((chart) => !chart.isSettled).map((chart) => chart.patient),
  };
}

/** @param {Session} me @param {string} patient @param {Listed[]} chart @param {Listed[]} pending @param {Set<string>} unreadIds */
async function check(me, patient, chart, pending, unreadIds) {
  /** @type {{ own: Waiting[], ofColleagues: Waiting[], finished: Listed[], others: Listed[], isComplete: boolean }} */
  const found = { own: [], ofColleagues: [], finished: [], others: [], isComplete: true };
  if (!pending.length) return found;
  try {
    const { messages, others, unknown } = await sortOut(me, await me.withCards(pending));
    const { threads, isComplete } = await threadsWith(me, patient, chart, messages);
    const { hospitalOf } = await peopleOf(me, [me.id]);
    const pendingIds = new Set(messages.map((record) => record.id));
    for (const thread of threads) {
      const { task, conversation } = thread;
      const questions = thread.questions.filter(({ record }) => pendingIds.has(record.id));
      // Older messages on several topics share one conversation, so an answer there may be to another message.
      const isLoose = conversation.id === GENERAL || task.stage === "lapsed";
      const ownLast = conversation.messages.findLastIndex(({ record }) => record.author === me.id);
      const unanswered = isLoose ? conversation.messages.slice(ownLast + 1) : [];
      const unread = questions.filter(
        (message) =>
          unanswered.includes(message) && unreadIds.has(message.record.id) && (message.to ?? me.id) === me.id,
      );
      const waiting = { ...thread, patient, shown: isOpen(task) ? questions : unread };
      if (!waiting.shown.length) {
        found.finished.push(
          ...conversation.messages.map(({ record }) => record).filter(({ id }) => pendingIds.has(id)),
        );
      } else if (task.holders.includes(me.id)) {
        found.own.push(waiting);
      } else if (unread.length) {
        found.own.push({ ...waiting, shown: unread });
      } else if (task.owner && hospitalOf(task.owner) === hospitalOf(me.id)) {
        found.ofColleagues.push(waiting);
      }
    }
    return { ...found, others, isComplete: isComplete && !unknown };
  } catch {
    return { ...found, isComplete: false };
  }
}

/** @param {Session} me @param {Listed[]} records all that are readable of the patients concerned @param {Listed[]} messages @param {Listed[]} others */
export function markFinished(me, records, messages, others = [], from = me.now() - UNTRACKED_DAYS * DAY_SECONDS) {
  const messagesOf = grouped(messages, ownerOf);
  const othersOf = grouped(others, ownerOf);
  return updatePrivate(me, STORE, (/** @type {Finished | undefined} */ old) => {
    const marks = new Map(Object.entries(old?.marks ?? {}));
    for (const [patient, items] of grouped(incoming(me, records), ownerOf)) {
      if (!messagesOf.has(patient) && !othersOf.has(patient)) continue;
      const next = withMarks(marks.get(patient), items, messagesOf.get(patient) ?? [], othersOf.get(patient) ?? []);
      marks.delete(patient);
      marks.set(patient, next);
    }
    return { from: old?.from ?? from, marks: bounded(marks) };
  });
}
