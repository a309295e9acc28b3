// The state of a request in words. The patient and the clinicians read the same, and she also gets her next step.

import { tag } from "../parts.js";
import { day, locale, t } from "../texts.js";
import { hasComeBack } from "./referral-task.js";
import { isOpen } from "./task.js";

/** @import { Tone } from "../parts.js" */
/** @import { Session } from "../session.js" */
/** @import { Kind, Stage, Task } from "./task.js" */

/** @type {Record<Kind, string>} */
export const KIND_NAMES = {
  message: t("Message"),
  question: t("Question about an entry"),
  refill: t("Refill request"),
  correction: t("Request for a correction"),
  referral: t("Referral"),
};

/** @type {Record<Stage, string>} */
const LABELS = {
  waiting: t("Waiting for an answer"),
  taken: t("Accepted"),
  informed: "",
  answered: t("Answered"),
  closed: t("Read and closed"),
  approved: t("Approved"),
  corrected: t("Corrected"),
  ended: t("Ended"),
  declined: t("Declined"),
  returned: t("Accepted, then declined"),
  withdrawn: t("Withdrawn"),
  hidden: t("Not delivered"),
  revoked: t("Revoked by the patient"),
  expired: t("Expired without an answer"),
  left: t("Clinician no longer available"),
  retracted: t("Answer withdrawn"),
  lapsed: t("No reply"),
  unknown: t("Status unknown"),
};

/** @param {Task} task */
export function labelOf(task) {
  const { kind, stage, cause, holders } = task;
  if (kind !== "referral" && isOpen(task) && !holders.length && cause !== "unchecked") return t("No recipient");
  if (cause === "overdue") return t("Answer overdue");
  if (cause === "gone" || cause === "passed") return t("Passed to colleagues");
  return stage === "taken" && kind !== "referral" ? t("In progress") : LABELS[stage];
}

/** @param {Task} task @returns {Tone} */
export function toneOf(task) {
  if (task.needsPatient || hasComeBack(task) || ["unknown", "hidden"].includes(task.stage)) return "warn";
  return ["answered", "approved", "corrected", "taken"].includes(task.stage) && !task.cause ? "good" : "plain";
}

/** @param {Task} task */
export const stateTag = (task) => task.stage !== "informed" && tag(labelOf(task), toneOf(task));

/** "You" does not fit into these sentences. @param {Session} me @param {string} [id] */
export function nameIn(me, id) {
  if (!id) return t("A colleague");
  return (id === me.id && me.name) || me.nameOf(id);
}

/** @param {Session} me @param {Task} task */
export function sentenceOf(me, task) {
  const sentences = task.kind === "referral" ? referralSentences(me, task) : conversationSentences(me, task);
  return sentences.filter(Boolean).join(" ");
}

/** @param {Session} me @param {Task} task */
function conversationSentences(me, task) {
  const values = { name: nameIn(me, task.owner), day: day(task.since) };
  if (isOpen(task)) return openSentences(me, task, values);
  /** @type {Partial<Record<Stage, string>>} */
  const sentences = {
    informed: t("From {name}, {day}.", values),
    answered: t("{name} answered on {day}.", values),
    closed: t("{name} read it and closed it without a reply on {day}.", values),
    approved: t("{name} approved it on {day}.", values),
    corrected: t("{name} marked the entry as corrected on {day}. The chart may show the change later.", values),
    declined: t("{name} declined it on {day}.", values),
    withdrawn: t("The request was withdrawn."),
    hidden: t("The message is hidden, so no clinician can read it."),
    retracted: t("The answer from {name} was withdrawn.", values),
    lapsed: t("No reply was sent."),
    unknown: t("It could not be checked who has this request."),
  };
  const mayAskAgain = me.role === "patient" && ["retracted", "lapsed", "closed"].includes(task.stage);
  return [sentences[task.stage], mayAskAgain && t("Write again if you still need an answer.")];
}

/** @param {Session} me @param {Task} task @param {{ name: string, day: string }} values */
function openSentences(me, { stage, owner, cause, holders, due = 0, needsPatient }, values) {
  if (cause === "unchecked") return [t("Addressed to {name}, who may no longer have access.", values)];
  const others = holders.filter((id) => id !== owner).map((id) => nameIn(me, id));
  const names = new Intl.ListFormat(locale).format(others);
  const causes = {
    gone: t("{name} can no longer read this chart.", values),
    overdue: owner ? t("{name} has not answered in time.", values) : t("Nobody has answered in time."),
    passed: t("{name} passed it on.", values),
  };
  const sentences = [cause && causes[cause]];
  if (!holders.length) sentences.push(t("Nobody has this request now, so it will not be answered."));
  else if (others.length) sentences.push(t("It is now with {names}.", { names }));
  else if (cause) sentences.push(t("No colleague at that hospital has access to the chart."));
  else if (stage === "taken") sentences.push(t("{name} took it up on {day}.", values));
  else sentences.push(t("Sent to {name} on {day}.", values));
  if (me.now() >= due) sentences.push(t("An answer was due by {day}.", { day: day(due) }));
  else if (!needsPatient) sentences.push(t("An answer is due by {day}.", { day: day(due) }));
  if (needsPatient && me.role === "patient") sentences.push(t("Send it to someone else, or phone your hospital."));
  return sentences;
}

/** @param {Session} me @param {Task} task */
function referralSentences(me, task) {
  const values = { name: nameIn(me, task.owner), day: day(task.since), due: day(task.due ?? task.since) };
  /** @type {Partial<Record<Stage, string>>} */
  const sentences = {
    waiting: task.cause
      ? t("{name} has not answered in time.", values)
      : t("{name} has not accepted the referral yet. An answer is due by {due}.", values),
    taken: t("{name} accepted the referral on {day}. That does not book a visit.", values),
    declined: t("{name} declined the referral. It will not lead to a visit.", values),
    returned: t("{name} accepted the referral, and then declined it.", values),
    withdrawn: t("The referral was withdrawn."),
    revoked: t("The access that the referral gave was revoked."),
    ended: t("The access that the referral gave has ended."),
    expired: t("The referral was not accepted, and can no longer be."),
    left: t("{name} is no longer available.", values),
    unknown: t("It is not known here whether this referral was accepted."),
  };
  const mustAsk = me.role === "patient" && (task.needsPatient || task.stage === "unknown");
  const advice = task.holders.includes(task.requester ?? "")
    ? t("Ask {name} or your hospital what happens next.", { name: nameIn(me, task.requester) })
    : t("Ask your hospital what happens next.");
  return [sentences[task.stage], mustAsk && advice];
}

/** @param {Session} me @param {import("./referral-task.js").ReferralTask} task */
export const referralTitle = (me, { owner, requester }) =>
  owner
    ? t("Referral to {name}", { name: nameIn(me, owner) })
    : t("Referral by {name}", { name: nameIn(me, requester) });

/** @param {{ subject: string }} conversation */
export const subjectOf = ({ subject }) => subject || t("General messages");
