// Those for whom one acts as a parent or guardian, and their records.

import { addForm, chartOf, timeline } from "../../chart.js";
import { h } from "../../dom.js";
import { button, field, form, personNumber } from "../../forms.js";
import { card, faint, folded, link, row, rows } from "../../parts.js";
import { inForce, permissionRow } from "../../permissions.js";
import { all, textOf } from "../../sdk.js";
import { go } from "../../shell.js";
import { day, t } from "../../texts.js";

/** @import { Grant, Guardian } from "../../model.js" */
/** @import { Session } from "../../session.js" */

/** @param {Session} me @param {string} [chosen] */
export async function page(me, chosen) {
  const { identity } = me.contracts;
  const wards = await identity.wards();
  const ward = wards.find((it) => it.patient === chosen);
  if (ward) return wardPage(me, ward);
  const accepting = form(
    [
      field(t("Their number"), "id"),
      faint(t("Their hospital has to propose you first, and a second organisation to agree.")),
    ],
    t("Accept"),
    (typed) => identity.acceptGuardian(personNumber(typed.text("id"))).then(() => go(t("Done."))),
  );
  return {
    title: t("Family"),
    content: [
      card(
        t("You act for"),
        rows(wards, (it) => wardRow(me, it), t("Nobody.")),
      ),
      folded(t("Act for somebody"), accepting),
    ],
  };
}

/** @param {Session} me @param {Guardian} ward */
function wardRow(me, { patient, until }) {
  const end = () => me.contracts.identity.endGuardian(patient, me.id).then(() => go(t("Done.")));
  return row(
    link(`#/family/${patient}`, me.nameOf(patient)),
    [t("until {day}", { day: day(until) })],
    button(t("End it"), end, {
      sure: t("Act for them no more? The permissions that you gave in their name end, too."),
    }),
  );
}

/** Calls a function in the ward's name. Returns `false` if it waits for a second guardian. @param {Session} me @param {string} ward @param {string} name @param {string[]} args */
async function actFor(me, ward, name, ...args) {
  return (await me.contracts.identity.actFor(ward, { function: name, args })).done;
}

/** A list is only evaluated, so it leaves no transaction. @param {Session} me @param {string} ward @param {string} after @param {number} limit */
async function grantsOf(me, ward, after, limit) {
  const listing = JSON.stringify({ function: "consent:ListMine", args: [after, `${limit}`] });
  const result = await me.person.gateway.evaluate({ chaincode: "health", args: ["identity:ActFor", ward, listing] });
  return JSON.parse(JSON.parse(textOf(result)).answer);
}

/** @param {Session} me @param {string} ward */
async function permissionsOf(me, ward) {
  /** @type {Grant[]} */
  const grants = await all(grantsOf, me, ward);
  const lasting = inForce(me, grants).filter(({ grantee }) => !("subject" in grantee && grantee.subject === me.id));
  const ending = {
    endAccess: (/** @type {string} */ person) => actFor(me, ward, "consent:EndAccess", person),
    revoke: (/** @type {Grant} */ grant) => actFor(me, ward, "consent:Revoke", grant.id),
  };
  return card(
    t("Who else has access"),
    rows(lasting, (it) => permissionRow(me, it, lasting, ending), t("Nobody.")),
  );
}

/** @param {Session} me @param {Guardian} guardian */
async function wardPage(me, { patient: ward, powers }) {
  const [chart, permissions] = await Promise.all([
    chartOf(me, ward),
    powers.includes("consent") && permissionsOf(me, ward),
  ]);
  return {
    title: me.nameOf(ward),
    content: [
      h(
        "p",
        { class: "notice" },
        t("You are acting for {name}. Their trail says so. They send you the keys to older records under Sharing.", {
          name: me.nameOf(ward),
        }),
      ),
      folded(t("Add a record"), addForm(me, ward)),
      ...timeline(me, chart, t("There are no records that you may open.")),
      permissions,
    ],
  };
}
