// The feed's items for a patient whose records came from an earlier account: that account's permissions have ended.

import { hasEarlierAccount } from "../closure.js";
import { isEmergencyGrant } from "../log-pages.js";
import { t } from "../texts.js";

/** @import { Grant } from "../model.js" */
/** @import { Session } from "../session.js" */
/** @import { Item } from "./items.js" */

/** @param {Session} me @param {Grant[]} grants @returns {Promise<Item[]>} */
export async function endedByLink(me, grants) {
  const permits = grants.filter((grant) => grant.effect === "permit" && !isEmergencyGrant(grant));
  const hasShared = permits.some(({ verbs }) => verbs.includes("read"));
  const hasConnected = permits.some(({ verbs, grantee }) => verbs.includes("submit") && "org" in grantee);
  if ((hasShared && hasConnected) || !(await hasEarlierAccount(me))) return [];
  return [...(hasShared ? [] : [shareAgain()]), ...(hasConnected ? [] : [connectAgain()])];
}

/** It stays until the patient has shared the chart from this account. @returns {Item} */
const shareAgain = () => ({
  id: "linked",
  icon: "shield",
  title: t("Your records are back, but your doctors cannot read them until you share your chart again"),
  details: [t("The permissions that you gave in your earlier account have ended.")],
  menu: "sharing",
  actions: [
    { label: t("Share again"), href: "#/sharing", isMain: true },
    { label: t("What else has changed"), href: "#/recover" },
  ],
});

/** This is news and no task, because the earlier account may not have had a connection. @returns {Item} */
const connectAgain = () => ({
  id: "linked hospital",
  state: "ended",
  icon: "shield",
  title: t("No hospital's record system can add new results to this account until you connect it"),
  details: [t("The permissions that you gave in your earlier account have ended.")],
  href: "#/sharing",
  menu: "sharing",
});
