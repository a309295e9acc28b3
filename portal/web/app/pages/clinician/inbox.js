// One inbox over all patients. Each part loads by itself, so one that fails does not hide the others.

import { queuePanel } from "../../approvals/queue.js";
import { filled, h } from "../../dom.js";
import { button } from "../../forms.js";
import { markArrivalsSeen, retryArrivals } from "../../health/arrivals.js";
import { incompleteNotice } from "../../missing-homes.js";
import { alertRows } from "../../monitoring/alerts.js";
import { actions, buttonLink, callout, deferred, faint, panel, rows, tag } from "../../parts.js";
import { patientLabel } from "../../patient-label.js";
import { pollingContracts } from "../../polling.js";
import { readPrivate, updatePrivate } from "../../private-store.js";
import { recentFrom, recentReferrals } from "../../recent.js";
import { referralRows } from "../../referrals.js";
import { sentReferrals, sentRows } from "../../referrals-sent.js";
import { requestList } from "../../requests/inbox.js";
import { all } from "../../sdk.js";
import { go } from "../../shell.js";
import { moment, t, writtenDay } from "../../texts.js";
import { isUpcoming, scheduleOf } from "../../visit.js";
import { openRequests, requestRows } from "../../visits/requests.js";
import { step, VISITS_AT_ONCE } from "../../visits/row.js";
import { scheduleRow } from "../../visits/schedule.js";
import { inboxRound } from "./inbox-round.js";

/** @import { Child } from "../../dom.js" */
/** @import { IconName } from "../../icons.js" */
/** @import { Session } from "../../session.js" */
/** @import { Visit } from "../../visit.js" */
/** @import { Round } from "./inbox-round.js" */
/**
 * @typedef {object} Part
 * @property {IconName} icon
 * @property {string} title
 * @property {(me: Session, round: Round) => Promise<unknown>} state changes when the part does. Asking again logs no access
 * @property {(me: Session, round: Round) => Promise<Child>} content
 */

/** The end of each booking that was marked as seen, by visit id. */
const SEEN = "seen-bookings";
const REFRESH_MS = 30_000;
const RESULTS_SHOWN = 5;

/** A list lacks the part of a hospital that cannot be reached, and then must not say that there is nothing. @param {string} none */
const ifComplete = (none) =>
  incompleteNotice.hasChildNodes() ? t("This part could not be checked completely.") : none;

/** @param {Promise<HTMLLIElement[]>} loading @param {string} none */
const listed = async (loading, none) => rows(await loading, (it) => it, ifComplete(none));

/** @type {Part[]} */
const PARTS = [
  { icon: "flask", title: t("New results"), state: (_, round) => round.results, content: newResults },
  {
    icon: "pulse",
    title: t("Monitoring alerts"),
    state: (_, { contracts }) => all(contracts.telemetry.listOpenAlerts),
    content: (me, { readable }) => listed(alertRows(me, readable), t("No open alerts.")),
  },
  {
    icon: "message",
    title: t("Messages and requests"),
    state: async (_, round) => {
      const { own, ofColleagues, unchecked } = await round.requests;
      return [[...own, ...ofColleagues].map(({ task, shown }) => [task, shown.length]), unchecked];
    },
    content: async (me, round) => {
      const [pending, records] = await Promise.all([round.requests, round.records]);
      return requestList(me, pending, records, ifComplete(t("No open messages or requests.")));
    },
  },
  {
    icon: "people",
    title: t("Referrals"),
    state: (me, { contracts }) => recentReferrals(me, recentFrom(me), contracts),
    content: (me) => listed(referralRows(me), t("No open referrals.")),
  },
  {
    icon: "people",
    title: t("Referrals that you sent"),
    state: sentReferrals,
    content: (me) => listed(sentRows(me), t("No referral that you sent is open.")),
  },
  { icon: "calendar", title: t("New bookings"), state: (me) => scheduleOf(me), content: newBookings },
  {
    icon: "clock",
    title: t("Visit requests"),
    state: openRequests,
    content: (me) => listed(requestRows(me), t("No open requests in your specialties.")),
  },
];

/** @param {Session} me */
export function page(me) {
  const round = inboxRound(me);
  const parts = PARTS.map((it) => livePart(me, it, round));
  const checked = () => t("Last checked: {moment}", { moment: moment(me.now()) });
  const status = faint(checked());
  const refresh = async () => {
    if (!status.isConnected) return;
    const failure = () => tag(t("The inbox could not be updated. It may be out of date."), "warn");
    if (!document.hidden) {
      const latest = inboxRound(me, await pollingContracts(me));
      filled(status, await Promise.all(parts.map((it) => it.update(latest))).then(checked, failure));
    }
    setTimeout(refresh, REFRESH_MS);
  };
  setTimeout(refresh, REFRESH_MS);
  const again = () => {
    retryArrivals(me);
    go();
  };
  return {
    title: t("Inbox"),
    content: [
      h("div", { class: "bar" }, status, button(t("Refresh"), again)),
      deferred(queuePanel(me, true)),
      parts.map((it) => it.shown),
    ],
  };
}

/** A part is drawn again only if it has changed, and not while somebody works in it. @param {Session} me @param {Part} part @param {Round} first */
function livePart(me, part, first) {
  const stateOf = async (/** @type {Round} */ round) => JSON.stringify(await part.state(me, round));
  const loading = part.content(me, first);
  const place = deferred(loading);
  let known = Promise.all([stateOf(first), loading]).then(
    ([state]) => state,
    () => "",
  );
  const update = async (/** @type {Round} */ round) => {
    const state = await stateOf(round);
    if (state === (await known) || place.querySelector("details[open] form, [aria-disabled]")) return;
    filled(place, await part.content(me, round));
    known = Promise.resolve(state);
  };
  return { shown: panel(part, place), update };
}

/** Patients with a critical result come first. @param {Session} me @param {Round} round */
async function newResults(me, round) {
  const [{ patients, unchecked }, waiting] = await round.results;
  const isComplete = unchecked === 0 && waiting?.length === 0;
  const patientRow = (/** @type {typeof patients[0]} */ { patient, records, results, more }) => {
    const shown = results.filter((it, at) => at < RESULTS_SHOWN || it.rank > 1);
    const count = more + results.length - shown.length;
    return h(
      "li",
      { class: "entry" },
      deferred(patientLabel(me, patient, round.records)),
      shown.map(resultLine),
      count > 0 && h("small", {}, t("{count} more", { count })),
      actions(
        buttonLink(`#/patient/${patient}/results`, t("Open the results"), { main: true }),
        step(t("Mark as seen"), () => markArrivalsSeen(me, records), false),
      ),
    );
  };
  return [
    unchecked > 0 &&
      callout("warn", t("Records that have not been checked for results yet: {count}", { count: unchecked })),
    !waiting && callout("warn", t("This part could not be checked completely.")),
    (patients.length > 0 || isComplete) &&
      rows(patients, patientRow, ifComplete(t("No new results in the last 30 days."))),
    waiting &&
      waiting.length > 0 &&
      callout(
        "warn",
        t("New records wait for these patients' screening, and may include results. Ask them to open the portal."),
        waiting.map((it) => deferred(patientLabel(me, it, round.readable(it)))),
      ),
  ];
}

/** @param {import("../../health/arrivals.js").Arrival} result */
const resultLine = ({ name, value, date, flag, rank }) =>
  h(
    "p",
    { class: "entry-name" },
    h("bdi", {}, name),
    h("strong", { dir: "auto" }, value),
    rank > 1 ? tag(t("Critical result"), "danger") : rank > 0 && tag(flag ?? t("Outside the range"), "warn"),
    h("small", {}, writtenDay(date)),
  );

/** Includes matches that wait for the clinician's answer. @param {Session} me @param {Round} round */
async function newBookings(me, { readable }) {
  const [visits, seen] = await Promise.all([scheduleOf(me), readPrivate(me, SEEN)]);
  const isNew = (/** @type {Visit} */ { id, status, end }) =>
    end > me.now() && (status === "offered" || (status === "confirmed" && !seen?.[id]));
  const mark = (/** @type {Visit} */ { id, end }) =>
    updatePrivate(me, SEEN, (old) =>
      Object.fromEntries([...Object.entries(old ?? {}), [id, end]].filter(([, until]) => until > me.now())),
    );
  const bookingRow = (/** @type {Visit} */ it) =>
    scheduleRow(me, it, readable, isUpcoming(me, it) && step(t("Mark as seen"), () => mark(it)));
  return rows(visits.filter(isNew), bookingRow, ifComplete(t("No new bookings.")), VISITS_AT_ONCE);
}
