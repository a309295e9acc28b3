// Who signs passports in the hospital's name.

import { button, form, person } from "../../forms.js";
import { card, faint, folded, link, row, rows, tag } from "../../parts.js";
import { passportFields, passportIn, trust } from "../../passport.js";
import { revokePassport, verifyPassports } from "../../sdk/passports.js";
import { all } from "../../sdk.js";
import { go } from "../../shell.js";
import { day, t } from "../../texts.js";

/** @import { Issuer } from "../../model.js" */
/** @import { Session } from "../../session.js" */

/** @param {Session} me */
export async function page(me) {
  const { passport } = me.contracts;
  const [issuers] = await Promise.all([all(passport.issuers), me.learnNames()]);
  const { address } = me.portal.network;
  const naming = form(
    [
      person(t("Clinician"), "who", me.staff("practitioner", me.person.org)),
      faint(t("Their passports name this address for good: {address}", { address })),
    ],
    t("Name them an issuer"),
    (typed) => passport.nameIssuer(typed.text("who"), address).then(() => go(t("Done."))),
  );
  const revoking = form(passportFields(), t("Revoke it"), async (typed) => {
    for (const one of await verifyPassports(await passportIn(typed), await trust()))
      await revokePassport(me.person, one);
    go(t("Revoked."));
  });
  return {
    title: t("Passports"),
    content: [
      card(
        t("Issuers"),
        rows(
          issuers.filter((it) => it.org === me.person.org),
          (it) => issuerRow(me, it),
          t("There are none."),
        ),
        link("/trust-list.json", t("The list for those who verify")),
      ),
      folded(t("Name an issuer"), naming),
      folded(t("Revoke a passport"), revoking),
    ],
  };
}

/** @param {Session} me @param {Issuer} issuer */
function issuerRow(me, { key, subject, standing, since, revoked }) {
  const end = (/** @type {Issuer["standing"]} */ as) => () =>
    me.contracts.passport.endIssuer(key, as).then(() => go(t("Done.")));
  return row(
    me.nameOf(subject),
    [t("since {day}", { day: day(since) }), revoked > 0 && t("revoked: {count}", { count: revoked })],
    standing === "active"
      ? button(t("Retire"), end("retired"))
      : tag(standing === "retired" ? t("Retired") : t("Withdrawn"), standing === "withdrawn"),
    standing !== "withdrawn" &&
      button(t("The key was misused"), end("withdrawn"), {
        sure: t("No passport that they have ever signed will count. This cannot be undone."),
      }),
  );
}
