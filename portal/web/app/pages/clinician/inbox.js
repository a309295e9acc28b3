// One inbox over all patients. Each part loads by itself, so one that fails does not hide the others.

import { h } from "../../dom.js";
import { button } from "../../forms.js";
import { unreadRows } from "../../messages/inbox.js";
import { alertRows } from "../../monitoring/alerts.js";
import { deferred, faint, panel, rows } from "../../parts.js";
import { readPrivate, updatePrivate } from "../../private-store.js";
import { referralRows } from "../../referrals.js";
import { go } from "../../shell.js";
import { moment, t } from "../../texts.js";
import { isUpcoming, scheduleOf } from "../../visit.js";
import { requestRows } from "../../visits/requests.js";
import { step, VISITS_AT_ONCE } from "../../visits/row.js";
import { readableOnce, scheduleRow } from "../../visits/schedule.js";

/** @import { IconName } from "../../icons.js" */
/** @import { Listed } from "../../sdk.js" */
/** @import { Session } from "../../session.js" */
/** @import { Visit } from "../../visit.js" */

/** The end of each booking that was marked as seen, by visit id. */
const SEEN = "seen-bookings";

/** @param {Session} me */
export function page(me) {
  const readable = readableOnce(me);
  return {
    title: t("Inbox"),
    content: [
      h(
        "div",
        { class: "bar" },
        faint(t("Last checked: {moment}", { moment: moment(me.now()) })),
        button(t("Refresh"), () => go()),
      ),
      part("pulse", t("Monitoring alerts"), alertRows(me, readable), t("No open alerts.")),
      part(
        "message",
        t("Unread messages"),
        readable().then((records) => unreadRows(me, records)),
        t("No unread messages."),
      ),
      part("people", t("Referrals"), referralRows(me), t("No open referrals.")),
      panel({ icon: "calendar", title: t("New bookings") }, deferred(newBookings(me, readable))),
      part("clock", t("Visit requests"), requestRows(me), t("No open requests in your specialties.")),
    ],
  };
}

/** @param {IconName} icon @param {string} title @param {Promise<HTMLLIElement[]>} loading @param {string} none */
const part = (icon, title, loading, none) =>
  panel({ icon, title }, deferred(loading.then((found) => rows(found, (it) => it, none))));

/** Includes matches that wait for the clinician's answer. @param {Session} me @param {() => Promise<Listed[]>} readable */
async function newBookings(me, readable) {
  const [visits, seen] = await Promise.all([scheduleOf(me), readPrivate(me, SEEN)]);
  const isNew = (/** @type {Visit} */ { id, status, end }) =>
    end > me.now() && (status === "offered" || (status === "confirmed" && !seen?.[id]));
  const mark = (/** @type {Visit} */ { id, end }) =>
    updatePrivate(me, SEEN, (old) =>
      Object.fromEntries([...Object.entries(old ?? {}), [id, end]].filter(([, until]) => until > me.now())),
    );
  const bookingRow = (/** @type {Visit} */ it) =>
    scheduleRow(me, it, readable, isUpcoming(me, it) && step(t("Mark as seen"), () => mark(it)));
  return rows(visits.filter(isNew), bookingRow, t("No new bookings."), VISITS_AT_ONCE);
}
