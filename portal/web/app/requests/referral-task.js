// A referral as a request. Its letter is in the chart, and its state is on the ledger, where the two clinicians can ask
// for it. The patient has only her access log and her grants. This module needs no browser.

import { textOf } from "../../../../sdk/javascript/src/bytes.js";
import { jsonIn, list, object, text } from "../../../../sdk/javascript/src/formats/json.js";
import { DAY_SECONDS, isOpen, REPLY_DAYS } from "./task.js";

/** @import { Grant, LoggedAction, Referral } from "../model.js" */
/** @import { Bytes, Listed } from "../sdk.js" */
/** @import { Stage, Task } from "./task.js" */
/** @typedef {Pick<LoggedAction, "kind" | "object" | "actor" | "at">} ReferralEvent */
/** @typedef {{ id: string, from: string, to?: string, at: number, stage: Stage, since: number }} Course what became of one referral */
/** @typedef {{ record: Listed, to?: string, isUrgent?: boolean, reason?: string }} Letter a withdrawn one is not opened */
/** @typedef {Task & { requester: string, at: number, letter?: Letter }} ReferralTask */

const URGENT_DAYS = 1;
/** A letter is dated by its day, so a referral that is tried again on that day has the same letter. */
const PAIRING_SECONDS = DAY_SECONDS;
/** A referral that has come back asks for the patient's attention for this long. */
const ATTENTION_SECONDS = 30 * DAY_SECONDS;

/** Nothing unless the portal's referral form wrote it. @param {Listed} record @param {Bytes} content @returns {Letter | undefined} */
export function letterIn(record, content) {
  const request = object(jsonIn(textOf(content)));
  const performer = object(list(request.performer)[0]?.identifier);
  if (request.resourceType !== "ServiceRequest" || performer.system !== "urn:carecord:person") return undefined;
  if (request.status !== "active" || !/^[0-9a-f]{32}$/.test(text(performer.value))) return undefined;
  const reason = text(list(request.reasonCode)[0]?.text);
  return { record, to: text(performer.value), isUrgent: request.priority === "urgent", reason };
}

/**
 * For one of its two clinicians. The ledger has one status for every end, but accepting a referral gives its grant a new
 * time, and only a revocation marks it.
 * @param {Referral} referral @param {boolean} hasParent whether the referrer still has the grant that was passed on @param {number} now
 * @returns {Course}
 */
export function courseOnLedger({ from, to, status, at, grant }, hasParent, now) {
  const isOver = grant.until <= now;
  /** @type {Stage} */
  let stage = hasParent ? "revoked" : "ended";
  if (status === "offered") stage = isOver || !hasParent ? "expired" : "waiting";
  else if (status === "accepted") stage = isOver ? "ended" : "taken";
  else if (!grant.revoked) stage = grant.created === at ? "declined" : "returned";
  return { id: grant.id, from, to, at, stage, since: grant.revoked ?? grant.created };
}

/** For the patient. @param {ReferralEvent[]} events from her log @param {Grant[]} grants hers @param {number} now @returns {Course[]} */
export function coursesInLog(events, grants, now) {
  const inForce = grants.filter((grant) => grant.effect === "permit" && !grant.revoked && now < grant.until);
  return events
    .filter((event) => event.kind === "refer")
    .map(({ object: id, actor: from, at }) => {
      const eventOf = (/** @type {string} */ kind) =>
        events.find((event) => event.object === id && event.kind === kind);
      const accepted = eventOf("acceptReferral");
      const end = eventOf("endReferral") ?? eventOf("revoke");
      const course = { id, from, to: accepted?.actor, at, since: (end ?? accepted)?.at ?? at };
      if (end?.actor === from) return { ...course, stage: "withdrawn" };
      if (end && !accepted) return { ...course, to: end.actor, stage: "declined" };
      if (end) return { ...course, stage: end.actor === course.to ? "returned" : "revoked" };
      if (accepted) return { ...course, stage: inForce.some((grant) => grant.id === id) ? "taken" : "ended" };
      const mayBeAccepted = inForce.some(
        ({ delegate, created, grantee }) =>
          delegate && created <= at && (!("subject" in grantee) || grantee.subject === from),
      );
      return { ...course, stage: mayBeAccepted ? "waiting" : "expired" };
    });
}

/**
 * No letter names its referral, because it is stored first. So a referral belongs to its sender's latest letter before it.
 * A referral from the command line has no letter.
 * @param {Letter[]} letters @param {Course[]} courses @returns {{ letter?: Letter, course?: Course }[]}
 */
export function paired(letters, courses) {
  const newestFirst = letters.toSorted((one, other) => other.record.created - one.record.created);
  const fits = (/** @type {Letter} */ { record, to }, /** @type {Course} */ course) =>
    record.author === course.from && (!to || !course.to || to === course.to);
  /** @type {Map<Letter, Course>} */
  const found = new Map();
  const alone = [];
  for (const course of courses.toSorted((one, other) => one.at - other.at)) {
    const letter = newestFirst.find((candidate) => {
      const delay = course.at - candidate.record.created;
      return !found.has(candidate) && fits(candidate, course) && delay >= 0 && delay < PAIRING_SECONDS;
    });
    if (letter) found.set(letter, course);
    else alone.push({ course });
  }
  // While a referral is open, a second letter to the same colleague makes no second one.
  const sharedBy = (/** @type {Letter} */ letter) =>
    [...found].findLast(([earlier, course]) => {
      const { created } = letter.record;
      const wasOpen = course.at <= created && (isOpen(course) || created <= course.since);
      return earlier.to === letter.to && fits(letter, course) && wasOpen;
    })?.[1];
  const known = letters.filter((letter) => letter.to || found.has(letter));
  return [...known.map((letter) => ({ letter, course: found.get(letter) ?? sharedBy(letter) })), ...alone];
}

/** Whether the referring clinician has to find somebody else. @param {Pick<Task, "stage" | "cause">} task */
export const hasComeBack = ({ stage, cause }) =>
  cause === "overdue" || ["declined", "returned", "expired", "left"].includes(stage);

/**
 * A referral falls back to the clinician who made it.
 * @param {Course} course @param {boolean | undefined} isUrgent @param {(id: string) => boolean} hasLeft @param {number} now
 * @returns {ReferralTask}
 */
export function referralTask({ id, from, to, at, stage, since }, isUrgent, hasLeft, now) {
  /** @type {ReferralTask} */
  const task = {
    id,
    kind: "referral",
    stage,
    since,
    changed: since,
    at,
    owner: to,
    requester: from,
    isUrgent,
    holders: [],
    needsPatient: false,
  };
  if (isOpen(task) && to && hasLeft(to)) task.stage = "left";
  // The ledger lets nobody accept the referral of a suspended clinician.
  if (task.stage === "waiting" && hasLeft(from)) task.stage = "expired";
  if (task.stage === "waiting") {
    task.due = at + (isUrgent ? URGENT_DAYS : REPLY_DAYS) * DAY_SECONDS;
    if (now >= task.due) Object.assign(task, { cause: "overdue", changed: task.due });
  }
  if (isOpen(task) && to) task.holders.push(to);
  if (hasComeBack(task) && !hasLeft(from)) task.holders.push(from);
  task.needsPatient = hasComeBack(task) && now < task.changed + ATTENTION_SECONDS;
  return task;
}

/**
 * All referrals of one patient.
 * @param {ReturnType<typeof paired>} pairs @param {(id: string) => boolean} hasLeft @param {number} now
 * @returns {ReferralTask[]}
 */
export function referralTasks(pairs, hasLeft, now) {
  const tasks = [];
  for (const { letter, course } of pairs) {
    const { id = "", author = "", created = 0, status = "active" } = letter?.record ?? {};
    /** @type {Course} */
    const known = { id, from: author, at: created, stage: "unknown", since: created, ...course };
    if (letter) Object.assign(known, { id, to: letter.to ?? known.to });
    if (status !== "active" && (isOpen(known) || !course)) known.stage = "withdrawn";
    tasks.push({ ...referralTask(known, letter?.isUrgent, hasLeft, now), letter });
  }
  for (const task of tasks) {
    const isReplaced = tasks.some(
      (later) => later.requester === task.requester && later !== task && later.at >= task.since,
    );
    if (isReplaced && task.letter?.record.status !== "active") task.needsPatient = false;
  }
  return tasks;
}
