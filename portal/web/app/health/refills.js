// A refill request is a message, which every clinician with access can read. Its state follows from its conversation.

import { isMessage } from "../chart.js";
import { confirmed } from "../confirm.js";
import { button } from "../forms.js";
import { openMessages, readersOf, send } from "../message.js";
import { conversationsIn } from "../messages/format.js";
import { link } from "../parts.js";
import { go } from "../shell.js";
import { day, t } from "../texts.js";
import { Mistake } from "../trouble.js";
import { hasPassed } from "./tags.js";

/** @import { Conversation } from "../messages/format.js" */
/** @import { Health } from "./load.js" */
/** @import { Entry } from "./model.js" */

/** A request is shown beside its medication for this long. */
const SHOWN_SECONDS = 30 * 86_400;
/** Without an answer, the patient can ask again after this time. */
const WAITING_SECONDS = 3 * 86_400;
/** The subject of a request, in each language of the portal. */
const SUBJECTS = ["Refill request", "Rezeptanfrage"];

/** Returns the button and the state for each medication. @param {Health} health */
export async function refills(health) {
  const { me, records } = health;
  const recent = records.filter(
    (it) => isMessage(it) && it.status === "active" && it.created > me.now() - SHOWN_SECONDS,
  );
  const requests = conversationsIn(await openMessages(me, recent).catch(() => [])).filter((it) =>
    SUBJECTS.includes(it.subject),
  );
  return (/** @type {Entry} */ entry) => {
    const isDoubtful = entry.conflicts || entry.isProposal || hasPassed(entry.courseEnd);
    const isTaken = entry.statusCode === "active" && !entry.isProhibition && !entry.isDenial && !isDoubtful;
    if (!isTaken || entry.sources.every((it) => it.role !== "practitioner")) return [];
    const request = requests.find((it) => isFor(it, entry));
    const asked = request?.messages[0].record.created ?? 0;
    const answered = request?.messages.findLast((it) => it.record.author !== me.id)?.record.created;
    const state = answered
      ? t("Refill request answered on {day}", { day: day(answered) })
      : t("Refill requested on {day}, no answer yet", { day: day(asked) });
    const isWaiting = !answered && me.now() < asked + WAITING_SECONDS;
    return [
      request && link(`#/messages/${me.id}/${request.id}`, state),
      ...(isWaiting ? [] : button(t("Request a refill"), () => requestRefill(health, entry))),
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
async function requestRefill({ me, byId }, { name, dose = [], sources }) {
  const names = (await readersOf(me, me.id)).map((id) => me.nameOf(id)).join(", ");
  if (!names) throw new Mistake(t("No clinician can read your messages yet. Share your chart with your doctor first."));
  const isHidden = sources.every((it) => byId.get(it.record)?.hidden);
  const question = t("Send a refill request for {name} to {names}?", { name, names });
  const warning = isHidden ? `${t("You have hidden this medication. The request will reveal it.")} ` : "";
  if (!(await confirmed(warning + question, t("Send")))) return;
  await send(me, me.id, [t("Refill request: {name}", { name }), ...dose].join("\n"), undefined, {
    subject: t("Refill request"),
  });
  go(t("Your refill request was sent. You will find the reply under Messages."));
}
