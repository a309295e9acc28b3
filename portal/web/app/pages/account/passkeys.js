// The account's passkeys, and the page that offers a first one.

import { h } from "../../dom.js";
import { button } from "../../forms.js";
import { actions, callout, faint, panel, row, rows } from "../../parts.js";
import { addPasskey, passkeyProblem } from "../../passkeys.js";
import { takeDestination } from "../../return-to.js";
import { go } from "../../shell.js";
import { t } from "../../texts.js";
import { usage } from "./devices.js";

/** @import { Passkey } from "../../passkeys.js" */
/** @import { Session } from "../../session.js" */

const benefit = () =>
  t("With a passkey, you sign in with your fingerprint, face or screen lock instead of typing your recovery phrase.");

/** @param {Session} me @param {Passkey[]} passkeys */
export const passkeysPanel = async (me, passkeys) =>
  panel(
    { icon: "key", title: t("Passkeys") },
    rows(
      passkeys.toSorted((a, b) => b.added - a.added),
      (it) => passkeyRow(me, it),
      benefit(),
    ),
    await addButton(me, passkeys, () => "#/account"),
  );

/** @param {Session} me */
export async function passkeyOffer(me) {
  const { passkeys } = await me.ask("devices/list");
  const offer = panel(
    { icon: "key", title: t("Sign in faster") },
    h("p", {}, benefit()),
    faint(t("Keep your recovery phrase. You will need it if you lose your passkey.")),
    await addButton(me, passkeys, takeDestination),
  );
  const skip = actions(button(t("Not now"), () => go(undefined, takeDestination())));
  return { title: t("Add a passkey"), content: [h("div", { class: "stack entrance" }, offer, skip)] };
}

/** @param {Session} me @param {Passkey[]} passkeys @param {() => string} nextAddress */
async function addButton(me, passkeys, nextAddress) {
  const problem = await passkeyProblem();
  if (problem) return callout("plain", problem);
  const add = () => addPasskey(me, passkeys).then(() => go(t("Your passkey was added."), nextAddress()));
  return [
    !me.kept.stays &&
      callout(
        "plain",
        t("On a shared computer, save the passkey to your phone or a security key, not to the computer."),
      ),
    actions(button(t("Add a passkey"), add, { main: !passkeys.length })),
  ];
}

/** @param {Session} me @param {Passkey} passkey */
function passkeyRow(me, passkey) {
  const remove = () => me.ask("passkeys/remove", { id: passkey.id }).then(() => go(t("The passkey was removed.")));
  const sure = t("Remove this passkey? Devices that are already signed in stay signed in.");
  return row(
    h("strong", {}, t("Created in {name}", { name: passkey.name })),
    usage(passkey),
    button(t("Remove passkey"), remove, { sure }),
  );
}
