// One model for every request, after FHIR's Task (decision 113). Nothing stores a request's state: it follows from the
// messages and the ledger, so both sides compute the same. This module needs no browser.

/** @import { Conversation, EntryReference, Head } from "../messages/format.js" */
/** @typedef {"message" | "question" | "refill" | "correction" | "referral"} Kind */
/** @typedef {"taken" | "passed" | "closed" | "approved" | "corrected" | "declined" | "withdrawn"} Step */
/** @typedef {keyof typeof STATES} Stage FHIR's `businessStatus` */
/** @typedef {"gone" | "overdue" | "passed" | "unchecked"} Cause why a request is no longer with its owner alone */
/**
 * @typedef {object} Task
 * @property {string} id
 * @property {Kind} kind
 * @property {Stage} stage
 * @property {number} since when it reached that stage, in seconds
 * @property {number} changed when it last changed in any way
 * @property {string} [owner] who has to act, or who did. Without one, it is addressed to all clinicians
 * @property {string[]} holders the clinicians in whose inbox it is
 * @property {boolean} needsPatient
 * @property {number} [due] when the patient was to have an answer. No hand-over changes it
 * @property {Cause} [cause]
 * @property {Stage} [decision] on a refill or a correction. It stays when the patient writes again
 * @property {string} [asked] the id of the patient's latest message
 * @property {EntryReference} [about]
 * @property {string} [requester] of a referral
 * @property {boolean} [isUrgent]
 */
/**
 * @typedef {object} Team
 * @property {string[]} clinicians those who can read the chart now
 * @property {(id: string) => string | undefined} hospitalOf
 * @property {boolean} [isPartial] whether the caller may not ask who else can read it
 */

export const DAY_SECONDS = 86_400;
/** Without an answer in this time, the owner counts as absent. */
export const REPLY_DAYS = 3;
/** The same for a request that somebody has taken up. */
const TAKEN_DAYS = 14;
/** Earlier releases could not close a conversation, so one that ends with "Thank you" must not wait for ever. */
export const UNTRACKED_DAYS = 30;

/** FHIR's `Task.status` for each stage. */
export const STATES = /** @type {const} */ ({
  waiting: "requested",
  taken: "accepted",
  informed: "completed",
  answered: "completed",
  closed: "completed",
  approved: "completed",
  corrected: "completed",
  ended: "completed",
  declined: "rejected",
  returned: "rejected",
  withdrawn: "cancelled",
  hidden: "cancelled",
  revoked: "cancelled",
  expired: "failed",
  left: "failed",
  retracted: "failed",
  lapsed: "failed",
  unknown: "unknown",
});

/** A reply alone does not finish these kinds. @type {Partial<Record<Kind, (Step & Stage)[]>>} */
export const DECISIONS = { refill: ["approved", "declined"], correction: ["corrected", "declined"] };

/** Earlier releases marked a refill request only by its subject, in the sender's language. */
export const REFILL_SUBJECTS = ["Refill request", "Rezeptanfrage"];
/** @type {Kind[]} */
const CONVERSATION_KINDS = ["message", "question", "refill", "correction"];

/** @param {Pick<Task, "stage">} task */
export const isOpen = ({ stage }) => stage === "waiting" || stage === "taken";

/** @param {Task} task */
export const awaitsDecision = (task) => isOpen(task) && task.kind in DECISIONS && !task.decision;

/** @param {Conversation<Head>} conversation @returns {Kind} */
function kindOf({ id, messages: [first] }) {
  if (first.record.id !== id) return "message";
  if (!first.kind && REFILL_SUBJECTS.includes(first.subject)) return "refill";
  return CONVERSATION_KINDS.find((kind) => kind === first.kind) ?? "message";
}

/**
 * The request that a conversation is. `withFallback` then says who has it.
 * @param {Conversation<Head>} conversation @param {(id: string) => boolean} isClinician @param {number} now
 */
export function taskOf(conversation, isClinician, now) {
  const { id, messages } = conversation;
  const [first] = messages;
  /** @type {Task} */
  const task = {
    id,
    kind: isClinician(first.record.author) ? "message" : kindOf(conversation),
    stage: "informed",
    since: first.record.created,
    changed: first.record.created,
    holders: [],
    needsPatient: false,
    about: first.about,
  };
  const earlier = new Set();
  for (const message of messages) {
    task.changed = Math.max(task.changed, message.record.created);
    // An answer that crossed with a newer message of the patient's must not close the request.
    const hasCrossed = earlier.has(message.answers) && message.answers !== task.asked;
    if (isClinician(message.record.author)) applyAnswer(task, message, hasCrossed);
    else applyQuestion(task, message);
    earlier.add(message.record.id);
  }
  const isTracked = messages.some((message) => message.kind && message.record.id === task.asked);
  if (isOpen(task) && !isTracked && now > task.changed + UNTRACKED_DAYS * DAY_SECONDS) task.stage = "lapsed";
  task.needsPatient = task.stage === "retracted" && now < task.changed + UNTRACKED_DAYS * DAY_SECONDS;
  return task;
}

/** @param {Task} task @param {Stage} stage @param {Head} message @param {string | undefined} owner */
function moveTo(task, stage, message, owner) {
  Object.assign(task, { stage, since: message.record.created, owner, cause: undefined });
}

/** A message of the patient or of a carer. @param {Task} task @param {Head} message */
function applyQuestion(task, message) {
  const { record, to, step } = message;
  if (record.hidden || record.status !== "active") {
    if (!isOpen(task)) moveTo(task, record.hidden ? "hidden" : "withdrawn", message, to);
    return;
  }
  if (step === "withdrawn") {
    if (isOpen(task)) moveTo(task, "withdrawn", message, task.owner);
    return;
  }
  task.asked = record.id;
  // A reminder to the same clinician does not postpone the fallback.
  if (isOpen(task) && to === task.owner) return;
  moveTo(task, "waiting", message, to);
  task.due = record.created + REPLY_DAYS * DAY_SECONDS;
}

/** @param {Task} task @param {Head} message @param {boolean} hasCrossed */
function applyAnswer(task, message, hasCrossed) {
  const { author, status } = message.record;
  const decision = DECISIONS[task.kind]?.find((step) => step === message.step);
  if (status !== "active") {
    // The inboxes dropped the request when it was answered, so only the patient can bring it back.
    const hadFinished = decision || (!awaitsDecision(task) && !["taken", "passed"].includes(message.step));
    if (isOpen(task) && hadFinished && !hasCrossed) moveTo(task, "retracted", message, author);
    return;
  }
  if (decision) task.decision = decision;
  if (hasCrossed) return;
  if (decision) {
    moveTo(task, decision, message, author);
  } else if (!isOpen(task)) {
    if (task.stage === "informed") moveTo(task, "informed", message, author);
    else if (!message.step && !task.decision) moveTo(task, "answered", message, author);
  } else if (message.step === "passed") {
    moveTo(task, "waiting", message, author);
    task.cause = "passed";
  } else if (message.step === "taken" || awaitsDecision(task)) {
    moveTo(task, "taken", message, author);
  } else {
    moveTo(task, message.step === "closed" ? "closed" : "answered", message, author);
  }
}

/** The clinicians of the owner's hospital who may read the chart already. @param {Team} team @param {string} owner */
export const colleaguesOf = (team, owner) =>
  team.clinicians.filter((id) => id !== owner && team.hospitalOf(id) === team.hospitalOf(owner));

/** Says who has an open conversation, and whether the patient must act. @param {Task} task @param {Team} team @param {number} now @returns {Task} */
export function withFallback(task, team, now) {
  if (!isOpen(task)) return task;
  const { owner } = task;
  const fallsBack = task.since + (task.stage === "taken" ? TAKEN_DAYS : REPLY_DAYS) * DAY_SECONDS;
  const isOverdue = now >= fallsBack;
  const changed = isOverdue ? Math.max(task.changed, fallsBack) : task.changed;
  // Each new owner gets their own time, but a chain of them must not keep the patient waiting.
  const hasWaitedTooLong = now >= (task.due ?? task.since) + TAKEN_DAYS * DAY_SECONDS;
  if (!owner) {
    const cause = isOverdue ? "overdue" : undefined;
    return {
      ...task,
      changed,
      cause,
      holders: team.clinicians,
      needsPatient: isOverdue || !team.clinicians.length,
    };
  }
  let { cause } = task;
  if (!team.clinicians.includes(owner)) cause = team.isPartial ? "unchecked" : "gone";
  else if (isOverdue) cause ??= "overdue";
  if (!cause) return { ...task, holders: [owner], needsPatient: hasWaitedTooLong };
  const colleagues = colleaguesOf(team, owner);
  const keepsIt = cause === "overdue" || (cause === "passed" && !colleagues.length);
  // The colleagues get as long as the owner had. After that, waiting longer is unlikely to help.
  const teamEnd = cause === "passed" ? fallsBack : fallsBack + REPLY_DAYS * DAY_SECONDS;
  return {
    ...task,
    changed,
    cause,
    holders: keepsIt ? [owner, ...colleagues] : colleagues,
    needsPatient: !colleagues.length || now >= teamEnd || hasWaitedTooLong,
  };
}
