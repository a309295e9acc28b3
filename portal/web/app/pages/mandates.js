// An auditor's authorisations, and the audit log that each one covers.

import { h } from "../dom.js";
import { auditedLog } from "../log-reading.js";
import { deferred, empty, faint, link, panel, rows, table, tag } from "../parts.js";
import { all } from "../sdk.js";
import { day, t } from "../texts.js";
import { trailRow } from "../trail.js";
import { pendingReviews } from "./office/reviews.js";

/** @import { Mandate } from "../model.js" */
/** @import { Session } from "../session.js" */

/** @param {Session} me @param {string} [chosen] */
export async function page(me, chosen) {
  const mandates = await all(me.contracts.audit.listMandates);
  const mandate = mandates.find((it) => it.id === chosen);
  if (mandate) return logPage(me, mandate);
  const headings = [t("Audit log of"), t("Entries since"), t("Access until"), t("Status")];
  const list = mandates.length
    ? table(
        t("Audits"),
        headings,
        mandates.map((it) => mandateCells(me, it)),
      )
    : empty(
        "eye",
        t("No audits yet"),
        t("Ask a patient or a regulator to authorise you. The audit then appears here."),
      );
  return {
    title: t("Audits"),
    content: [
      deferred(pendingReviews(me)),
      faint(
        t("An audit authorisation lets you see who did what, and when. It gives no access to the records themselves."),
      ),
      h("div", { class: "card" }, list),
    ],
  };
}

/** @param {Session} me @param {Mandate} mandate */
const subjectOf = (me, { patient, org }) => (patient ? me.nameOf(patient) : me.organisation(org ?? ""));

/** @param {Session} me @param {Mandate} mandate */
function mandateCells(me, mandate) {
  const [subject, inactive] = [subjectOf(me, mandate), inactiveTag(mandate, me.now())];
  return [
    inactive ? subject : link(`#//${mandate.id}`, subject),
    day(mandate.since),
    day(mandate.ended ?? mandate.until),
    inactive ?? tag(t("Active"), "good"),
  ];
}

/** @param {Mandate} mandate @param {number} now */
function inactiveTag({ ended, until, patient, approvedBy }, now) {
  if (ended) return tag(t("Revoked"), "plain");
  if (until <= now) return tag(t("Expired"), "plain");
  return patient || approvedBy ? undefined : tag(t("Awaiting approval"), "warn");
}

/** @param {Session} me @param {Mandate} mandate */
async function logPage(me, mandate) {
  const entries = (await all(auditedLog(me, mandate.id))).sort((a, b) => a.at - b.at).reverse();
  const log = rows(
    entries,
    (entry) => trailRow(me, entry, undefined, mandate.patient ?? undefined),
    t("No activity in this period."),
  );
  const title = t("Audit log since {day}", { day: day(mandate.since) });
  return {
    title: subjectOf(me, mandate),
    content: [
      panel({ icon: "eye", title, more: link("#/", t("All audits")) }, log),
      faint(t("This log omits accesses to claims in private channels. The command carecord audit list includes them.")),
    ],
  };
}
