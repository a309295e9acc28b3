// Where the QR code on a hospital's invitation leads.

import { chartOf } from "../chart.js";
import { filled, h } from "../dom.js";
import { field, form } from "../forms.js";
import { acceptForm } from "../identity/accepting.js";
import { openInvitation } from "../identity/confirming.js";
import { explain } from "../identity/refusals.js";
import { ownEvidence } from "../identity.js";
import { callout, card, empty, faint } from "../parts.js";
import { portal } from "../portal.js";
import { takeBirthDate } from "../return-to.js";
import { resume } from "../session.js";
import { t } from "../texts.js";
import { told } from "../trouble.js";
import { page as signUpPage } from "./sign-up.js";

/** @import { Session } from "../session.js" */

/** In `sessionStorage`, so that the secret survives sign-up and does not stay in the address. */
const SECRET = "invitation";
const ADDRESS = "#/invitation";

/** @param {string} [scanned] */
export async function page(scanned) {
  if (scanned) {
    sessionStorage.setItem(SECRET, scanned);
    history.replaceState(null, "", ADDRESS);
  }
  const [me, { network }] = await Promise.all([localStorage.getItem("signed-in") ? resume() : undefined, portal()]);
  const hospital = network.titles?.[network.organisation] ?? "";
  return {
    title: t("Your invitation from {hospital}", { hospital }),
    content: await contentFor(me, sessionStorage.getItem(SECRET) ?? ""),
  };
}

/** @param {Session | undefined} me @param {string} secret */
async function contentFor(me, secret) {
  if (!/^[\w-]{22}$/.test(secret))
    return [empty("qr", t("This link is incomplete"), t("Scan the QR code on your invitation again."))];
  if (me?.role === "patient") return redeeming(me, secret);
  if (me)
    return [
      callout("warn", t("You are signed in as staff. The patient has to open this invitation in their own account.")),
    ];
  sessionStorage.setItem("return-to", ADDRESS);
  return [
    h("p", {}, t("Create an account to see your hospital records online.")),
    ...(await signUpPage()).content,
    faint(
      t(
        "Already have an account at another hospital's portal? Keep it, and show its QR card at this hospital's desk instead.",
      ),
    ),
  ];
}

/** @param {Session} me @param {string} secret */
async function redeeming(me, secret) {
  const open = async (/** @type {string} */ birthDate) => {
    const opened = await openInvitation(me, secret, birthDate).catch(explain);
    const accept = () => opened.accept().then(() => sessionStorage.removeItem(SECRET));
    const offer = { org: me.portal.network.organisation, details: opened.details, accept };
    const heading = h("h2", { tabindex: -1 }, t("Is this you?"));
    filled(place, heading, acceptForm(me, offer, await ownEvidence(me, await chartOf(me, me.id)), "#/"));
    heading.focus();
  };
  const help = t("This makes sure that the invitation has reached the right person.");
  const asking = form([field(t("Date of birth"), "birthDate", { type: "date" }, help)], t("Continue"), (typed) =>
    open(typed.text("birthDate")),
  );
  /** @type {HTMLElement} */
  const place = card(t("Enter your date of birth"), asking);
  const known = takeBirthDate();
  if (known) await open(known).catch((error) => filled(asking.querySelector("[role=alert]") ?? place, told(error)));
  return [place];
}
