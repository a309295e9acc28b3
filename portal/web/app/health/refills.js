// Beside a medication: the button that asks for a refill, and the state of the last request.

import { isMessage } from "../chart.js";
import { confirmed } from "../confirm.js";
import { button } from "../forms.js";
import { readersOf, send } from "../message.js";
import { addresseeIn, recipientField } from "../messages/recipient.js";
import { link, tag } from "../parts.js";
import { threadsWith } from "../requests/conversations.js";
import { isReferredTo, referenceTo } from "../requests/entry.js";
import { awaitsDecision, DAY_SECONDS, REFILL_SUBJECTS } from "../requests/task.js";
import { labelOf } from "../requests/words.js";
import { go } from "../shell.js";
import { day, t } from "../texts.js";
import { Mistake } from "../trouble.js";
import { mayApply } from "./topics.js";

/** @import { Thread } from "../requests/conversations.js" */
/** @import { Task } from "../requests/task.js" */
/** @import { Health } from "./load.js" */
/** @import { Entry } from "./model.js" */

/** A request is shown beside its medication for this long. */
const SHOWN_SECONDS = 30 * DAY_SECONDS;

/** Returns the button and the state for each medication. @param {Health} health */
export async function refills(health) {
  const { me, patient, records } = health;
  // Opening a message is logged, so none is opened unless a title shows a request.
  const recent = records.filter(
    (record) =>
      isMessage(record) &&
      record.created > me.now() - SHOWN_SECONDS &&
      REFILL_SUBJECTS.some((title) => record.card?.title.startsWith(title)),
  );
  const { threads, isComplete } = await threadsWith(me, patient, records, recent).catch(() => ({
    threads: [],
    isComplete: false,
  }));
  return (/** @type {Entry} */ entry) => {
    const isDoubtful =
      entry.conflicts || entry.isProposal || entry.isReportedByPatient || entry.hasRunOut || !mayApply(entry);
    const isCurrent =
      entry.statusCode === "active" ||
      (entry.phase === "unknown" && !entry.isSupply && (!entry.status || entry.statusCode === "unknown"));
    const isTaken = isCurrent && !entry.isProhibition && !entry.isDenial && !entry.hasOnlyCode && !isDoubtful;
    if (!isTaken || entry.sources.every((it) => it.role !== "practitioner")) return [];
    const task = threads.find((thread) => isFor(thread, entry))?.task;
    const mayAsk = me.role === "patient" && (!task || !awaitsDecision(task) || task.needsPatient);
    return [
      task && link(`#/messages/${patient}/${task.id}`, stateOf(task)),
      !task && !isComplete && tag(t("Earlier refill requests could not be checked"), "warn"),
      ...(mayAsk ? button(t("Request a refill"), () => requestRefill(health, entry)) : []),
    ];
  };
}

/** @param {Task} task */
function stateOf(task) {
  const when = { day: day(task.since) };
  if (task.stage === "approved") return t("Refill approved on {day}", when);
  if (task.stage === "declined") return t("Refill declined on {day}", when);
  if (task.decision)
    return t("Refill request: {name}", { name: labelOf({ ...task, stage: task.decision, cause: undefined }) });
  if (task.stage === "waiting" && !task.cause && !task.needsPatient)
    return t("Refill requested on {day}, no answer yet", when);
  return t("Refill request: {name}", { name: labelOf(task) });
}

/** A request from an earlier release, or for an earlier prescription, has only the name in common. @param {Thread} thread @param {Entry} entry */
const isFor = ({ task, conversation }, entry) =>
  task.kind === "refill" &&
  (isReferredTo(entry, task.about) ||
    conversation.messages[0].firstLine.replace(/\p{Bidi_Control}/gu, "").endsWith(`: ${entry.name}`));

/** @param {Health} health @param {Entry} entry */
async function requestRefill({ me, patient, byId }, entry) {
  const { name, dose = [], sources } = entry;
  const readers = await readersOf(me, patient);
  const authors = sources.map((it) => byId.get(it.record)?.author);
  const recipient = recipientField(me, readers, authors, false);
  if (!recipient)
    throw new Mistake(t("No clinician can read your messages yet. Share your chart with your doctor first."));
  const isHidden = sources.every((it) => byId.get(it.record)?.hidden);
  const names = readers.map((id) => me.nameOf(id)).join(", ");
  const question = t("Send a refill request for {name}? It is visible to {names}.", { name, names });
  const warning = isHidden ? `${t("You have hidden this medication. The request will reveal it.")} ` : "";
  if (!(await confirmed(warning + question, t("Send"), false, recipient))) return;
  await send(me, patient, [t("Refill request: {name}", { name }), ...dose].join("\n"), undefined, {
    subject: t("Refill request: {name}", { name }),
    kind: "refill",
    about: referenceTo(entry),
    to: addresseeIn(recipient.querySelector("select")?.value),
  });
  go(t("Your refill request was sent. You will find the reply under Messages."));
}
