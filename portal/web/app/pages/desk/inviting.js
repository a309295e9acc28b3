// Printing and cancelling invitations.

import { h } from "../../dom.js";
import { button, form } from "../../forms.js";
import { invite, request } from "../../identity/confirming.js";
import { explain } from "../../identity/refusals.js";
import { actions, callout, card, faint } from "../../parts.js";
import { qrLink } from "../../qr.js";
import { go } from "../../shell.js";
import { day, t } from "../../texts.js";
import { detailFields, detailsFrom } from "./fields.js";

/** @import { Session } from "../../session.js" */

/** @param {Session} me @param {import("../desk.js").Show} show */
export const invitationForm = (me, show) =>
  form(detailFields(), t("Create invitation"), async (typed) => {
    const details = detailsFrom(me, typed);
    const invitation = await invite(me, details).catch(explain);
    show(
      callout(
        "good",
        t("Print the invitation now: it cannot be shown again. It replaces any earlier one for this record number."),
      ),
      actions(button(t("Print invitation"), () => print(), { main: true })),
      letter(me, details.name, invitation),
    );
  });

/** It leaves out the date of birth, and the record number, which may contain it. @param {Session} me @param {string} name @param {{ secret: string, until: number }} invitation */
function letter(me, name, { secret, until }) {
  const address = `${me.portal.network.address}/#/invitation/${secret}`;
  const steps = [
    t("Scan this code with your phone's camera, or type the address below it."),
    t("Create an account or sign in. You will then be asked for your date of birth."),
  ];
  return h(
    "section",
    { class: "card invitation-letter printed" },
    h("h2", {}, t("Your invitation from {hospital}", { hospital: me.organisation(me.person.org) })),
    h("p", {}, t("Dear {name},", { name })),
    h("p", {}, t("You can now see your results, medications and visit notes online.")),
    h(
      "ol",
      { class: "points" },
      steps.map((it) => h("li", {}, it)),
    ),
    qrLink(address, t("QR code of the invitation")),
    h("code", {}, address),
    faint(t("This invitation is only for you. It works once, and expires on {day}.", { day: day(until) })),
  );
}

/** The unused invitation for a record number, if there is one. @param {Session} me @param {string} number */
export async function pendingInvitation(me, number) {
  const invitation = await request(me, "invitation", { number }).catch(explain);
  if (!invitation) return undefined;
  const cancel = () => request(me, "cancel", { number }).then(() => go(t("The invitation was cancelled.")), explain);
  const state = invitation.triesLeft
    ? t("The invitation has not been used yet. It expires on {day}.", { day: day(invitation.until) })
    : t("The invitation is locked after too many wrong dates of birth. Check the date, and create a new one.");
  return card(
    t("Record number {number}", { number }),
    h("p", {}, state),
    actions(button(t("Cancel invitation"), cancel)),
  );
}
