// The referrals that a clinician has sent. The ledger lists only those received, so their ids are in the private store.

import { row, tag } from "./parts.js";
import { patientLink } from "./patient-label.js";
import { readPrivate, updatePrivate } from "./private-store.js";
import { day, t } from "./texts.js";
import { step } from "./visits/row.js";

/** @import { Referral } from "./model.js" */
/** @import { Session } from "./session.js" */
/** @typedef {{ id: string, patient: string, to: string, at: number, isUrgent: boolean }} Sent */

const NAME = "sent-referrals";
const FOLLOWED_MAX = 100;

/** @param {Session} me @param {string} id @param {Sent[]} added */
const replace = (me, id, ...added) =>
  updatePrivate(me, NAME, (/** @type {Sent[]} */ old = []) =>
    [...old.filter((it) => it.id !== id), ...added].slice(-FOLLOWED_MAX),
  );

/** @param {Session} me @param {Referral} referral @param {boolean} isUrgent */
export const followReferral = (me, { grant: { id, patient }, to, at }, isUrgent) =>
  replace(me, id, { id, patient, to, at, isUrgent });

/** Each with its state on the ledger, which is absent if it could not be read. This logs no access. @param {Session} me */
export async function sentReferrals(me) {
  /** @type {Sent[]} */
  const sent = (await readPrivate(me, NAME)) ?? [];
  const stateOf = (/** @type {Referral} */ it) =>
    it.status === "offered" && it.grant.until <= me.now() ? "ended" : it.status;
  return Promise.all(
    sent.map(async (it) => ({
      ...it,
      state: await me.contracts.consent.getReferral(it.id).then(stateOf, () => undefined),
    })),
  );
}

/** Those that have ended come first, because their patient may still need somebody. @param {Session} me */
export async function sentRows(me) {
  const tags = {
    offered: () => tag(t("Waiting for an answer"), "plain"),
    accepted: () => tag(t("Accepted"), "good"),
    ended: () => tag(t("Declined or ended"), "warn"),
  };
  return (await sentReferrals(me))
    .sort((a, b) => Number(b.state === "ended") - Number(a.state === "ended"))
    .map(({ id, patient, to, at, isUrgent, state }) =>
      row(
        patientLink(me, patient),
        [t("Referral to {name}", { name: me.nameOf(to) }), day(at)],
        isUrgent && tag(t("Urgent"), "warn"),
        state ? tags[state]() : tag(t("Status unknown"), "warn"),
        state !== "offered" && step(t("Mark as seen"), () => replace(me, id), false),
      ),
    );
}
