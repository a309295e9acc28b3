// Who one is here, and how one leaves.

import { chartOf, PROFILE } from "../chart.js";
import { h } from "../dom.js";
import { button, field, form } from "../forms.js";
import { actions, card, facts, faint, folded } from "../parts.js";
import { utf8 } from "../sdk.js";
import { signOut } from "../session.js";
import { go } from "../shell.js";
import { t } from "../texts.js";
import { ROLES, said } from "../words.js";

/** @import { Session } from "../session.js" */

/** @param {Session} me */
export function page(me) {
  const number = !["operator", "hospital-admin"].includes(me.role) && h("code", {}, me.id.replace(/.{4}(?!$)/g, "$& "));
  const about = facts([
    [t("Name"), me.name],
    [t("Role"), said(ROLES, me.role)],
    [t("Organisation"), me.organisation(me.person.org)],
    [t("Your number"), number],
  ]);
  const kept = me.kept.stays
    ? t("This device keeps your key until you sign out.")
    : t(
        "Your key is not stored on this device. Closing or reloading the page signs you out, and so do ten minutes without input.",
      );
  return {
    title: t("Account"),
    content: [
      card(
        t("About you"),
        about,
        me.role === "patient" && faint(t("Give your number to your hospital, so that it can store records for you.")),
      ),
      me.role === "patient" &&
        folded(
          t("Change your name"),
          form([field(t("Your name"), "name", { maxlength: 200, dir: "auto" })], t("Save"), (typed) =>
            rename(me, typed.text("name")),
          ),
        ),
      card(t("This device"), faint(kept), actions(button(t("Sign out"), () => setTimeout(signOut)))),
    ],
  };
}

/** @param {Session} me @param {string} name */
async function rename(me, name) {
  const before = (await chartOf(me, me.id)).filter((it) => it.card?.kind === PROFILE && it.author === me.id);
  await me.person.records.add(utf8(JSON.stringify({ resourceType: "Patient", name: [{ text: name }] })), {
    card: { title: name, kind: PROFILE },
  });
  for (const { id } of before) await me.person.records.erase(id);
  await me.remember({ name });
  go(t("Saved."));
}
