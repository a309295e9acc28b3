// The devices that are signed in to the account, and signing out a lost one.

import { h } from "../../dom.js";
import { button } from "../../forms.js";
import { actions, buttonLink, faint, link, panel, row, rows, tag } from "../../parts.js";
import { unsavedPhrase } from "../../phrase.js";
import { checkDevice } from "../../session.js";
import { go } from "../../shell.js";
import { moment, t } from "../../texts.js";

/** @import { Session } from "../../session.js" */
/** @typedef {{ id: string, name: string, added: number, lastUsed: number, temporary: boolean, current: boolean }} Device */

/** @param {Session} me @param {Device[]} devices */
export function devicesPanel(me, devices) {
  const sorted = devices.toSorted((a, b) => Number(b.current) - Number(a.current) || b.lastUsed - a.lastUsed);
  const signOutAll = () => signOutLost(me, { allOthers: {} }, t("All other devices were signed out."));
  return panel(
    { icon: "device", title: t("Devices") },
    faint(
      t(
        "Lost a device, or see one you do not recognise? Sign it out. If it is not listed, sign out all other devices.",
      ),
    ),
    rows(sorted, (device) => deviceRow(me, device), ""),
    actions(button(t("Sign out all other devices"), signOutAll, warning(t("Sign out all other devices?")))),
  );
}

/** For a browser that an earlier release signed in. */
export const enrolmentPanel = () =>
  panel(
    { icon: "device", title: t("Passkeys and devices") },
    faint(t("To add a passkey or sign out a lost device, sign in once more with your recovery phrase.")),
    actions(buttonLink("#/sign-in", t("Enter recovery phrase"))),
  );

/** @param {{ added: number, lastUsed: number | null }} entry */
export const usage = ({ added, lastUsed }) => [
  t("Added {time}", { time: moment(added) }),
  lastUsed ? t("Last used {time}", { time: moment(lastUsed) }) : t("Not used yet"),
];

/** @param {Session} me @param {Device} device */
function deviceRow(me, device) {
  const { id, name, current, temporary } = device;
  const signOut = () => signOutLost(me, { device: id }, t("{name} was signed out.", { name }));
  return row(
    h("strong", { dir: "auto" }, name),
    [...usage(device), temporary && t("Temporary session")],
    current
      ? tag(t("This device"), "good")
      : button(t("Sign out device"), signOut, warning(t("Sign out {name}?", { name }))),
  );
}

/** @param {string} question */
const warning = (question) => ({
  sure: `${question}\n\n${t("This also removes all your passkeys, because a lost device may have copies of them. Until you add a new one, you will need your recovery phrase to sign in.")}`,
});

/** @param {Session} me @param {{ device: string } | { allOthers: object }} lost @param {string} done */
async function signOutLost(me, lost, done) {
  await me.ask("devices/sign-out", lost);
  await checkDevice();
  // The passkeys are gone, which leaves the phrase as the only way back in.
  const isDue = await unsavedPhrase(me).catch(() => undefined);
  go(
    [
      `${done} `,
      t(
        "Before you add a new passkey, remove the lost device from your Apple, Google or password manager account. If someone may have used the device, tell your hospital.",
      ),
      me.role === "patient" && [" ", link("#/sharing", t("Check who has access to your records"))],
    ],
    isDue ? "#/account/phrase" : undefined,
  );
}
