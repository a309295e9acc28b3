// Referrals. The ledger passes the access on, and the reason is a ServiceRequest in the patient's chart.

import { unlessAbsent } from "../../../sdk/javascript/src/health/refusals.js";
import { learnNames, oneLine, personReference } from "./chart.js";
import { h } from "./dom.js";
import { contextOf } from "./entries/kinds.js";
import { button, choice, form, lines } from "./forms.js";
import { contentsOf } from "./health/contents.js";
import { faint, row, tag } from "./parts.js";
import { patientLabel } from "./patient-label.js";
import { recentReferrals } from "./recent.js";
import { followReferral, sentReferrals } from "./referrals-sent.js";
import { leaversAmong } from "./requests/people.js";
import { letterIn } from "./requests/referral-task.js";
import { isOpen } from "./requests/task.js";
import { hex, sha256, utf8 } from "./sdk.js";
import { go } from "./shell.js";
import { staffPicker } from "./staff.js";
import { syncAccounts } from "./sync-accounts.js";
import { day, isoDay, t } from "./texts.js";
import { Mistake } from "./trouble.js";

/** @import { Grant, Referral } from "./model.js" */
/** @import { Listed } from "./sdk.js" */
/** @import { Session } from "./session.js" */

/** How long an accepted referral stays in the inbox, unless its receiver writes in the chart before. */
const INBOX_SECONDS = 14 * 86_400;
/** Each costs a query. In a longer list, only the chosen colleague is checked. */
const COLLEAGUES_CHECKED_MAX = 100;

/** @param {import("./health/load.js").Health} health @param {Grant[]} grants the caller's, from that patient */
export async function referralForm({ me, records }, grants) {
  const grant = grants.find((it) => it.delegate && it.verbs.includes("forward"));
  if (!grant) return faint(t("The patient has not allowed you to refer them. They can allow it under Sharing."));
  const colleagues = me.staff("practitioner").filter(([id]) => id !== me.id);
  const [hasLeft, systems] = await Promise.all([
    leaversAmong(me, colleagues.length > COLLEAGUES_CHECKED_MAX ? [] : colleagues.map(([id]) => id)),
    syncAccounts(me, records, grants),
  ]);
  const fields = [
    ...staffPicker(me, t("Colleague"), () => colleagues.filter(([id]) => !hasLeft(id)), systems, "to"),
    lines(t("Reason for the referral"), "reason", { maxlength: 5000 }),
    choice(t("Priority"), "priority", [
      ["routine", t("Routine")],
      ["urgent", t("Urgent")],
    ]),
    faint(t("Your colleague's access ends when yours does, on {day} at the latest.", { day: day(grant.until) })),
  ];
  return form(fields, t("Send the referral"), async (typed) => {
    const [to, isUrgent] = [typed.text("to"), typed.text("priority") === "urgent"];
    if ((await leaversAmong(me, [to]))(to))
      throw new Mistake(t("{name} is no longer available.", { name: me.nameOf(to) }));
    const priority = isUrgent ? "urgent" : "routine";
    const letter = await storeReason(me, grant.patient, { to, reason: typed.text("reason"), priority });
    const referral = await me.person.consent.refer(grant, to, priority);
    await followReferral(me, referral, { isUrgent, letter }).catch(() => {});
    const count = referral.keyless.length;
    go(
      count
        ? t("The referral was sent. Records that could not be passed on: {count}", { count })
        : t("The referral was sent."),
    );
  });
}

/** It is stored first, so that the referral passes its key on. Returns its id. @param {Session} me @param {string} patient @param {{ to: string, reason: string, priority: string }} referral */
async function storeReason(me, patient, { to, reason, priority }) {
  const [context, title] = [contextOf(me, patient, isoDay(me.now())), t("Referral to {name}", { name: me.nameOf(to) })];
  const request = JSON.stringify({
    resourceType: "ServiceRequest",
    status: "active",
    intent: "order",
    priority,
    code: { text: title },
    subject: context.patient,
    authoredOn: context.at,
    requester: context.author,
    performer: [{ ...personReference(to), display: me.nameOf(to) }],
    reasonCode: [{ text: reason }],
  });
  // A retry gets the same id. The caller's key keeps others from testing guesses against it.
  const idOf = async (/** @type {string} */ text) =>
    hex(await sha256(["carecord-referral-v1", me.kept.encryption[0], text])).slice(0, 32);
  const finished = (await sentReferrals(me)).filter(({ task }) => !isOpen(task) && task.stage !== "unknown");
  const isClosed = async (/** @type {string} */ id) =>
    finished.some((sent) => sent.letter === id) ||
    (await me.person.forPatient(patient, (it) => it.contracts.records.authored(id)).catch(unlessAbsent))?.status ===
      "retracted";
  let id = await idOf(request);
  while (await isClosed(id)) id = await idOf(id);
  await me.person.records.add(utf8(request), {
    patient,
    id,
    card: { title: oneLine(title), kind: "referral", date: context.at },
  });
  return id;
}

/** Open referrals to the caller, for the inbox. Urgent ones come first. @param {Session} me */
export async function referralRows(me) {
  const isWaiting = (/** @type {Referral} */ { to, status, at, grant }) =>
    to === me.id &&
    me.now() < grant.until &&
    (status === "offered" || (status === "accepted" && me.now() < at + INBOX_SECONDS));
  const referrals = (await recentReferrals(me)).filter(isWaiting);
  const records = await me.readableOf(...referrals.map((it) => it.grant.patient));
  const rows = referrals.map(async (referral) => {
    const chart = records.filter((it) => it.owner === referral.grant.patient);
    const isOver = !chart.length || chart.some((it) => it.author === me.id && it.created > referral.at);
    return referral.status === "accepted" && isOver ? [] : [await referralRow(me, referral, chart)];
  });
  return (await Promise.all(rows))
    .flat()
    .sort((a, b) => Number(b.isUrgent) - Number(a.isUrgent))
    .map((it) => it.shown);
}

/** The referrer's newest request to the caller, among the records that the caller may open. @param {Session} me @param {Referral} referral @param {Listed[]} chart */
async function requestOf(me, { from, grant }, chart) {
  const titled = await me.withCards(chart.filter((it) => it.author === from || it.author === it.owner));
  await learnNames(me, grant.patient, titled);
  const letters = titled
    .filter((it) => it.author === from && it.version === 1 && it.card?.kind === "referral")
    .sort((a, b) => b.created - a.created);
  const contents = await contentsOf(me, letters);
  const opened = letters.map((record) => {
    const content = contents.get(record.id)?.content;
    return content && letterIn(record, content);
  });
  return opened.find((letter) => letter?.to === me.id);
}

/** @param {import("./requests/referral-task.js").Letter} letter */
const priorityIn = (letter) => (letter.isUrgent ? "urgent" : "routine");

/** @param {Session} me @param {Referral} referral @param {Listed[]} chart */
async function referralRow(me, referral, chart) {
  const { from, grant, status, at } = referral;
  const request = await requestOf(me, referral, chart);
  const { acceptReferral, endReferral } = me.contracts.consent;
  const isOffer = status === "offered";
  const priority = request ? priorityIn(request) : await me.person.consent.priorityOf(referral).catch(() => undefined);
  const unknown = isOffer
    ? t("Accept to see the patient and the reason. You can still decline afterwards.")
    : t("No reason is available.");
  const shown = row(
    [
      isOffer && !request ? h("strong", {}, t("New referral")) : await patientLabel(me, grant.patient, chart),
      request ? h("p", { class: "written", dir: "auto" }, request.reason) : faint(unknown),
    ],
    [
      t("From {name}", { name: me.nameOf(from) }),
      day(at),
      priority === "routine" && t("Routine"),
      !priority && t("Priority not known"),
    ],
    priority === "urgent" && tag(t("Urgent"), "warn"),
    !isOffer && tag(t("Accepted")),
    isOffer &&
      button(t("Accept"), () => acceptReferral(grant.id).then(() => go(t("You accepted the referral."))), {
        main: true,
      }),
    button(t("Decline"), () => endReferral(grant.id).then(() => go(t("You declined the referral."))), {
      sure: t("Decline this referral? The patient and the referring clinician will see that."),
    }),
  );
  return { shown, isUrgent: priority === "urgent" };
}
