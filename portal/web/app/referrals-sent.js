// The referrals that a clinician has sent. The ledger lists only those received, so their ids are in the private store.

import { unlessAbsent } from "../../../sdk/javascript/src/health/refusals.js";
import { button } from "./forms.js";
import { row, tag } from "./parts.js";
import { patientLink } from "./patient-label.js";
import { readPrivate, updatePrivate } from "./private-store.js";
import { grantsFrom } from "./sdk.js";
import { go } from "./shell.js";
import { day, t } from "./texts.js";
import { step } from "./visits/row.js";

/** @import { Referral } from "./model.js" */
/** @import { Session } from "./session.js" */
/** @typedef {{ id: string, patient: string, to: string, at: number, isUrgent: boolean, letter?: string }} Sent `letter` is the record with the reason */

const NAME = "sent-referrals";
const FOLLOWED_MAX = 100;

/** @param {Session} me @param {string} id @param {Sent[]} added */
const replace = (me, id, ...added) =>
  updatePrivate(me, NAME, (/** @type {Sent[]} */ old = []) =>
    [...old.filter((it) => it.id !== id), ...added].slice(-FOLLOWED_MAX),
  );

/** @param {Session} me @param {Referral} referral @param {Pick<Sent, "isUrgent" | "letter">} more */
export const followReferral = (me, { grant: { id, patient }, to, at }, more) =>
  replace(me, id, { id, patient, to, at, ...more });

/**
 * The ledger has one status for every end. But accepting a referral gives its grant a new time, and only a revocation marks it.
 * @param {Session} me @param {Referral} referral
 * @returns {Promise<"offered" | "accepted" | "declined" | "unanswered" | "returned" | "revoked" | "ended">}
 */
async function stateOf(me, { status, at, grant }) {
  const isOver = grant.until <= me.now();
  if (status === "offered") return isOver ? "unanswered" : status;
  if (status === "accepted") return isOver ? "ended" : status;
  if (grant.created === at) return "declined";
  if (!grant.revoked) return "returned";
  const own = await me.person.forPatient(grant.patient, (it) => grantsFrom(it, grant.patient));
  return own.some((it) => it.id === grant.parent) ? "revoked" : "ended";
}

/** Each with its state on the ledger, which is absent if it could not be read. This logs no access. @param {Session} me */
export async function sentReferrals(me) {
  /** @type {Sent[]} */
  const sent = (await readPrivate(me, NAME)) ?? [];
  return Promise.all(
    sent.map(async (it) => ({
      ...it,
      state: await me.contracts.consent
        .getReferral(it.id)
        .then((referral) => stateOf(me, referral))
        .catch(() => undefined),
    })),
  );
}

/** A request that nobody took up must not stay in the chart as an active one. @param {Session} me @param {Sent} sent */
async function close(me, { id, patient, letter }) {
  const record =
    letter && (await me.person.forPatient(patient, (it) => it.contracts.records.authored(letter)).catch(unlessAbsent));
  if (record && record.status === "active") await me.contracts.records.retract(record.id);
  await replace(me, id);
}

/** Those that have come back are first, because their patient still needs somebody. @param {Session} me */
export async function sentRows(me) {
  const tags = {
    offered: () => tag(t("Waiting for an answer"), "plain"),
    accepted: () => tag(t("Accepted"), "good"),
    declined: () => tag(t("Declined"), "warn"),
    unanswered: () => tag(t("Expired without an answer"), "warn"),
    returned: () => tag(t("Accepted, then declined"), "warn"),
    revoked: () => tag(t("Revoked by the patient"), "warn"),
    ended: () => tag(t("Ended with your access"), "plain"),
  };
  const isBack = (/** @type {{ state?: string }} */ it) =>
    ["declined", "unanswered", "returned", "revoked"].includes(it.state ?? "");
  const sentRow = (/** @type {Awaited<ReturnType<typeof sentReferrals>>[0]} */ sent) => {
    const { id, patient, to, at, isUrgent, state } = sent;
    const again = () =>
      close(me, sent).then(() =>
        go(t("The earlier referral was withdrawn from the chart."), `#/patient/${patient}/refer`),
      );
    return row(
      patientLink(me, patient),
      [t("Referral to {name}", { name: me.nameOf(to) }), day(at)],
      isUrgent && tag(t("Urgent"), "warn"),
      state ? tags[state]() : tag(t("Status unknown"), "warn"),
      isBack(sent) && button(t("Refer to someone else"), again, { main: true }),
      state === "declined"
        ? step(t("Withdraw"), () => close(me, sent), false)
        : state !== "offered" && step(t("Mark as seen"), () => replace(me, id), false),
    );
  };
  return (await sentReferrals(me)).sort((a, b) => Number(isBack(b)) - Number(isBack(a))).map(sentRow);
}
