// A line of the trail, as a sentence.

import { link, row, tag } from "./parts.js";
import { moment, t } from "./texts.js";
import { stepSentences } from "./trail-steps.js";
import { PURPOSES, said } from "./words.js";

/** @import { Act, LoggedAction } from "./model.js" */
/** @import { Session } from "./session.js" */

/** A records officer's entry has a ground in place of a purpose. @param {LoggedAction} entry */
export function purposeOf({ actor, patient, ground, purpose, isByRepresentative }) {
  // In a duplicate's log, "at the patient's request" would name the wrong patient.
  if (actor === patient) return "";
  if (isByRepresentative && purpose === "PATRQT") return t("As a guardian or carer");
  if (!ground) return said(PURPOSES, purpose);
  const grounds = {
    "court-order": t("Records office: court order"),
    "subject-access": t("Records office: request for a copy"),
    correction: t("Records office: correction"),
    "lost-keys": t("Records office: lost keys"),
  };
  return said(grounds, ground);
}

/** @param {Session} me @param {LoggedAction} entry @param {string} [title] of the record, if the reader knows it @param {string} [owner] as for `actorName` */
export function trailRow(me, entry, title, owner) {
  const { org, at, purpose, decision, object, isThroughLink, isUnjustified } = entry;
  const withLink =
    decision === "deny"
      ? t("Someone entered a wrong passcode for a shared link")
      : t("Someone opened a record through a shared link");
  const sentence = isThroughLink ? withLink : sentenceOf(entry, actorName(me, entry, owner));
  const isAlarming = decision === "deny" || purpose === "ETREAT" || entry.kind === "breakGlass";
  return row(
    [sentence, title && [": ", link(`#/record/${object}`, title)]],
    [moment(at), me.organisation(org), !isThroughLink && purposeOf(entry)],
    isAlarming && (decision === "deny" && !isUnjustified ? tag(t("Denied"), "warn") : tag(t("Emergency"), "danger")),
  );
}

/** A duplicate's log also has entries of the account that it was linked to. @param {Session} me @param {LoggedAction} entry @param {string} [owner] of the log */
export function actorName(me, { actor, org, patient }, owner = me.role === "patient" ? me.id : actor) {
  if (actor !== patient || me.isOwn(actor)) return me.nameOf(actor, org);
  return actor === owner ? t("The patient") : t("The holder of a linked patient account");
}

/** @param {LoggedAction} entry @param {string} name */
function sentenceOf({ kind, decision, purpose }, name) {
  const who = { name };
  if (kind === "open" && purpose === "HPAYMT" && decision === "permit") return t("{name} opened a bill", who);
  /** @type {Record<Act, string> & Record<string, string>} */
  const sentences = {
    ...stepSentences(who),
    list:
      decision === "deny"
        ? t("{name} tried to see the list of records", who)
        : t("{name} viewed the list of records", who),
    passKey: t("{name} passed on the key to a record", who),
    copyForDowntime: t("A record was added to a hospital's copy for outages. Nobody has read it"),
    withdraw: t("A record that was filed here by mistake was withdrawn"),
    endAccess: t("{name} revoked access", who),
    open: decision === "deny" ? t("{name} tried to open a record", who) : t("{name} opened a record", who),
    add: t("{name} added a record", who),
    addVersion: t("{name} changed a record", who),
    hide: t("{name} hid a record", who),
    unhide: t("{name} unhid a record", who),
    retract: t("{name} replaced or withdrew a record", who),
    erase: t("{name} erased a record", who),
    grant: t("{name} granted access", who),
    revoke: t("{name} revoked access", who),
    request: t("{name} requested access", who),
    refer: t("{name} made a referral", who),
    acceptReferral: t("{name} accepted a referral", who),
    breakGlass: t("{name} used emergency access", who),
    claim: t("{name} submitted a claim", who),
    adjudicate: t("{name} decided a claim", who),
    mandate: t("{name} authorised an audit", who),
    endMandate: t("{name} ended an audit authorisation", who),
    transfer: t("{name} transferred records to another hospital", who),
    amend: t("{name} changed a permission", who),
    endReferral: t("{name} ended a referral", who),
    reject: t("{name} declined a request", who),
    link: t("{name} added someone to a group", who),
    unlink: t("{name} removed someone from a group", who),
    setEmergency: t("{name} changed the emergency settings", who),
    review:
      decision === "deny"
        ? t("{name} found an emergency access unjustified", who)
        : t("{name} reviewed an emergency access", who),
    anchor: t("{name} registered device readings", who),
    acceptGuardian: t("{name} became a guardian", who),
    endGuardian: t("{name} ended a guardianship", who),
    setRecovery: t("{name} set up account recovery", who),
    vetoRecovery: t("{name} stopped an account recovery", who),
    recover: t("{name} recovered the account", who),
  };
  return sentences[kind] ?? `${name}: ${kind}`;
}
