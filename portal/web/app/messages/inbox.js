// A clinician's unread messages from all patients. Only charts with an unseen record are accessed.

import { grouped } from "../../../../sdk/javascript/src/health/chart.js";
import { h } from "../dom.js";
import { messageBody, openMessages } from "../message.js";
import { actions, buttonLink, callout } from "../parts.js";
import { patientLabel, patientLink } from "../patient-label.js";
import { moment, t } from "../texts.js";
import { step } from "../visits/row.js";
import { oldestFirst } from "./format.js";
import { isForColleague } from "./recipient.js";
import { isRefillRequest } from "./refill.js";
import { markSeen, sortOut, unseenRecords } from "./unread.js";

/** @import { Listed } from "../sdk.js" */
/** @import { Session } from "../session.js" */
/** @import { Message } from "./format.js" */

const CHARTS_AT_ONCE = 4;

/** The longest waiting first, after a warning for each chart that could not be checked. @param {Session} me @param {Listed[]} records all that are readable */
export async function unreadRows(me, records) {
  const waiting = [...grouped(await unseenRecords(me, records), (it) => it.owner)];
  const checked = [];
  while (waiting.length)
    checked.push(
      ...(await Promise.all(
        waiting.splice(0, CHARTS_AT_ONCE).map(([patient, unseen]) => check(me, patient, unseen, records)),
      )),
    );
  // Without these marks the same records are only checked again.
  await markSeen(
    me,
    records,
    checked.flatMap((it) => it.others),
  ).catch(() => {});
  return [
    ...checked.filter((it) => !it.isComplete).map((it) => warningRow(me, it.patient)),
    ...checked
      .flatMap((it) => it.messages)
      .sort(oldestFirst)
      .map((it) => messageRow(me, it, records)),
  ];
}

/** @param {Session} me @param {string} patient @param {Listed[]} unseen @param {Listed[]} records */
async function check(me, patient, unseen, records) {
  try {
    const { messages, others, unknown } = await sortOut(me, await me.withCards(unseen));
    if (!messages.length) return { patient, others, messages: [], isComplete: !unknown };
    const [label, opened] = await Promise.all([patientLabel(me, patient, records), openMessages(me, messages)]);
    const [foreign, own] = [true, false].map((is) => opened.filter((it) => isForColleague(me, it) === is));
    return {
      patient,
      others: [...others, ...foreign.map((it) => it.record)],
      messages: own.map((it) => ({ ...it, label })),
      isComplete: !unknown,
    };
  } catch {
    return { patient, others: [], messages: [], isComplete: false };
  }
}

/** @param {Session} me @param {string} patient */
const warningRow = (me, patient) =>
  h(
    "li",
    {},
    callout("warn", patientLink(me, patient), ": ", t("Some records could not be opened, so messages may be missing.")),
  );

/** @param {Session} me @param {Message & { label: Node }} message @param {Listed[]} records */
function messageRow(me, message, records) {
  const { record, subject, conversation, isOpened } = message;
  const sender = record.author === record.owner ? "" : `${me.authorOf(record)} · `;
  return h(
    "li",
    { class: "entry" },
    h("div", { class: "bar" }, message.label.cloneNode(true), h("small", {}, sender, moment(record.created))),
    subject && h("strong", { dir: "auto" }, subject),
    messageBody(me, message),
    actions(
      buttonLink(
        `#/messages/${record.owner}/${conversation}`,
        isRefillRequest(message) ? t("Answer the request") : t("Reply"),
        { main: true },
      ),
      isOpened && step(t("Mark as read"), () => markSeen(me, records, [record]), false),
    ),
  );
}
