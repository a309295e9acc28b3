// A clinician's schedule, and the open requests in their specialties.

import { actions, buttonLink, card, deferred, empty, rows } from "../../parts.js";
import { t } from "../../texts.js";
import { isCurrent, visitsOf, watch } from "../../visit.js";
import { timesPage } from "../../visits/publishing.js";
import { requestRows } from "../../visits/requests.js";
import { VISITS_AT_ONCE } from "../../visits/row.js";
import { readableOnce, scheduleRow } from "../../visits/schedule.js";

/** @import { Session } from "../../session.js" */
/** @import { Visit } from "../../visit.js" */

/** @param {Session} me @param {string} [part] */
export async function page(me, part) {
  if (part === "times") return timesPage(me);
  const from = part === "all" ? 0 : undefined;
  const [visits, readable] = [await visitsOf(me, me.id, from), readableOnce(me)];
  const list = (/** @type {Visit[]} */ some) => rows(some, (it) => scheduleRow(me, it, readable), "", VISITS_AT_ONCE);
  const [current, earlier] = [visits.filter((it) => isCurrent(me, it)), visits.filter((it) => !isCurrent(me, it))];
  const none = empty(
    "calendar",
    t("No upcoming visits"),
    t("Publish your available times so that patients can book them."),
  );
  const requests = requestRows(me).then((found) => rows(found, (it) => it, t("No open requests in your specialties.")));
  return {
    title: t("Visits"),
    content: [
      actions(buttonLink("#/visits/times", t("Manage available times"), { main: true })),
      watch(me, card(t("Your schedule"), current.length ? list(current) : none), visits, me.id, from),
      card(t("Visit requests"), deferred(requests)),
      earlier.length > 0 && card(t("Past and cancelled bookings"), list(earlier.reverse())),
      part !== "all" && actions(buttonLink("#/visits/all", t("Include bookings of earlier years"))),
    ],
  };
}
