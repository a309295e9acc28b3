// "Who looked": a patient's audit log with one line per person and day. Emergencies are pinned above the rest.

import { grouped } from "../../../sdk/javascript/src/health/chart.js";
import { titleOf } from "./chart.js";
import { h } from "./dom.js";
import { emergencyEntries, fromLatest } from "./log-pages.js";
import { actions, empty, faint, onDemand, rows, tag } from "./parts.js";
import { isOffice } from "./sdk.js";
import { apart, day, isoDay, t } from "./texts.js";
import { actorName, purposeOf, trailRow } from "./trail.js";

/** @import { LoggedAction } from "./model.js" */
/** @import { Listed } from "./sdk.js" */
/** @import { Session } from "./session.js" */

const ACCESSES = ["open", "list", "passKey", "breakGlass", "refer", "withdraw"];
/** Other pages show these. Every further kind, also one of a later release, counts as a change to the account. */
const EVERYDAY_KINDS = [
  ...ACCESSES,
  ...["add", "addVersion", "hide", "unhide", "retract", "erase", "anchor", "claim", "adjudicate"],
  ...["grant", "amend", "revoke", "endAccess", "request", "reject", "link", "unlink", "mandate", "endMandate"],
  ...["acceptReferral", "endReferral", "setEmergency", "review", "copyForDowntime"],
];

/** @param {Session} me @param {Listed[]} records @param {number} [atOnce] lines that are shown beside the emergencies */
export const whoLooked = (me, records, atOnce = 50) =>
  fromLatest(me, async (latest, isWhole) => {
    const entries = isWhole ? latest : [...latest, ...(await emergencyEntries(me))];
    const once = new Map(entries.map((it) => [`${it.tx} ${it.object}`, it]));
    const accesses = [...once.values()].filter((it) => it.actor !== me.id && (isAccess(it) || it.isUnjustified));
    accesses.sort((a, b) => b.at - a.at);
    return accesses.length || isWhole
      ? dayRows(me, accesses, records, atOnce)
      : faint(t("No activity in this period."));
  });

/** @param {Session} me @param {LoggedAction[]} accesses @param {Listed[]} records @param {number} atOnce */
function dayRows(me, accesses, records, atOnce) {
  const groups = grouped(accesses, (it) => `${it.actor} ${isoDay(it.at)}`);
  if (!groups.size)
    return empty(
      "eye",
      t("No one else has looked at your records"),
      t("Every access to your chart appears here, including denied attempts. For claims, see Bills."),
    );
  const titles = titlesOf(records);
  const [pinned, others] = [true, false].map((is) => [...groups.values()].filter((it) => it.some(isPinned) === is));
  return rows([...pinned, ...others], (it) => dayRow(me, it, titles), "", pinned.length + atOnce);
}

/** Guardians, recoveries, holds, and a records office's requests and corrections, the newest first. @param {Session} me @param {Listed[]} records */
export const accountChanges = (me, records) => fromLatest(me, async (log) => changeRows(me, log, titlesOf(records)));

/** @param {Session} me @param {LoggedAction[]} log @param {Map<string, string>} titles */
function changeRows(me, log, titles) {
  const officers = new Set(log.filter((it) => isOffice(it.onBehalfOf)).map((it) => it.actor));
  const changes = log.filter((it) => !EVERYDAY_KINDS.includes(it.kind) || (officers.has(it.actor) && !isAccess(it)));
  return rows(changes, (it) => trailRow(me, it, titles.get(it.object)), t("No activity in this period."));
}

/** @param {Listed[]} records */
const titlesOf = (records) => new Map(records.map((it) => [it.id, titleOf(it)]));

/** @param {LoggedAction} entry */
const isAccess = ({ kind }) => ACCESSES.includes(kind);

/** @param {LoggedAction} entry */
const isEmergency = ({ kind, purpose, decision }) =>
  decision === "permit" && (kind === "breakGlass" || purpose === "ETREAT");

/** @param {LoggedAction} entry */
const isPinned = (entry) => isEmergency(entry) || entry.isUnjustified;

/** @param {Session} me @param {LoggedAction[]} entries of one person on one day @param {Map<string, string>} titles */
function dayRow(me, entries, titles) {
  const [{ org, at, isThroughLink: isLink }] = entries;
  const permitted = entries.filter((it) => it.decision === "permit");
  const purposes = isLink ? [] : new Set(permitted.map(purposeOf));
  const summary = [
    `${isLink ? t("Someone with a shared link") : apart(actorName(me, entries[0]))} · ${day(at)}`,
    h("small", {}, [!isLink && me.organisation(org), ...deeds(permitted), ...purposes].filter(Boolean).join(" · ")),
  ];
  const denials = entries.filter((it) => it.decision === "deny" && !it.isUnjustified);
  // One attempt to open a chart is one transaction, with an entry for each record.
  const denied = new Set(denials.map((entry) => entry.tx)).size;
  return h(
    "li",
    {},
    onDemand(summary, () => rows(entries, (it) => trailRow(me, it, titles.get(it.object)), "")),
    actions(
      entries.some(isEmergency) && tag(t("Emergency access"), "danger"),
      entries.some((it) => it.isUnjustified) && tag(t("Found an emergency access unjustified"), "danger"),
      denied > 0 && tag(t("Denied attempts: {count}", { count: denied }), "warn"),
    ),
  );
}

/** @param {LoggedAction[]} permitted */
function deeds(permitted) {
  const has = (/** @type {LoggedAction["kind"]} */ kind) => permitted.some((it) => it.kind === kind);
  const count = new Set(permitted.filter((it) => it.kind === "open").map((it) => it.object)).size;
  return [
    count > 1 && t("opened {count} records", { count }),
    count === 1 && t("opened one record"),
    !count && has("list") && t("viewed the list of records"),
    has("refer") && t("made a referral"),
    has("passKey") && t("passed on keys to records"),
    has("withdraw") && t("withdrew a record that was filed here by mistake"),
  ];
}
