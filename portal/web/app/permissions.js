// A patient's permissions as rows, each with the ways to end it. A guardian sees the same rows for their ward.

import { button } from "./forms.js";
import { termsOf } from "./grant.js";
import { row } from "./parts.js";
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

/** @param {Session} me @param {Grant} grant @param {Grant[]} lasting @param {Ending} ending */
export function permissionRow(me, grant, lasting, ending) {
  const revoke = (/** @type {Grant} */ one) =>
    ending.revoke(one).catch((error) => error.code === "CR-CC-050" || Promise.reject(error));
  if (grant.effect === "deny") {
    const lift = async () => go(outcome(await revoke(grant), t("Block removed.")));
    return row(sentenceOf(me, grant), [], button(t("Unblock"), lift));
  }
  const { grantee } = grant;
  const alike = lasting.filter(
    (it) => it.effect === "permit" && JSON.stringify(it.grantee) === JSON.stringify(grantee),
  );
  const revokeAll = async () => {
    const results = [];
    for (const one of alike) results.push(await revoke(one));
    return !results.includes(false);
  };
  // The ledger refuses to end a guardian's access like this, so only their permissions are revoked.
  const endAll = () =>
    "subject" in grantee
      ? ending
          .endAccess(grantee.subject)
          .catch((error) => (error.code === "CR-CC-050" ? revokeAll() : Promise.reject(error)))
      : revokeAll();
  const endOne = async () =>
    go(outcome(await revoke(grant), t("This permission was revoked. Their other permissions still apply.")));
  return row(
    sentenceOf(me, grant),
    termsOf(me, grant),
    button(t("Revoke access"), async () => go(outcome(await endAll(), ended()))),
    alike.length > 1 && button(t("Revoke only this permission"), endOne),
  );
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
