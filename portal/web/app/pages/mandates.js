// An auditor reads the trails that a mandate names, and no record.

import { h } from "../dom.js";
import { card, faint, link, row, rows, tag } from "../parts.js";
import { all } from "../sdk.js";
import { day, t } from "../texts.js";
import { trailRow } from "../trail.js";

/** @import { Mandate } from "../model.js" */
/** @import { Session } from "../session.js" */

/** @param {Session} me @param {string} [chosen] */
export async function page(me, chosen) {
  const { audit } = me.contracts;
  const mandates = await all(audit.listMandates);
  const whose = (/** @type {Mandate} */ it) => (it.patient ? me.nameOf(it.patient) : me.organisation(it.org ?? ""));
  const mandate = mandates.find((it) => it.id === chosen);
  if (mandate) {
    const entries = (await all(audit.listForAuditor, mandate.id)).reverse();
    const trail = rows(entries, (entry) => trailRow(me, entry), t("Nothing has happened in this time."));
    return { title: whose(mandate), content: [card(t("The trail since {day}", { day: day(mandate.since) }), trail)] };
  }
  const shown = (/** @type {Mandate} */ it) => {
    const isOver = Boolean(it.ended) || it.until < me.now();
    return row(
      isOver ? whose(it) : link(`#//${it.id}`, whose(it)),
      [t("until {day}", { day: day(it.until) })],
      isOver && tag(t("Ended")),
    );
  };
  return {
    title: t("Mandates"),
    content: [
      faint(t("A mandate lets you read who did what. It opens no record.")),
      h("div", { class: "card" }, rows(mandates, shown, t("Nobody has given you a mandate."))),
    ],
  };
}
