// A patient's permissions as rows, each with the ways to end it. A guardian sees the same rows for their ward.

import { h } from "./dom.js";
import { button } from "./forms.js";
import { isSelection, termsOf } from "./grant.js";
import { row, rows } from "./parts.js";
import { leaversAmong } from "./requests/people.js";
import { go } from "./shell.js";
import { day, t } from "./texts.js";
import { ROLES, said } from "./words.js";

/** @import { Grant } from "./model.js" */
/** @import { Session } from "./session.js" */
/**
 * Each returns `false` if the step waits for a second guardian.
 * @typedef {{ endAccess(person: string): Promise<unknown>, revoke(grant: Grant): Promise<unknown> }} Ending
 */

/** The ledger's value for a permission without an end: the year 10000. */
const FOREVER = 253_402_300_800;

/** @param {Session} me @param {Grant[]} grants */
export const inForce = (me, grants) => grants.filter((it) => !it.revoked && me.now() < it.until);

/** @param {Grant} grant */
const personOf = ({ grantee }) => ("subject" in grantee ? grantee.subject : undefined);

/** The suspended people among those who have a permission. Permissions must stay revocable if that cannot be found out. @param {Session} me @param {Grant[]} lasting */
export async function inactiveAmong(me, lasting) {
  const people = lasting.flatMap((grant) => (grant.effect === "permit" && personOf(grant)) || []);
  const hasLeft = await leaversAmong(me, people).catch(() => () => false);
  return new Set(people.filter(hasLeft));
}

/** One row for each block, and one for all the permissions of one grantee. @param {Session} me @param {Grant[]} lasting @param {Set<string>} inactive @param {Ending} ending @param {string} none */
export function permissionList(me, lasting, inactive, ending, none) {
  const groups = Map.groupBy(lasting, (grant) => (grant.effect === "deny" ? grant.id : JSON.stringify(grant.grantee)));
  const reach = (/** @type {Grant} */ grant) => (grant.verbs.includes("read") ? 2 : 0) + Number(!isSelection(grant));
  const rowOf = (/** @type {Grant[]} */ grants) => {
    const widestFirst = grants.toSorted((one, other) => reach(other) - reach(one) || other.until - one.until);
    return permissionRow(me, widestFirst, inactive.has(personOf(grants[0]) ?? ""), ending);
  };
  return rows([...groups.values()], rowOf, none);
}

/** @param {Session} me @param {Grant[]} grants @param {boolean} isInactive @param {Ending} ending */
function permissionRow(me, grants, isInactive, ending) {
  const [grant] = grants;
  const revoke = (/** @type {Grant} */ one) =>
    ending.revoke(one).catch((error) => error.code === "CR-CC-050" || Promise.reject(error));
  if (grant.effect === "deny") {
    const lift = async () => go(outcome(await revoke(grant), t("Block removed.")));
    return row(sentenceOf(me, grant), [], button(t("Unblock"), lift));
  }
  const revokeAll = async () => {
    const results = [];
    for (const one of grants) results.push(await revoke(one));
    return !results.includes(false);
  };
  const person = personOf(grant);
  // The ledger refuses to end a guardian's access like this, so only their permissions are revoked.
  const endAll = () =>
    person
      ? ending.endAccess(person).catch((error) => (error.code === "CR-CC-050" ? revokeAll() : Promise.reject(error)))
      : revokeAll();
  const singleRow = (/** @type {Grant} */ one) => {
    const until = { day: day(one.until) };
    const endOne = async () =>
      go(outcome(await revoke(one), t("This permission was revoked. Their other permissions still apply.")));
    return row(
      one.verbs.includes("read") ? t("Reading until {day}", until) : t("Adding records until {day}", until),
      termsOf(me, one),
      button(t("Revoke only this permission"), endOne),
    );
  };
  const who = { name: granteeName(me, grant.grantee), day: day(grant.until) };
  const sure = person
    ? t(
        "Revoke the access of {name}? This also blocks them from adding records and sending you messages, until you share again.",
        who,
      )
    : grants.some(({ verbs }) => verbs.includes("submit"))
      ? t("Revoke the access of {name}? New results and letters from there may no longer reach the chart.", who)
      : t("Revoke the access of {name}?", who);
  const shown = row(
    isInactive ? t("{name} cannot read this chart, because their account is not active", who) : sentenceOf(me, grant),
    isInactive ? [t("If it becomes active again, the permission lasts until {day}.", who)] : termsOf(me, grant),
    button(t("Revoke access"), async () => go(outcome(await endAll(), ended())), { sure }),
  );
  if (grants.length === 1) return shown;
  const summary = h("summary", {}, t("Permissions: {count}", { count: grants.length }));
  shown.firstElementChild?.append(h("details", { class: "more-details" }, summary, rows(grants, singleRow, "")));
  return shown;
}

export const ended = () => t("Access revoked. This does not affect anything already viewed or saved.");

/** @param {unknown} result @param {string} done */
const outcome = (result, done) =>
  result === false ? t("This takes effect once a second guardian makes the same change.") : done;

/** @param {Session} me @param {Grant} grant */
export function sentenceOf(me, { grantee, effect, verbs, until }) {
  const name = granteeName(me, grantee);
  if (effect === "deny" && until >= FOREVER) return t("{name} is blocked", { name });
  const who = { name, day: day(until) };
  if (effect === "deny") return t("{name} is blocked until {day}", who);
  return verbs.includes("read")
    ? t("{name} has access until {day}", who)
    : t("{name} can add records until {day}", who);
}

/** @param {Session} me @param {Grant["grantee"]} grantee */
function granteeName(me, grantee) {
  if ("subject" in grantee) return me.nameOf(grantee.subject);
  if ("group" in grantee) return t("One of your groups");
  return "role" in grantee
    ? grantee.role === "practitioner"
      ? t("Any clinician at {organisation}", { organisation: me.organisation(grantee.org) })
      : `${me.organisation(grantee.org)} (${said(ROLES, grantee.role)})`
    : me.organisation(grantee.org);
}
