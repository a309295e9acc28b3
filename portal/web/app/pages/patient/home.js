// A patient's first page: what waits for an answer, who looked, what is new.

import { chartOf, isDocument, recordRow, titleOf } from "../../chart.js";
import { button } from "../../forms.js";
import { card, link, row, rows } from "../../parts.js";
import { all } from "../../sdk.js";
import { go } from "../../shell.js";
import { day, t } from "../../texts.js";
import { trailRow } from "../../trail.js";
import { PURPOSES, said } from "../../words.js";

/** @import { Grant } from "../../model.js" */
/** @import { Session } from "../../session.js" */

const NEWEST = 5;

/** @param {Session} me */
export async function page(me) {
  const { audit, consent } = me.contracts;
  const [trail, requests, chart] = await Promise.all([
    all(audit.listMine),
    all(consent.listRequests),
    chartOf(me, me.id),
  ]);
  const titles = new Map(chart.map((record) => [record.id, titleOf(record)]));
  const looks = trail.filter((it) => it.actor !== me.id && ["open", "breakGlass", "refer"].includes(it.act)).reverse();
  const newest = chart
    .filter(isDocument)
    .sort((a, b) => b.created - a.created)
    .slice(0, NEWEST);
  return {
    title: t("Overview"),
    content: [
      requests.length > 0 &&
        card(
          t("Waiting for your answer"),
          rows(requests, (it) => requestRow(me, it), ""),
        ),
      card(
        t("Who looked"),
        rows(looks, (it) => trailRow(me, it, titles.get(it.object)), t("Nobody but you has looked at your records.")),
      ),
      card(
        t("New records"),
        rows(newest, (it) => recordRow(me, it), t("There are no records yet.")),
        link("#/records", t("All records")),
      ),
    ],
  };
}

/** @param {Session} me @param {Grant} request */
function requestRow(me, { id, grantee, purposes, until, verbs, delegate }) {
  const name = "subject" in grantee ? me.nameOf(grantee.subject) : "";
  return row(
    t("{name} asks to read your records", { name }),
    [
      ...purposes.map((it) => said(PURPOSES, it)),
      t("until {day}", { day: day(until) }),
      verbs.includes("submit") && t("may add records"),
      Boolean(delegate) && t("may refer you on"),
    ],
    button(t("Allow"), () => me.person.consent.approve(id).then(() => go(t("{name} can read now.", { name }))), {
      main: true,
    }),
    button(t("Refuse"), () => me.contracts.consent.reject(id).then(() => go(t("You have refused.")))),
  );
}
