// The feed's items about care in progress: requests and messages, and bills.

import { grouped } from "../../../../sdk/javascript/src/health/chart.js";
import { balanceOf, billName, billsOf, totalOf } from "../bills.js";
import { isFinal, STATES } from "../claim.js";
import { markSeen, sortOut, unseenRecords } from "../messages/unread.js";
import { requestsOf } from "../requests/index.js";
import { apart, t } from "../texts.js";

/** @import { Session } from "../session.js" */
/** @import { Bill } from "../bills.js" */
/** @import { Group, Item, Reading } from "./items.js" */

/** Messages, refills, corrections and referrals. @param {Reading} reading @returns {Promise<Item[]>} */
export async function requests({ health, markIncomplete }) {
  const found = await requestsOf(health);
  if (!found.isComplete) markIncomplete();
  /** @type {Item[]} */
  const items = [];
  for (const { id, kind, title, href, text, state, changed, unread, needsPatient, hasFallenBack } of found.requests) {
    const unreadText = unread === 1 ? t("An unread message") : t("{count} unread messages", { count: unread });
    const item = { title: apart(title), details: [unread > 0 && unreadText, text], href, menu: "messages" };
    if (unread > 0 || needsPatient) items.push({ ...item, id: `${id} ${state} ${changed}`, icon: "message" });
    else if (kind === "referral") items.push({ ...item, id: `referral ${id}`, state, icon: "people" });
    // Otherwise a conversation changes only by a message, which is unread, or by the patient's own act.
    else if (hasFallenBack) items.push({ ...item, id: `passed on ${id}`, state: "", icon: "message" });
  }
  return items;
}

/** Messages in the charts of people for whom the user acts. Only a chart with an unseen record is accessed. @param {Reading} reading @returns {Promise<Item[]>} */
export async function familyMessages({ health: { me }, markIncomplete }) {
  await me.readLabels();
  if (!Object.keys(me.labels).length) return [];
  const records = (await me.readable()).filter((record) => me.labels[record.owner]);
  const { messages, others, unknown } = await sortOut(me, await me.withCards(await unseenRecords(me, records)));
  if (unknown) markIncomplete();
  if (others.length) await markSeen(me, records, others).catch(() => {});
  return [...grouped(messages, (message) => message.owner)].map(([patient, unread]) => ({
    id: `family ${unread.map((message) => message.id)}`,
    icon: "message",
    title: t("Messages for {name}", { name: me.nameOf(patient) }),
    details: [t("{count} unread", { count: unread.length })],
    href: `#/messages/${patient}`,
    menu: "",
  }));
}

/** @type {Group} */
const CLAIMS = { href: "#/insurance", title: () => t("News about your bills") };

/** @param {Reading} reading @returns {Promise<Item[]>} */
export async function bills({ health: { me }, markIncomplete }) {
  const found = await billsOf(me);
  if (found.hasFailed) markIncomplete();
  const { amounts, isIncomplete } = totalOf(found, me.now());
  const items = found.bills.map((bill) => claimNews(me, bill));
  const unknown = found.bills.filter((bill) => isFinal(bill) && !balanceOf(bill));
  if (unknown.length)
    items.unshift({
      id: "bills without amounts",
      state: unknown.map(({ claim }) => claim.id).join(),
      icon: "bill",
      title: t("You may owe money for bills whose amounts cannot be shown here"),
      details: [t("Ask the hospital or your insurer.")],
      href: "#/insurance",
      menu: "insurance",
    });
  if (!amounts.length) return items;
  const amount = amounts.join(" + ");
  const details = [isIncomplete && t("Some amounts are not known yet.")];
  const title = t("You owe {amount}", { amount });
  return [{ id: `owed ${amount}`, icon: "bill", title, details, href: "#/insurance", menu: "insurance" }, ...items];
}

/** @param {Session} me @param {Bill} bill @returns {Item} */
function claimNews(me, bill) {
  const { claim, state, waiting } = bill;
  return {
    id: `claim ${claim.id}`,
    state: JSON.stringify([state, waiting, claim.outcome]),
    icon: "bill",
    title: `${billName(me, bill)} (${STATES[waiting && state === "adjudicated" ? "submitted" : state]})`,
    href: `#/bill/${claim.id}`,
    menu: "insurance",
    group: CLAIMS,
  };
}
