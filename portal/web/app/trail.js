// A line of the trail, as a sentence.

import { isKeyPassing, isUnjustified, stepOf } from "./entry-kinds.js";
import { link, row, tag } from "./parts.js";
import { isOffice } from "./sdk.js";
import { moment, t } from "./texts.js";
import { stepSentences } from "./trail-steps.js";
import { PURPOSES, said } from "./words.js";

/** @import { Entry } from "./model.js" */
/** @import { Session } from "./session.js" */

/** In a records officer's entry, the purpose stands for the ground of the request. @param {Entry} entry */
export function purposeOf({ actor, patient, onBehalfOf, purpose }) {
  // In a duplicate's log, "at the patient's request" would name the wrong patient.
  if (actor === patient) return "";
  if (!isOffice(onBehalfOf)) return said(PURPOSES, purpose);
  const grounds = {
    HOPERAT: t("Records office: court order"),
    PATRQT: t("Records office: request for a copy"),
    TREAT: t("Records office: correction"),
  };
  return purpose ? said(grounds, purpose) : t("Records office: lost keys");
}

/** @param {Session} me @param {Entry} entry @param {string} [title] of the record, if the reader knows it @param {string} [owner] as for `actorName` */
export function trailRow(me, entry, title, owner) {
  const { actor, org, at, purpose, decision, object, grants } = entry;
  const withLink =
    decision === "deny"
      ? t("Someone entered a wrong passcode for a shared link")
      : t("Someone opened a record through a shared link");
  const sentence = grants[0] === actor ? withLink : sentenceOf(entry, actorName(me, entry, owner));
  const isAlarming = decision === "deny" || purpose === "ETREAT" || entry.act === "breakGlass";
  return row(
    [sentence, title && [": ", link(`#/record/${object}`, title)]],
    [moment(at), me.organisation(org), grants[0] !== actor && purposeOf(entry)],
    isAlarming &&
      (decision === "deny" && !isUnjustified(entry) ? tag(t("Denied"), "warn") : tag(t("Emergency"), "danger")),
  );
}

/** A duplicate's log also has entries of the account that it was linked to. @param {Session} me @param {Entry} entry @param {string} [owner] of the log */
export function actorName(me, { actor, org, patient }, owner = me.role === "patient" ? me.id : actor) {
  if (actor !== patient || actor === me.id) return me.nameOf(actor, org);
  return actor === owner ? t("The patient") : t("The holder of a linked patient account");
}

/** @param {Entry} entry @param {string} name */
function sentenceOf(entry, name) {
  const [{ act, decision, object, patient, purpose }, who] = [entry, { name }];
  const step = stepOf(entry);
  if (step) return stepSentences(who)[step] ?? `${name}: ${step}`;
  if (isKeyPassing(entry)) return t("{name} passed on the key to a record", who);
  if (act === "open" && purpose === "HPAYMT" && decision === "permit") return t("{name} opened a bill", who);
  if (act === "retract" && purpose === "HOPERAT") return t("A record that was filed here by mistake was withdrawn");
  if (act === "open" && object === patient) {
    return decision === "deny"
      ? t("{name} tried to see the list of records", who)
      : t("{name} viewed the list of records", who);
  }
  /** @type {Record<Entry["act"], string>} */
  const sentences = {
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
  return sentences[act] ?? `${name}: ${act}`;
}
