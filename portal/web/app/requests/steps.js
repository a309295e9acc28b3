// What each side can do with a request. Each step is a message, so the other side sees it and older clients can show it.

import { button, choice, form, lines } from "../forms.js";
import { send } from "../message.js";
import { card, faint } from "../parts.js";
import { go } from "../shell.js";
import { t } from "../texts.js";
import { Mistake } from "../trouble.js";
import { awaitsDecision, colleaguesOf, DECISIONS, isOpen } from "./task.js";

/** @import { Envelope } from "../message.js" */
/** @import { Session } from "../session.js" */
/** @import { Thread } from "./conversations.js" */
/** @import { Step } from "./task.js" */

const NOTE_CHARS_MAX = 2000;

/** For a further message in a conversation. @param {Thread} thread @returns {Envelope} */
export const replyEnvelope = ({ conversation: { id, subject }, task }) => ({
  id,
  subject,
  kind: task.kind,
  answers: task.asked,
});

/** @param {Session} me @param {Thread} thread @param {Step} step @param {string} words */
async function take(me, thread, step, words) {
  const patient = thread.conversation.messages[0].record.owner;
  await send(me, patient, words, undefined, { ...replyEnvelope(thread), step });
  go(me.role === "patient" ? t("The request was withdrawn.") : t("The patient has been told."));
}

/** Buttons for somebody who may write in the chart. @param {Session} me @param {Thread} thread */
export function stepButtons(me, thread) {
  const { task, team } = thread;
  if (!isOpen(task)) return [];
  const offer = (/** @type {string} */ verb, /** @type {Step} */ step, /** @type {string} */ words, sure = "") =>
    button(verb, () => take(me, thread, step, words), { sure });
  if (me.role === "patient")
    return offer(t("Withdraw the request"), "withdrawn", t("I no longer need an answer."), t("Withdraw this request?"));
  const isOwner = task.owner === me.id;
  const isWorking = isOwner && task.stage === "taken" && !task.cause;
  const mayPass = isOwner && task.cause !== "passed" && team && colleaguesOf(team, me.id).length > 0;
  return [
    !isWorking && offer(isOwner ? t("Take it up") : t("Take over"), "taken", t("I am dealing with your request.")),
    mayPass && offer(t("Pass to colleagues"), "passed", t("I have passed your request to my colleagues.")),
    !awaitsDecision(task) && offer(t("Close without a reply"), "closed", t("I have read your message.")),
  ].flatMap((nodes) => nodes || []);
}

/** The wording of the decisions in `DECISIONS`: the one that grants the request comes first. */
const DECISION_FORMS = {
  refill: {
    verbs: [t("Approve"), t("Decline")],
    words: [t("Your refill request is approved."), t("Your refill request is declined.")],
    note: t("Where to collect it, or why not"),
    help: t("Nothing is sent to a pharmacy. Issue the prescription as you usually do."),
  },
  correction: {
    verbs: [t("I have corrected the entry"), t("Decline")],
    words: [t("The entry has been corrected."), t("The entry will not be changed.")],
    note: t("What you changed, or why not"),
    help: t("This does not change the entry. Correct it first, in the chart or in your hospital's own system."),
  },
};

/** For a clinician who may write to the patient. @param {Session} me @param {Thread} thread */
export function decisionForm(me, thread) {
  const { task } = thread;
  const steps = DECISIONS[task.kind];
  if (me.role !== "practitioner" || !steps || !awaitsDecision(task)) return undefined;
  const { verbs, words, note, help } = DECISION_FORMS[task.kind === "refill" ? "refill" : "correction"];
  /** @type {[string, string][]} */
  const options = steps.map((step, at) => [step, verbs[at]]);
  const fields = [
    choice(t("Decision"), "decision", [["", t("Choose")], ...options], ""),
    lines(note, "note", { maxlength: NOTE_CHARS_MAX }),
    faint(help),
  ];
  const deciding = form(fields, t("Send the decision"), (typed) => {
    if (!typed.text("note")) throw new Mistake(t("Enter a message."));
    const at = options.findIndex(([step]) => step === typed.text("decision"));
    return take(me, thread, steps[at], `${words[at]}\n${typed.text("note")}`);
  });
  return card(t("Answer the request"), deciding);
}
