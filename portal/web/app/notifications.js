// Notifications. They say only that there is something new, because other people may see a phone or a screen.

import { browserSettings } from "./notifications/browser.js";
import { textSettings } from "./notifications/text-messages.js";
import { deferred, faint, panel } from "./parts.js";
import { t } from "./texts.js";

export { watch } from "./notifications/browser.js";

/** The card for the Account page. Only patients and clinicians have one. @param {import("./session.js").Session} me */
export async function notificationSettings(me) {
  const isPatient = me.role === "patient";
  if (!isPatient && me.role !== "practitioner") return undefined;
  return panel(
    { icon: "bell", title: t("Notifications") },
    faint(
      isPatient
        ? t(
            "Find out when someone adds a record or message, asks for access, or uses emergency access. Notifications never include names or health information.",
          )
        : t(
            "Find out when a message, record or referral arrives. Notifications never include names or health information.",
          ),
    ),
    isPatient && deferred(textSettings(me)),
    deferred(browserSettings(me)),
  );
}
