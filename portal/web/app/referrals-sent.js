// The referrals that a clinician has sent, for their inbox.

import { unlessAbsent } from "../../../sdk/javascript/src/health/refusals.js";
import { button } from "./forms.js";
import { row, tag } from "./parts.js";
import { patientLink } from "./patient-label.js";
import { updatePrivate } from "./private-store.js";
import { leaversAmong } from "./requests/people.js";
import { hasComeBack, referralTask } from "./requests/referral-task.js";
import { courseOf, SENT, sentBy } from "./requests/referrals.js";
import { stateTag } from "./requests/words.js";
import { go } from "./shell.js";
import { day, t } from "./texts.js";
import { step } from "./visits/row.js";

/** @import { Referral } from "./model.js" */
/** @import { Sent } from "./requests/referrals.js" */
/** @import { Session } from "./session.js" */

const FOLLOWED_MAX = 100;

/** @param {Session} me @param {string} id @param {Sent[]} added */
const replace = (me, id, ...added) =>
  updatePrivate(me, SENT, (/** @type {Sent[]} */ old = []) =>
    [...old.filter((it) => it.id !== id), ...added].slice(-FOLLOWED_MAX),
  );

/** @param {Session} me @param {Referral} referral @param {Pick<Sent, "isUrgent" | "letter">} more */
export const followReferral = (me, { grant: { id, patient }, to, at }, more) =>
  replace(me, id, { id, patient, to, at, ...more });

/** Each with its state on the ledger, which is "unknown" if it could not be read. This logs no access. @param {Session} me */
export async function sentReferrals(me) {
  const withTask = async (/** @type {Sent} */ sent) => {
    const { id, to, at, isUrgent } = sent;
    try {
      const [referral, hasLeft] = await Promise.all([me.contracts.consent.getReferral(id), leaversAmong(me, [to])]);
      return { ...sent, task: referralTask(await courseOf(me, referral), isUrgent, hasLeft, me.now()) };
    } catch {
      const course = { id, from: me.id, to, at, since: at };
      return { ...sent, task: referralTask({ ...course, stage: "unknown" }, isUrgent, () => false, me.now()) };
    }
  };
  return Promise.all((await sentBy(me)).map(withTask));
}

/** A request that nobody took up must not stay open on the ledger, or active in the chart. @param {Session} me @param {Sent} sent */
async function close(me, { id, patient, letter }) {
  const { getReferral, endReferral } = me.contracts.consent;
  if ((await getReferral(id)).status === "offered") await endReferral(id);
  const record =
    letter && (await me.person.forPatient(patient, (it) => it.contracts.records.authored(letter)).catch(unlessAbsent));
  if (record && record.status === "active") await me.contracts.records.retract(record.id);
  await replace(me, id);
}

/** Those that have come back are first, because their patient still needs somebody. @param {Session} me */
export async function sentRows(me) {
  const isBack = (/** @type {Awaited<ReturnType<typeof sentReferrals>>[0]} */ { task }) =>
    hasComeBack(task) || task.stage === "revoked";
  const sentRow = (/** @type {Awaited<ReturnType<typeof sentReferrals>>[0]} */ sent) => {
    const { id, patient, to, at, isUrgent, task } = sent;
    const again = () =>
      close(me, sent).then(() =>
        go(t("The earlier referral was withdrawn from the chart."), `#/patient/${patient}/refer`),
      );
    return row(
      patientLink(me, patient),
      [t("Referral to {name}", { name: me.nameOf(to) }), day(at)],
      isUrgent && tag(t("Urgent"), "warn"),
      stateTag(task),
      isBack(sent) && button(t("Refer to someone else"), again, { main: true }),
      hasComeBack(task) || task.stage === "waiting"
        ? button(t("Withdraw"), () => close(me, sent).then(() => go()), { sure: t("Withdraw this referral?") })
        : step(t("Mark as seen"), () => replace(me, id), false),
    );
  };
  return (await sentReferrals(me)).sort((a, b) => Number(isBack(b)) - Number(isBack(a))).map(sentRow);
}
