// The feed's items about a patient's account: a recovery or a request that they can still stop, who acts for them, and set-up.

import { unlessAbsent, unlessOlderPeer } from "../../../../sdk/javascript/src/health/refusals.js";
import { addressOf } from "../approvals/queue.js";
import { stateOf, titleOf } from "../approvals/words.js";
import { openFromDesk } from "../identity/confirming.js";
import { ownEvidence } from "../identity.js";
import { guardiansInForce } from "../pages/patient/guardians.js";
import { REMINDER, unsavedPhrase } from "../phrase.js";
import { all } from "../sdk.js";
import { go } from "../shell.js";
import { day, moment, t } from "../texts.js";

/** @import { Health } from "../health/load.js" */
/** @import { QueuedRequest } from "../model.js" */
/** @import { Session } from "../session.js" */
/** @import { Item, Reading } from "./items.js" */

/** What others are doing to the account. @param {Reading} reading @returns {Promise<Item[]>} */
export async function accountChanges({ health: { me } }) {
  const parts = await Promise.all([recovery(me), requests(me), guardians(me)]);
  return parts.flat();
}

/** What the patient still has to set up. @param {Reading} reading @returns {Promise<Item[]>} */
export async function accountSetUp({ health }) {
  const parts = await Promise.all([phrase(health.me), confirmation(health)]);
  return parts.flat();
}

/** @param {Session} me @returns {Promise<Item[]>} */
async function recovery(me) {
  const { getRecovery, vetoRecovery } = me.contracts.identity;
  const running = await getRecovery(me.id).catch(unlessAbsent);
  if (!running) return [];
  const stop = () => vetoRecovery().then(() => go(t("You stopped the account recovery.")));
  return [
    {
      id: `recovery ${running.started}`,
      icon: "alert",
      isUrgent: true,
      title: t(
        "Your hospital started an account recovery on {moment}. From 72 hours after that, a new key can replace yours. If you did not ask for this, stop it now.",
        { moment: moment(running.started) },
      ),
      actions: [{ label: t("Stop the recovery"), run: stop, isMain: true }],
    },
  ];
}

/** @param {Session} me @returns {Promise<Item[]>} */
async function requests(me) {
  const queue = (await all(me.contracts.approvals.listMine).catch(unlessOlderPeer)) ?? [];
  const items = [];
  for (const queued of queue.filter((candidate) => concerns(me, candidate))) {
    const { request } = queued;
    const from =
      request.kind === "contestGuardian"
        ? t("Your request")
        : t("{organisation} has made a request that concerns you or your family", {
            organisation: me.organisation(request.proposer),
          });
    items.push({
      id: `request ${request.id}`,
      // Nothing is left to do about a request that was declined.
      state: request.status === "declined" ? request.status : undefined,
      icon: /** @type {const} */ ("shield"),
      title: titleOf(request.kind),
      details: [from, stateOf(me, queued)],
      href: addressOf(request),
    });
  }
  return items;
}

/** The patient's own recovery has its own item. @param {Session} me @param {QueuedRequest} queued */
function concerns(me, { request: { kind, patient, person, status }, isYourTurn, mayObject }) {
  if (isYourTurn) return true;
  if (mayObject && !(kind === "recovery" && patient === me.id)) return true;
  const isAboutMe = patient === me.id || (person === me.id && kind !== "guardian");
  return isAboutMe && kind !== "recovery" && ["open", "approved", "declined"].includes(status);
}

/** It stays for as long as the guardian can act. @param {Session} me @returns {Promise<Item[]>} */
async function guardians(me) {
  const inForce = await guardiansInForce(me);
  if (inForce.length) await me.learnLabels();
  return inForce.map(({ guardian, until }) => ({
    id: `guardian ${guardian}`,
    icon: "people",
    title: t("{name} is your guardian until {day}", { name: me.nameOf(guardian), day: day(until) }),
    href: "#/family",
  }));
}

/** @param {Session} me @returns {Promise<Item[]>} */
async function phrase(me) {
  if (!(await unsavedPhrase(me))) return [];
  const { text: title, label, href } = REMINDER;
  return [{ id: "phrase", icon: "key", title, menu: "account", actions: [{ label, href, isMain: true }] }];
}

/** @param {Health} health @returns {Promise<Item[]>} */
async function confirmation({ me, records }) {
  const [offer, evidence] = await Promise.all([openFromDesk(me), ownEvidence(me, records)]);
  if (offer) {
    const title = t("{hospital} has checked your identity.", { hospital: me.organisation(offer.org) });
    const actions = [{ label: t("Review and finish"), href: "#/card", isMain: true }];
    return [{ id: `confirmation ${offer.org}`, icon: "card", title, actions }];
  }
  if (evidence.confirmed.length || evidence.isIncomplete) return [];
  const title = t("No hospital has confirmed your account yet.");
  return [{ id: "confirmation", icon: "card", title, actions: [{ label: t("Get confirmed"), href: "#/card" }] }];
}
