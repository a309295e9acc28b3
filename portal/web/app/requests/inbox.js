// The rows of a clinician's inbox for messages, questions, refills and corrections.

import { h } from "../dom.js";
import { screeningOf } from "../health/screening.js";
import { messageBody, openMessages, whyNotWrite } from "../message.js";
import { markSeen } from "../messages/unread.js";
import { actions, buttonLink, callout, deferred, faint, onDemand, rows, tag } from "../parts.js";
import { patientLabel, patientLink } from "../patient-label.js";
import { moment, t } from "../texts.js";
import { step } from "../visits/row.js";
import { addressOfReference } from "./entry.js";
import { markFinished } from "./pending.js";
import { outOfDate } from "./rows.js";
import { stepButtons } from "./steps.js";
import { awaitsDecision, isOpen } from "./task.js";
import { KIND_NAMES, sentenceOf, stateTag } from "./words.js";

/** @import { Listed } from "../sdk.js" */
/** @import { Session } from "../session.js" */
/** @import { pendingRequests, Waiting } from "./pending.js" */

const REQUESTS_AT_ONCE = 20;

/** @param {Session} me @param {Awaited<ReturnType<typeof pendingRequests>>} pending @param {Listed[]} records @param {string} none */
export function requestList(me, { own, ofColleagues, unchecked }, records, none) {
  const list = (/** @type {Waiting[]} */ requests, /** @type {string} */ otherwise) =>
    rows(requests, (request) => requestRow(me, request, records), otherwise, REQUESTS_AT_ONCE);
  const warningOf = (/** @type {string} */ patient) =>
    callout("warn", patientLink(me, patient), ": ", t("Some records could not be opened, so messages may be missing."));
  const covering = t("Waiting for colleagues at your hospital ({count})", { count: ofColleagues.length });
  return [
    unchecked.map(warningOf),
    (own.length > 0 || !unchecked.length) && list(own, none),
    ofColleagues.length > 0 && onDemand(covering, () => list(ofColleagues, "")),
  ];
}

/** @param {Session} me @param {Waiting} request @param {Listed[]} records */
function requestRow(me, request, records) {
  const { patient, conversation, task, shown } = request;
  const { subject } = conversation;
  const isDerived = shown[0].firstLine.startsWith(subject.replace(/…$/, ""));
  return h(
    "li",
    { class: "entry" },
    h(
      "div",
      { class: "bar" },
      deferred(patientLabel(me, patient, records)),
      actions(task.kind !== "message" && tag(KIND_NAMES[task.kind], "plain"), task.cause && stateTag(task)),
    ),
    !isDerived && h("strong", { dir: "auto" }, subject),
    deferred(messagesOf(me, request)),
    isOpen(task) && [faint(sentenceOf(me, task)), deferred(staleness(me, patient))],
    deferred(actionsOf(me, request, records)),
  );
}

/** A colleague's step is a record, and waits like any other. @param {Session} me @param {string} patient */
const staleness = async (me, patient) => (await screeningOf(me, patient)).withheld && outOfDate();

/** @param {Session} me @param {Waiting} request */
async function messagesOf(me, { shown }) {
  const messages = await openMessages(
    me,
    shown.map(({ record }) => record),
  );
  return messages.map((message) => {
    const { record } = message;
    const sender = record.author === record.owner ? "" : `${me.authorOf(record)} · `;
    return h("div", { class: "stack" }, messageBody(me, message), h("small", {}, sender, moment(record.created)));
  });
}

/** A clinician who cannot answer can only take the request out of their own inbox. @param {Session} me @param {Waiting} request @param {Listed[]} records */
async function actionsOf(me, request, records) {
  const { patient, task, shown } = request;
  const refusal = await whyNotWrite(me, patient);
  const verb = awaitsDecision(task) ? t("Answer the request") : t("Reply");
  const messages = shown.map(({ record }) => record);
  // A colleague's request must still be there if it falls back.
  const isOwn = task.holders.includes(me.id) || shown.every(({ to }) => to === me.id);
  const markRead = () => markSeen(me, records, messages).then(() => markFinished(me, records, messages));
  return [
    refusal && faint(refusal),
    actions(
      buttonLink(`#/messages/${patient}/${task.id}`, refusal ? t("Open") : verb, { main: true }),
      task.about && buttonLink(addressOfReference(patient, task.about), t("Show the entry")),
      !refusal && stepButtons(me, request),
      (!isOpen(task) || (refusal && isOwn)) && step(t("Mark as read"), markRead, false),
    ),
  ];
}
