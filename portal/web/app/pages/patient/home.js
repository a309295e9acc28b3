// A patient's first page: what waits for an answer, who looked, what is new.

import { chartOf, isDocument, isMessage, recordRow, titleOf } from "../../chart.js";
import { button } from "../../forms.js";
import { given, termsOf } from "../../grant.js";
import { card, link, row, rows } from "../../parts.js";
import { all } from "../../sdk.js";
import { go } from "../../shell.js";
import { day, t } from "../../texts.js";
import { trailRow } from "../../trail.js";
import { ROLES, said } from "../../words.js";

/** @import { Entry, Grant } from "../../model.js" */
/** @import { Session } from "../../session.js" */

const NEWEST = 5;

/** @param {Session} me */
export async function page(me) {
  const { audit } = me.contracts;
  const [trail, requests, chart] = await Promise.all([
    all(audit.listMine),
    all(me.person.agreed.consent.listRequests),
    chartOf(me, me.id),
  ]);
  const titles = new Map(chart.map((record) => [record.id, titleOf(record)]));
  const isShown = (/** @type {Entry} */ { act, purpose }) =>
    ["open", "breakGlass", "refer"].includes(act) || (act === "retract" && purpose === "HOPERAT");
  const looks = trail.filter((it) => it.actor !== me.id && isShown(it)).reverse();
  const newest = chart
    .filter(isDocument)
    .sort((a, b) => b.created - a.created)
    .slice(0, NEWEST);
  const [answer] = chart.filter((it) => isMessage(it) && it.status === "active").sort((a, b) => b.created - a.created);
  return {
    title: t("Overview"),
    content: [
      requests.length > 0 &&
        card(
          t("Waiting for your answer"),
          rows(await Promise.all(requests.map((it) => requestRow(me, it))), (shown) => shown, ""),
        ),
      answer &&
        answer.author !== me.id &&
        card(
          t("The newest message"),
          rows([answer], (it) => row(link("#/messages", titleOf(it)), [me.authorOf(it), day(it.created)]), ""),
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

/** Anybody can ask, so the row says what they are, and where. @param {Session} me @param {Grant} request */
async function requestRow(me, request) {
  const { id, grantee, until, verbs } = request;
  const { role, msp, id: asker } = await me.contracts.identity.get("subject" in grantee ? grantee.subject : "");
  const who = { name: `${me.nameOf(asker)} (${said(ROLES, role)}, ${me.organisation(msp)})`, day: day(until) };
  return row(
    verbs.includes("read")
      ? t("{name} asks to read your records until {day}", who)
      : t("{name} asks to add records until {day}", who),
    termsOf(me, request),
    button(t("Allow"), () => me.person.consent.approve(id).then(({ keyless }) => go(given(keyless))), { main: true }),
    button(t("Refuse"), () => me.contracts.consent.reject(id).then(() => go(t("You have refused.")))),
  );
}
