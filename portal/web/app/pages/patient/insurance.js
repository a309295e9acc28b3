// A patient lets an insurer read what is claimed, which is not the chart.

import { circlesOf, enterWith, ifEntered } from "../../circles.js";
import { serviceName, stateOf } from "../../claim.js";
import { filled, h } from "../../dom.js";
import { button, form } from "../../forms.js";
import { card, faint, row, rows } from "../../parts.js";
import { ended, inForce } from "../../permissions.js";
import { all, jsonIn, list, object, text, textOf } from "../../sdk.js";
import { go } from "../../shell.js";
import { staffPicker } from "../../staff.js";
import { day, moment, money, t } from "../../texts.js";
import { trailRow } from "../../trail.js";
import { told } from "../../trouble.js";

/** @import { Claim, Entry, Grant } from "../../model.js" */
/** @import { Person } from "../../sdk.js" */
/** @import { Session } from "../../session.js" */

const YEAR_SECONDS = 365 * 86_400;

/** @param {Session} me */
export async function page(me) {
  await me.learnNames();
  const circles = circlesOf(me);
  /** @template T @param {(there: Person) => Promise<T[]>} list */
  const gathered = async (list) => (await Promise.all(circles.map((it) => ifEntered(list(it.person))))).flat();
  const [grants, claims] = await Promise.all([
    gathered(async (there) => {
      const permits = inForce(me, await all(there.contracts.consent.listMine)).filter((it) => it.effect === "permit");
      return permits.map((it) => grantRow(me, there, it, permits));
    }),
    gathered(async (there) => (await all(there.contracts.claims.statement)).map((claim) => ({ ...claim, there }))),
  ]);
  // The audit log needs the insurer's signature. While its peer is down, the rest of the page has to work.
  const looks = h("div", { role: "status" });
  gathered((there) => all(there.contracts.audit.listMine)).then(
    (trail) => filled(looks, lookRows(me, trail)),
    (error) => filled(looks, h("p", { class: "notice bad" }, told(error))),
  );
  return {
    title: t("Insurance"),
    content: [
      me.directory.incomplete &&
        h("p", { class: "notice bad" }, t("Not every insurer could be asked. This page may be incomplete.")),
      card(
        t("What you have allowed"),
        rows(grants, (it) => it, t("No insurer may read.")),
      ),
      card(
        t("Claims"),
        rows(
          claims.sort((a, b) => b.submitted - a.submitted),
          (it) => claimRow(me, it.there, it),
          t("There are none."),
        ),
      ),
      circles.length > 0 && card(t("Who looked"), looks),
      card(t("Let an insurer read what is claimed"), allowing(me)),
    ],
  };
}

/** @param {Session} me @param {Person} there @param {Claim} claim */
function claimRow(me, there, claim) {
  const services = h("div", { role: "status" });
  const show = async () => {
    const { items } = object(jsonIn(textOf((await there.records.open(claim.record, "PATRQT")).content)));
    filled(
      services,
      list(items).map((it) => h("p", {}, `${serviceName(text(it[0]))}: ${money(text(it[2]), "").trim()}`)),
    );
  };
  return row(
    [me.nameOf(claim.practitioner), services],
    [moment(claim.submitted), me.organisation(claim.insurer)],
    stateOf(claim),
    button(t("What was claimed"), show),
  );
}

/** @param {Session} me @param {Entry[]} trail */
function lookRows(me, trail) {
  const looks = trail.filter((it) => it.actor !== me.id && it.act === "open").sort((a, b) => b.at - a.at);
  return rows(looks, (it) => trailRow(me, it), t("Nobody."));
}

/** Ends all of a clerk's permissions. If the insurer's peer is down, the main channel takes the revocations. @param {Session} me @param {Person} there @param {Grant} grant @param {Grant[]} permits */
async function endAll(me, there, { grantee }, permits) {
  const alike = permits.filter((it) => JSON.stringify(it.grantee) === JSON.stringify(grantee));
  try {
    for (const one of alike) await there.consent.revoke(one);
  } catch {
    for (const one of alike) await me.contracts.consent.revokeInCircles(one.id);
  }
}

/** @param {Session} me @param {Person} there @param {Grant} grant @param {Grant[]} permits */
function grantRow(me, there, grant, permits) {
  const name = "subject" in grant.grantee ? me.nameOf(grant.grantee.subject) : "";
  const end = () => endAll(me, there, grant, permits).then(() => go(ended()));
  return row(
    t("{name} may read what is claimed until {day}", { name, day: day(grant.until) }),
    [],
    button(t("End it"), end),
  );
}

/** @param {Session} me */
function allowing(me) {
  const { names } = me.portal.network;
  const insurers = Object.keys(names).filter((org) => me.directory.partners.includes(names[org]));
  const clerks = () =>
    insurers.flatMap((org) =>
      me
        .staff("insurer", org)
        .map(([id, name]) => /** @type {[string, string]} */ ([`${org} ${id}`, `${name} (${me.organisation(org)})`])),
    );
  if (!insurers.length) return faint(t("Your hospital works with no insurer here yet."));
  const fields = [
    ...staffPicker(me, t("Who"), clerks),
    faint(t("For a year they read the bills of your hospital, and none of your records.")),
  ];
  return form(fields, t("Allow"), async (typed) => {
    const [org, subject] = typed.text("who").split(" ");
    await (await enterWith(me, org)).consent.give({
      grantee: { subject },
      verbs: ["read"],
      purposes: ["HPAYMT"],
      until: me.now() + YEAR_SECONDS,
    });
    go(t("Allowed."));
  });
}
