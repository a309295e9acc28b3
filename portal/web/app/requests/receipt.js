// What a patient can learn about a message that waits: whether it was opened, and whether its recipient can reply.

import { ownLog } from "../log-reading.js";
import { callout, faint, link } from "../parts.js";
import { PAGE_ENTRIES, since } from "../sdk.js";
import { moment, t } from "../texts.js";

/** @import { Session } from "../session.js" */
/** @import { Thread } from "./conversations.js" */

const LOG_PAGES_MAX = 20;

/** @param {Session} me the patient @param {Thread} thread */
export async function receiptOf(me, { task, questions }) {
  const asked = questions.find(({ record }) => record.id === task.asked)?.record;
  if (!asked || !task.holders.length) return undefined;
  const [opening, mayReply] = await Promise.all([
    // A colleague's inbox opens a message before it falls back to them, and does not show it then.
    task.stage === "waiting" && !task.cause && openingOf(me, asked, task.holders),
    Promise.all(task.holders.map((id) => me.contracts.consent.explain(asked.id, id, "submit", "TREAT"))),
  ]);
  const cannotReply = mayReply.every(({ decision }) => decision !== "permit");
  return [
    opening && faint(opening),
    cannotReply &&
      callout(
        "warn",
        t("The recipient can read your message, but can reply only if you let them add to your chart."),
        " ",
        link("#/sharing", t("Sharing")),
      ),
  ];
}

/** From her access log. @param {Session} me @param {import("../sdk.js").Listed} message @param {string[]} recipients */
async function openingOf(me, message, recipients) {
  const log = since(message.created, ownLog(me));
  let after = "";
  for (let pages = 0; pages < LOG_PAGES_MAX; pages++) {
    const { items, next } = await log(after, PAGE_ENTRIES);
    const found = items.find(
      ({ kind, object, actor, decision }) =>
        kind === "open" && object === message.id && decision === "permit" && recipients.includes(actor),
    );
    if (found) return t("Opened by {name} on {moment}.", { name: me.nameOf(found.actor), moment: moment(found.at) });
    if (!next) return t("Not opened yet.");
    after = next;
  }
  return t("It is not known whether it was opened.");
}
