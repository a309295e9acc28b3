// The user's details, passkeys, devices and notifications.

import { h } from "../dom.js";
import { button, form } from "../forms.js";
import { notificationSettings } from "../notifications.js";
import { actions, buttonLink, callout, deferred, facts, faint, folded, link, panel } from "../parts.js";
import { checkPhrase, keepPhrase, phraseFields, phraseReminder, unsavedPhrase } from "../phrase.js";
import { profileFields, profileOf, saveProfile, typedProfile } from "../profile.js";
import { signOut } from "../session.js";
import { go } from "../shell.js";
import { day, t } from "../texts.js";
import { spaced } from "../user.js";
import { ROLES, said } from "../words.js";
import { devicesPanel, enrolmentPanel } from "./account/devices.js";
import { passkeyOffer, passkeysPanel } from "./account/passkeys.js";

/** @import { Session } from "../session.js" */

/** Each part loads by itself, so that the user can always sign out. @param {Session} me @param {string} [part] */
export function page(me, part) {
  if (part === "passkey" && me.kept.device) return passkeyOffer(me);
  if (part === "phrase") return phrasePage(me);
  if (part === "notifications") return { title: t("Account"), content: [deferred(notificationSettings(me))] };
  return {
    title: t("Account"),
    content: [
      me.kept.hasUnsavedPhrase && deferred(phraseReminder(me)),
      panel(
        { icon: "user", title: t("Your details") },
        me.role === "patient" ? deferred(patientDetails(me)) : staffDetails(me),
      ),
      sessionPanel(me),
      me.kept.device ? deferred(securityPanels(me)) : me.kept.joined && enrolmentPanel(),
      deferred(notificationSettings(me)),
      !["operator", "hospital-admin"].includes(me.role) &&
        folded(t("Technical details"), facts([[t("Account ID"), h("code", {}, spaced(me.id))]])),
    ],
  };
}

/** @param {Session} me */
async function phrasePage(me) {
  const [title, words] = [t("Your recovery phrase"), await unsavedPhrase(me)];
  if (!words)
    return { title, content: [faint(t("You have saved your recovery phrase, so it cannot be shown again."))] };
  const saving = form([phraseFields(words)], t("Finish"), async (typed) => {
    checkPhrase(words, typed);
    await keepPhrase(me);
    await me.remember({ hasUnsavedPhrase: false });
    go(
      [t("Keep the paper safe. The words cannot be shown again."), " ", link("#/account/passkey", t("Add a passkey"))],
      "#/",
    );
  });
  return { title, content: [h("div", { class: "card entrance" }, saving)] };
}

/** @param {Session} me */
const staffDetails = (me) =>
  facts([
    [t("Name"), me.name],
    [t("Role"), said(ROLES, me.role)],
    [t("Organisation"), me.organisation(me.person.org)],
  ]);

/** @param {Session} me */
async function patientDetails(me) {
  const profile = await profileOf(me);
  const edit = form(profileFields(profile), t("Save"), async (typed) => {
    await saveProfile(me, typedProfile(typed));
    go(t("Your details were saved."));
  });
  return [
    facts([
      [t("Name"), profile.name],
      [t("Date of birth"), profile.birthDate && day(profile.birthDate)],
      [t("Hospital"), me.organisation(me.person.org)],
    ]),
    !profile.birthDate && callout("plain", t("Add your name and date of birth, so that your care team can find you.")),
    h("details", {}, h("summary", {}, t("Edit name or date of birth")), edit),
    actions(buttonLink("#/card", t("Show my patient card"))),
  ];
}

/** @param {Session} me */
const sessionPanel = (me) =>
  panel(
    { icon: "lock", title: t("This session") },
    faint(
      me.kept.stays
        ? t("You stay signed in on this device until you sign out.")
        : t("You will be signed out when you close or reload the page, or after ten minutes of inactivity."),
    ),
    actions(
      button(t("Sign out"), () => setTimeout(signOut), {
        sure: me.kept.hasUnsavedPhrase
          ? t(
              "You have not saved your recovery phrase. Without it or a passkey, you cannot sign in again. Sign out anyway?",
            )
          : undefined,
      }),
    ),
  );

/** @param {Session} me */
async function securityPanels(me) {
  const { devices, passkeys } = await me.ask("devices/list");
  return [await passkeysPanel(me, passkeys), devicesPanel(me, devices)];
}
