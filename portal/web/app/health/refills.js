// Beside a medication: the button that asks for a refill, and the state of the last request.

import { isMessage } from "../chart.js";
import { confirmed } from "../confirm.js";
import { button } from "../forms.js";
import { openMessages, readersOf, send } from "../message.js";
import { conversationsIn } from "../messages/format.js";
import { addresseeIn, recipientField } from "../messages/recipient.js";
import { refillState, SUBJECTS } from "../messages/refill.js";
import { link } from "../parts.js";
import { go } from "../shell.js";
import { t } from "../texts.js";
import { Mistake } from "../trouble.js";
import { mayApply } from "./topics.js";

/** @import { Conversation } from "../messages/format.js" */
/** @import { Health } from "./load.js" */
/** @import { Entry } from "./model.js" */

/** A request is shown beside its medication for this long. */
const SHOWN_SECONDS = 30 * 86_400;
/** Without an answer, the patient can ask again after this time. */
const WAITING_SECONDS = 3 * 86_400;

/** Returns the button and the state for each medication. @param {Health} health */
export async function refills(health) {
  const { me, patient, records } = health;
  const recent = records.filter(
    (it) => isMessage(it) && it.status === "active" && it.created > me.now() - SHOWN_SECONDS,
  );
  // Opening a message is logged, so none is opened unless a title shows a request.
  const hasRequest = recent.some(({ card }) => SUBJECTS.some((it) => card?.title.startsWith(it)));
  const requests = conversationsIn(hasRequest ? await openMessages(me, recent).catch(() => []) : []).filter((it) =>
    refillState(me, it),
  );
  return (/** @type {Entry} */ entry) => {
    const isDoubtful = entry.conflicts || entry.isProposal || !mayApply(entry);
    const isCurrent =
      entry.statusCode === "active" ||
      (entry.phase === "unknown" && !entry.isSupply && (!entry.status || entry.statusCode === "unknown"));
    const isTaken = isCurrent && !entry.isProhibition && !entry.isDenial && !isDoubtful;
    if (!isTaken || entry.sources.every((it) => it.role !== "practitioner")) return [];
    const request = requests.find((it) => isFor(it, entry));
    const asked = request?.messages[0].record.created ?? 0;
    const state = request && refillState(me, request);
    const mayAsk = me.role === "patient" && (state?.isAnswered || asked + WAITING_SECONDS <= me.now());
    return [
      state && link(`#/messages/${patient}/${request.id}`, state.text),
      ...(mayAsk ? button(t("Request a refill"), () => requestRefill(health, entry)) : []),
    ];
  };
}

/** @param {Conversation} request @param {Entry} entry */
const isFor = ({ messages: [first] }, { name }) =>
  `${first.parts[0]?.contentString}`
    .replace(/\p{Bidi_Control}/gu, "")
    .split("\n")[0]
    .endsWith(`: ${name}`);

/** @param {Health} health @param {Entry} entry */
async function requestRefill({ me, patient, byId }, { name, dose = [], sources }) {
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
    subject: t("Refill request"),
    to: addresseeIn(recipient.querySelector("select")?.value),
  });
  go(t("Your refill request was sent. You will find the reply under Messages."));
}
