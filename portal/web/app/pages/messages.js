// A patient's requests and conversations with their care team: the list, and one of them.

import { chartOf, marksOf } from "../chart.js";
import { h } from "../dom.js";
import { screeningOf } from "../health/screening.js";
import { messageBody, openMessages, whyNotWrite } from "../message.js";
import { composer } from "../messages/compose.js";
import { conversationsIn } from "../messages/format.js";
import { markSeen, sortOut, unreadMessages } from "../messages/unread.js";
import { actions, buttonLink, callout, card, deferred, empty, link, rows, tag } from "../parts.js";
import { patientLabel } from "../patient-label.js";
import { threadsOf } from "../requests/conversations.js";
import { addressOfReference } from "../requests/entry.js";
import { receiptOf } from "../requests/receipt.js";
import { referralsOf } from "../requests/referrals.js";
import { outOfDate, requestRow, stateBox } from "../requests/rows.js";
import { decisionForm, replyEnvelope, stepButtons } from "../requests/steps.js";
import { isOpen } from "../requests/task.js";
import { referralTitle, subjectOf } from "../requests/words.js";
import { day, moment, t } from "../texts.js";

/** @import { Message } from "../messages/format.js" */
/** @import { ReferralTask } from "../requests/referral-task.js" */
/** @import { Listed } from "../sdk.js" */
/** @import { Session } from "../session.js" */
/** @typedef {import("../requests/conversations.js").Thread<Message>} Thread */

const CONVERSATIONS_AT_ONCE = 10;

/** @param {Session} me @param {string} [patient] @param {string} [id] of a request */
export async function page(me, patient = me.id, id) {
  const address = location.hash;
  const isCarer = me.role === "patient" && patient !== me.id;
  const [chart, screening] = await Promise.all([
    chartOf(me, patient),
    patient === me.id ? undefined : screeningOf(me, patient),
    isCarer && me.learnLabels(),
  ]);
  // Home looks for replies only in the charts of people who have a label.
  if (isCarer && me.kept.names?.[patient]?.name && !me.labels[patient])
    await me.saveLabel(patient, me.nameOf(patient)).catch(() => {});
  const { messages, others, unknown } = await sortOut(me, chart);
  const [opened, unread] = await Promise.all([
    openMessages(me, messages),
    unreadMessages(me, chart).catch(() => undefined),
  ]);
  const conversations = conversationsIn(opened.filter((message) => message.isOpened));
  const isConversation = conversations.some((conversation) => conversation.id === id);
  const [threads, referrals] = await Promise.all([
    // If the states cannot be found out, the messages must still be readable.
    threadsOf(me, patient, conversations).catch(() => conversations.map(withoutState)),
    isConversation ? { tasks: [], isComplete: true } : referralsOf({ me, patient, records: chart }),
  ]);
  const shown = threads.find(({ task }) => task.id === id);
  const referral = referrals.tasks.find((task) => task.id === id);
  const read = shown?.conversation.messages.map((message) => message.record) ?? [];
  const noMarks = () => callout("warn", t("Unread marks are not available right now."));
  // A conversation that the user left while it was loading has not been read.
  const isRead = address === location.hash && read.some((it) => unread?.includes(it));
  const name = { name: me.nameOf(patient) };
  const isIncomplete = unknown > 0 || opened.some((it) => !it.isOpened);
  return {
    title:
      patient === me.id ? t("Messages") : isCarer ? t("Messages for {name}", name) : t("Messages with {name}", name),
    content: [
      (shown || referral || patient !== me.id) &&
        h(
          "div",
          { class: "bar" },
          (shown || referral) && link(`#/messages/${patient}`, t("All conversations")),
          isCarer
            ? link(`#/family/${patient}`, t("Back to {name}", name))
            : patient !== me.id && (await patientLabel(me, patient, chart)),
        ),
      !unread && noMarks(),
      screening?.enabled &&
        callout(
          "warn",
          t(
            "This patient checks new records first. Until then, only they or their guardian can read what carers and clinicians write here. Phone if it is urgent.",
          ),
        ),
      screening?.withheld && threads.some(({ task }) => isOpen(task)) && outOfDate(),
      isIncomplete && callout("warn", t("Some records could not be opened, so messages may be missing.")),
      !referrals.isComplete && callout("warn", t("The referrals could not be checked.")),
      shown && (await conversationView(me, patient, shown, unread ?? [])),
      referral && referralView(me, patient, referral),
      !shown &&
        !referral && [
          overview(me, patient, threads, referrals.tasks, unread ?? [], !isIncomplete && referrals.isComplete),
          patient === me.id && deferred(referralsInChart(me)),
          card(t("New message"), deferred(composer(me, patient))),
        ],
      isRead && deferred(markSeen(me, chart, [...read, ...others]).then(() => undefined, noMarks)),
    ],
  };
}

/** Opening another person's chart would be logged as an access. @param {Session} me */
async function referralsInChart(me) {
  const [{ healthOf }, { hospitalReferrals }] = await Promise.all([
    import("../health/load.js"),
    import("../requests/hospital-referrals.js"),
  ]);
  return hospitalReferrals(await healthOf(me, me.id));
}

/** @param {Thread["conversation"]} conversation @returns {Thread} */
function withoutState(conversation) {
  const { id, messages } = conversation;
  const since = messages[messages.length - 1].record.created;
  return {
    conversation,
    task: { id, kind: "message", stage: "unknown", since, changed: since, holders: [], needsPatient: false },
    questions: [],
  };
}

/**
 * What needs the patient comes first, then what is unread, and then what is open.
 * @param {Session} me @param {string} patient @param {Thread[]} threads @param {ReferralTask[]} referrals
 * @param {Listed[]} unread @param {boolean} isComplete
 */
function overview(me, patient, threads, referrals, unread, isComplete) {
  const requests = [
    ...threads.map(({ task, conversation }) => ({
      task,
      title: subjectOf(conversation),
      count: conversation.messages.filter(({ record }) => unread.includes(record)).length,
    })),
    ...referrals.map((task) => ({ task, title: referralTitle(me, task), count: 0 })),
  ];
  if (!requests.length && !isComplete) return undefined;
  const rankOf = (/** @type {typeof requests[0]} */ { task, count }) =>
    [task.needsPatient, count > 0, isOpen(task), true].indexOf(true);
  requests.sort((one, other) => rankOf(one) - rankOf(other) || other.task.changed - one.task.changed);
  const rowOf = (/** @type {typeof requests[0]} */ { task, title, count }) =>
    requestRow(me, patient, task, title, count);
  const none = empty("message", t("No messages yet"), t("Messages that you send or receive appear here."));
  return card(t("Messages and requests"), requests.length ? rows(requests, rowOf, "", CONVERSATIONS_AT_ONCE) : none);
}

/** @param {Session} me @param {string} patient @param {ReferralTask} task */
function referralView(me, patient, task) {
  const title = referralTitle(me, task);
  const purpose = { envelope: { subject: title }, likely: [task.requester] };
  return [
    card(
      title,
      stateBox(me, task),
      task.letter?.reason && h("p", { class: "written", dir: "auto" }, task.letter.reason),
      h(
        "small",
        {},
        [t("From {name}", { name: me.nameOf(task.requester) }), day(task.at), task.isUrgent && t("Urgent")]
          .filter(Boolean)
          .join(" · "),
      ),
    ),
    card(t("New message"), deferred(composer(me, patient, purpose))),
  ];
}

/** @param {Session} me @param {string} patient @param {Thread} thread @param {Listed[]} unread */
async function conversationView(me, patient, thread, unread) {
  const { conversation, task } = thread;
  const mayWrite = isOpen(task) && !(await whyNotWrite(me, patient));
  const partners = conversation.messages.map((message) => message.to ?? message.record.author).reverse();
  const isStuck = me.role === "patient" && task.needsPatient && isOpen(task);
  const purpose = isStuck
    ? { envelope: replyEnvelope(thread), opening: t("Please answer my earlier message.") }
    : { envelope: replyEnvelope(thread), likely: [task.owner, ...partners] };
  return [
    card(
      subjectOf(conversation),
      stateBox(me, task, patient === me.id && isOpen(task) && deferred(receiptOf(me, thread))),
      h("ol", { class: "thread" }, bubblesOf(me, conversation.messages, unread)),
      actions(
        task.about && buttonLink(addressOfReference(patient, task.about), t("Show the entry")),
        mayWrite && stepButtons(me, thread),
      ),
    ),
    mayWrite && decisionForm(me, thread),
    card(isStuck ? t("Send it to someone else") : t("Reply"), deferred(composer(me, patient, purpose))),
  ];
}

/** @param {Session} me @param {Message[]} messages @param {Listed[]} unread */
function bubblesOf(me, messages, unread) {
  const bubble = (/** @type {Message} */ message) => {
    const { record } = message;
    return h(
      "li",
      { class: me.isOwn(record.author) && "own" },
      h(
        "div",
        { class: "actions" },
        h("strong", {}, me.authorOf(record)),
        message.to &&
          h("small", {}, message.to === me.id ? t("to you") : t("to {name}", { name: me.nameOf(message.to) })),
        unread.includes(record) && tag(t("New")),
        marksOf(record),
      ),
      messageBody(me, message),
      h("small", {}, `${moment(record.created)} · `, link(`#/record/${record.id}`, t("Details"))),
    );
  };
  return messages.map(bubble);
}
