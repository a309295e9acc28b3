// The clinicians who sign health credentials on behalf of the hospital.

import { button, form, person } from "../../forms.js";
import { actions, empty, faint, folded, link, panel, table, tag } from "../../parts.js";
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
      faint(t("Their credentials will permanently refer to this portal address: {address}", { address })),
    ],
    t("Add issuer"),
    (typed) => passport.nameIssuer(typed.text("who"), address).then(() => go(t("Issuer added."))),
  );
  const revoking = form(passportFields(), t("Revoke credential"), async (typed) => {
    for (const one of await verifyPassports(await passportIn(typed), await trust()))
      await revokePassport(me.person, one);
    go(t("Credential revoked."));
  });
  return {
    title: t("Credential issuers"),
    wide: true,
    content: [
      panel(
        { icon: "badge", title: t("Issuers"), more: link("/trust-list.json", t("Trust list for verifiers")) },
        issuerTable(
          me,
          issuers.filter((it) => it.org === me.person.org),
        ),
      ),
      folded(t("Add an issuer"), naming),
      folded(t("Revoke a credential"), revoking),
    ],
  };
}

/** @param {Session} me @param {Issuer[]} issuers */
function issuerTable(me, issuers) {
  if (!issuers.length)
    return empty(
      "badge",
      t("No issuers yet"),
      t("Add a clinician below so that they can issue proof of vaccinations and test results."),
    );
  const headings = [t("Clinician"), t("Status"), t("Since"), t("Revocations"), t("Actions")];
  return table(
    t("Issuers"),
    headings,
    issuers.map((it) => issuerCells(me, it)),
  );
}

/** @param {Session} me @param {Issuer} issuer */
function issuerCells(me, { key, subject, standing, since, revoked }) {
  const end = (/** @type {Issuer["standing"]} */ as) => () =>
    me.contracts.passport.endIssuer(key, as).then(() => go(t("Issuer updated.")));
  const statuses = {
    active: tag(t("Active"), "good"),
    retired: tag(t("Retired"), "plain"),
    withdrawn: tag(t("Key compromised"), "danger"),
  };
  const retire = button(t("Retire"), end("retired"), {
    sure: t("Retire this issuer? They can no longer issue credentials. Existing ones stay valid."),
  });
  const withdraw = button(t("Report compromised key"), end("withdrawn"), {
    sure: t("Invalidate every credential this issuer has ever signed? This cannot be undone."),
    danger: true,
  });
  return [
    me.nameOf(subject),
    statuses[standing],
    day(since),
    `${revoked}`,
    standing !== "withdrawn" && actions(standing === "active" && retire, withdraw),
  ];
}
