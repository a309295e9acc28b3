// A line of the trail, as a sentence.

import { link, row, tag } from "./parts.js";
import { moment, t } from "./texts.js";
import { PURPOSES, said } from "./words.js";

/** @import { Entry } from "./model.js" */
/** @import { Session } from "./session.js" */

/** @param {Session} me @param {Entry} entry @param {string} [title] of the record, if the reader knows it */
export function trailRow(me, entry, title) {
  const { actor, org, at, purpose, decision, object, grants } = entry;
  const withLink =
    decision === "deny" ? t("Somebody with a link gave a wrong passcode") : t("Somebody with a link opened a record");
  const sentence = grants[0] === actor ? withLink : sentenceOf(entry, me.nameOf(actor, org));
  const isAlarming = decision === "deny" || purpose === "ETREAT" || entry.act === "breakGlass";
  return row(
    [sentence, title && [": ", link(`#/record/${object}`, title)]],
    [moment(at), me.organisation(org), grants[0] !== actor && said(PURPOSES, purpose)],
    isAlarming && tag(decision === "deny" ? t("Refused") : t("Emergency"), true),
  );
}

/** @param {Entry} entry @param {string} name */
function sentenceOf({ act, decision, object, patient, purpose }, name) {
  const who = { name };
  if (act === "open" && purpose === "HPAYMT" && decision === "permit") return t("{name} opened a bill", who);
  if (act === "retract" && purpose === "HOPERAT") return t("A record that was filed here by mistake was withdrawn");
  if (act === "open" && object === patient) {
    return decision === "deny"
      ? t("{name} tried to see the list of records", who)
      : t("{name} looked through the list of records", who);
  }
  /** @type {Partial<Record<Entry["act"], string>>} */
  const sentences = {
    open: decision === "deny" ? t("{name} tried to open a record", who) : t("{name} opened a record", who),
    add: t("{name} added a record", who),
    addVersion: t("{name} changed a record", who),
    hide: t("{name} hid a record", who),
    unhide: t("{name} showed a record again", who),
    retract: t("{name} marked a record as an error", who),
    erase: t("{name} erased a record", who),
    grant: t("{name} gave a permission", who),
    revoke: t("{name} ended a permission", who),
    request: t("{name} asked for permission", who),
    refer: t("{name} referred to a colleague", who),
    acceptReferral: t("{name} accepted a referral", who),
    breakGlass: t("{name} declared an emergency", who),
    claim: t("{name} handed in a claim", who),
    adjudicate: t("{name} decided a claim", who),
    mandate: t("{name} let an auditor read the trail", who),
  };
  return sentences[act] ?? `${name}: ${act}`;
}
