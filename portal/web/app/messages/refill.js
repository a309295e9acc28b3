// A refill request is a conversation. Its state follows from its messages, so both sides see the same.

import { choice, form, lines } from "../forms.js";
import { send, whyNotWrite } from "../message.js";
import { card, faint } from "../parts.js";
import { go } from "../shell.js";
import { day, t } from "../texts.js";
import { Mistake } from "../trouble.js";

/** @import { Tone } from "../parts.js" */
/** @import { Session } from "../session.js" */
/** @import { Conversation, Message } from "./format.js" */

/** The subject of a request, in each language of the portal. */
export const SUBJECTS = ["Refill request", "Rezeptanfrage"];

/** @param {Message} message */
export const isRefillRequest = ({ subject, conversation, record }) =>
  SUBJECTS.includes(subject) && conversation === record.id;

/**
 * Nothing for another conversation. Only a clinician's message counts as an answer.
 * @param {Session} me @param {Conversation} conversation
 * @returns {{ text: string, tone: Tone, isOpen: boolean, isAnswered: boolean } | undefined}
 */
export function refillState(me, { messages }) {
  if (!isRefillRequest(messages[0])) return undefined;
  const answers = messages.filter(
    ({ record }) => record.status === "active" && record.author !== record.owner && !me.isCarer(record.author),
  );
  const decision = answers.findLast((it) => ["approved", "declined"].includes(it.refill));
  const when = { day: day((decision ?? answers.at(-1) ?? messages[0]).record.created) };
  const state = { isOpen: !decision, isAnswered: answers.length > 0 };
  if (decision?.refill === "approved") return { ...state, tone: "good", text: t("Refill approved on {day}", when) };
  if (decision) return { ...state, tone: "warn", text: t("Refill declined on {day}", when) };
  const text = answers.length
    ? t("Refill request answered on {day}", when)
    : t("Refill requested on {day}, no answer yet", when);
  return { ...state, tone: "plain", text };
}

/** For a clinician who may write to the patient, while the request is open. @param {Session} me @param {string} patient @param {Conversation} request */
export async function refillDecision(me, patient, request) {
  if (me.role !== "practitioner" || !refillState(me, request)?.isOpen || (await whyNotWrite(me, patient)))
    return undefined;
  const words = { approved: t("Your refill request is approved."), declined: t("Your refill request is declined.") };
  const options = /** @type {[string, string][]} */ ([
    ["", t("Choose")],
    ["approved", t("Approve")],
    ["declined", t("Decline")],
  ]);
  const fields = [
    choice(t("Decision"), "refill", options, ""),
    lines(t("Where to collect it, or why not"), "note", { maxlength: 2000 }),
    faint(t("Nothing is sent to a pharmacy. Issue the prescription as you usually do.")),
  ];
  const deciding = form(fields, t("Send the decision"), async ({ text }) => {
    if (!text("note")) throw new Mistake(t("Enter a message."));
    const refill = text("refill") === "approved" ? "approved" : "declined";
    await send(me, patient, `${words[refill]}\n${text("note")}`, undefined, { ...request, refill });
    go(t("Message sent."));
  });
  return card(t("Answer the request"), deciding);
}
