// A patient's requests of every kind, for her feed.

import { isMessage } from "../chart.js";
import { unreadMessages } from "../messages/unread.js";
import { threadsWith } from "./conversations.js";
import { referralsOf } from "./referrals.js";
import { DAY_SECONDS, isOpen, STATES } from "./task.js";
import { labelOf, referralTitle, sentenceOf, subjectOf, toneOf } from "./words.js";

/** @import { Listing } from "./referrals.js" */
/** @import { Task } from "./task.js" */
/** @typedef {ReturnType<typeof described>} Request */

/** A conversation that was read and has been quiet for this long is listed only under Messages. */
const QUIET_SECONDS = 90 * DAY_SECONDS;

/** The most recently changed first. Throws or says `isComplete: false` if anything could not be read. @param {Listing} health */
export async function requestsOf(health) {
  const [conversations, referrals] = await Promise.all([conversationRequests(health), referralRequests(health)]);
  return {
    requests: [...conversations.requests, ...referrals.requests].sort((one, other) => other.changed - one.changed),
    isComplete: conversations.isComplete && referrals.isComplete,
  };
}

/** @param {Listing} health */
async function conversationRequests(health) {
  const { me, patient, records } = health;
  const unread = records.some(isMessage) ? await unreadMessages(me, records) : [];
  const recent = records.filter(
    (record) => (isMessage(record) || !record.card) && record.created > me.now() - QUIET_SECONDS,
  );
  const { threads, isComplete } = await threadsWith(me, patient, records, [...unread, ...recent]);
  const unreadIds = new Set(unread.map((record) => record.id));
  const requests = threads.map(({ conversation, task }) => {
    const count = conversation.messages.filter(({ record }) => unreadIds.has(record.id)).length;
    return described(health, task, subjectOf(conversation), count);
  });
  return { requests, isComplete };
}

/** @param {Listing} health */
async function referralRequests(health) {
  const { tasks, isComplete } = await referralsOf(health);
  return { requests: tasks.map((task) => described(health, task, referralTitle(health.me, task), 0)), isComplete };
}

/** @param {Listing} health @param {Task} task @param {string} title @param {number} unread */
const described = ({ me, patient }, task, title, unread) => ({
  id: task.id,
  kind: task.kind,
  title,
  href: `#/messages/${patient}/${task.id}`,
  changed: task.changed,
  state: STATES[task.stage],
  /** A few words for a tag. It is empty for a clinician's message that asks for nothing. */
  label: labelOf(task),
  text: sentenceOf(me, task),
  tone: toneOf(task),
  owner: task.owner,
  unread,
  isOpen: isOpen(task),
  /** Whether it has left its owner, which can happen without a change to `changed`. */
  hasFallenBack: Boolean(task.cause),
  needsPatient: task.needsPatient,
});
