// The feed's item for a patient whose records came from an earlier account: that account's permissions have ended.

import { hasEarlierAccount } from "../closure.js";
import { isEmergencyGrant } from "../log-pages.js";
import { t } from "../texts.js";

/** @import { Grant } from "../model.js" */
/** @import { Session } from "../session.js" */
/** @import { Item } from "./items.js" */

/** It stays until the patient has shared the chart from this account. @param {Session} me @param {Grant[]} grants @returns {Promise<Item[]>} */
export async function endedByLink(me, grants) {
  const hasShared = grants.some(
    (grant) => grant.effect === "permit" && grant.verbs.includes("read") && !isEmergencyGrant(grant),
  );
  if (hasShared || !(await hasEarlierAccount(me))) return [];
  return [
    {
      id: "linked",
      icon: "shield",
      title: t("Your records are back, but your doctors cannot read them until you share your chart again"),
      details: [t("The permissions that you gave in your earlier account have ended.")],
      menu: "sharing",
      actions: [
        { label: t("Share again"), href: "#/sharing", isMain: true },
        { label: t("What else has changed"), href: "#/recover" },
      ],
    },
  ];
}
