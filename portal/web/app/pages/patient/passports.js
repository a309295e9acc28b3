// A patient's health credentials.

import { chartOf, titleOf } from "../../chart.js";
import { h } from "../../dom.js";
import { actions, buttonLink, empty, faint, link, table, tag } from "../../parts.js";
import { trust } from "../../passport.js";
import { PASSPORT, verifyPassports } from "../../sdk/passports.js";
import { savedText } from "../../sdk.js";
import { day, t } from "../../texts.js";

/** @import { Listed } from "../../sdk.js" */
/** @import { Session } from "../../session.js" */

/** How many of the newest credentials are opened to show their status. */
const VERIFIED = 20;

/** @param {Session} me */
export async function page(me) {
  const passports = (await chartOf(me, me.id)).filter((it) => it.card?.kind === PASSPORT);
  const none = empty(
    "badge",
    t("No health credentials yet"),
    t("Ask your clinician to issue one for a vaccination or a test result. They need access to your records first."),
    buttonLink("#/sharing", t("Manage sharing")),
  );
  return {
    title: t("Health credentials"),
    content: [
      faint(t("Show proof of a vaccination or a test result as a QR code. Download a credential to use it offline.")),
      h("div", { class: "card" }, passports.length ? await credentialTable(me, passports) : none),
      actions(buttonLink("#/verify", t("Verify a health credential"))),
    ],
  };
}

/** @param {Session} me @param {Listed[]} records */
async function credentialTable(me, records) {
  const trusted = await trust().catch(() => undefined);
  const cells = records.map(async (it, at) => [
    link(`#/record/${it.id}`, titleOf(it)),
    day(it.created),
    me.authorOf(it),
    (trusted && at < VERIFIED && (await statusOf(me, it, trusted))) || tag(t("Not checked"), "plain"),
  ]);
  const headings = [t("Credential"), t("Date"), t("Added by"), t("Status")];
  return table(t("Health credentials"), headings, await Promise.all(cells));
}

/** Gives `false` if the record could not be opened. @param {Session} me @param {Listed} record @param {Awaited<ReturnType<typeof trust>>} trusted */
const statusOf = (me, { id }, trusted) =>
  me.person.records
    .open(id, me.purpose)
    .then(({ content }) => verifyPassports(savedText(content), trusted))
    .then(
      () => tag(t("Valid"), "good"),
      (error) => `${error.code}`.startsWith("CR-PAS-") && tag(t("Not valid"), "warn"),
    );
