// A patient's passports.

import { chartOf, titleOf } from "../../chart.js";
import { h } from "../../dom.js";
import { faint, link, row, rows, tag } from "../../parts.js";
import { trust } from "../../passport.js";
import { PASSPORT, verifyPassports } from "../../sdk/passports.js";
import { savedText } from "../../sdk.js";
import { moment, t } from "../../texts.js";

/** @import { Listed } from "../../sdk.js" */
/** @import { Session } from "../../session.js" */

/** The newest so many are opened, to tell which count no more. */
const VERIFIED = 20;

/** @param {Session} me */
export async function page(me) {
  const passports = (await chartOf(me, me.id)).filter((it) => it.card?.kind === PASSPORT);
  const trusted = passports.length ? await trust() : undefined;
  const shown = passports.map(async (it, at) => {
    const isVoid = trusted && at < VERIFIED && (await isRefused(me, it, trusted));
    return row(
      link(`#/record/${it.id}`, titleOf(it)),
      [moment(it.created), me.authorOf(it)],
      isVoid && tag(t("Not valid"), true),
    );
  });
  const none = t("You have none. A clinician whom you let read can make one of a vaccination or a test.");
  return {
    title: t("Passports"),
    content: [
      faint(t("Proof of a vaccination or a test, as a QR code. Save its file, to have it without network.")),
      h(
        "div",
        { class: "card" },
        rows(await Promise.all(shown), (it) => it, none),
      ),
      h("p", {}, link("#/verify", t("Verify a passport"))),
    ],
  };
}

/** @param {Session} me @param {Listed} record @param {Awaited<ReturnType<typeof trust>>} trusted */
const isRefused = (me, { id }, trusted) =>
  me.person.records
    .open(id, me.purpose)
    .then(({ content }) => verifyPassports(savedText(content), trusted))
    .then(
      () => false,
      (error) => `${error.code}`.startsWith("CR-PAS-"),
    );
