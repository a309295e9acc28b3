// Home's glance at a patient's health: the next visit, the latest results, and the medicines.

import { h } from "../../dom.js";
import { ownSchedule } from "../../feed/visits.js";
import { appointmentsOf, bookingTag, movedFrom, startOf, whenBooked } from "../../health/appointments.js";
import { nameKey, shownName } from "../../health/names.js";
import { gapsIn } from "../../health/notices.js";
import { ageTag, flagOf, tagsOf } from "../../health/tags.js";
import { medicationsOf, TOPICS } from "../../health/topics.js";
import { dateOf, gravityOf, headline, SHORT_CHARS_MAX } from "../../health/values.js";
import { actions, buttonLink, faint, link, panel, row, rows } from "../../parts.js";
import { apart, t, writtenDay } from "../../texts.js";
import { isUpcoming } from "../../visit.js";
import { momentOf } from "../../visits/labels.js";
import { locationText } from "../../visits/locations.js";
import { movesOf } from "../../visits/moves.js";
import { MODES, said } from "../../words.js";

/** @import { Health } from "../../health/load.js" */
/** @import { Entry } from "../../health/model.js" */

const VISITS_SHOWN = 2;
const RESULTS_SHOWN = 3;
const MEDICINES_SHOWN = 4;

/** A topic without entries has no card, so no card claims that there are none. @param {Health} health */
export const glance = async (health) =>
  h("div", { class: "glance" }, await nextVisits(health), latestResults(health), medicines(health));

/** @param {Health} health */
async function nextVisits(health) {
  const [bookedHere, moves] = await Promise.all([
    portalVisits(health).catch(() => undefined),
    movesOf(health).catch(() => undefined),
  ]);
  const bookedByHospitals = appointmentsOf(health)
    .filter((entry) => entry.statusCode !== "cancelled")
    .map((entry) => ({
      start: startOf(entry),
      row: row(
        h("strong", {}, whenBooked(entry)),
        [apart(entry.name), apart(entry.booking.place), movedFrom(moves?.get(entry))],
        bookingTag(entry),
      ),
    }));
  const next = [...(bookedHere ?? []), ...bookedByHospitals].sort((a, b) => a.start - b.start).slice(0, VISITS_SHOWN);
  const isComplete = bookedHere !== undefined && gapsIn(health, /^(Appointment|Encounter)/).length === 0;
  return panel(
    { icon: "calendar", title: t("Next visit"), more: link("#/visits", t("All visits")) },
    next.length > 0 && rows(next, (visit) => visit.row, ""),
    !isComplete && faint(t("Not all visits could be read.")),
    isComplete && next.length === 0 && faint(t("No upcoming visits")),
    next.length === 0 && actions(buttonLink("#/visits/book", t("Book a visit"))),
  );
}

/** @param {Health} health */
async function portalVisits(health) {
  const { me } = health;
  const schedule = await ownSchedule(health);
  const next = schedule.filter((visit) => isUpcoming(me, visit)).slice(0, VISITS_SHOWN);
  const described = next.map(async (visit) => {
    const address = visit.mode === "in-person" && (await locationText(me, visit));
    const details = [apart(me.nameOf(visit.practitioner, visit.org)), apart(address || said(MODES, visit.mode))];
    return { start: visit.start, row: row(h("strong", {}, momentOf(visit)), details) };
  });
  return Promise.all(described);
}

/** Of one day's results, those outside their range come first. @param {Health} health */
function latestResults({ chart }) {
  const dayOf = (/** @type {Entry} */ entry) => dateOf(entry).slice(0, 10);
  const results = chart.results
    .flatMap((series) => series.latest)
    .filter((entry) => entry.value && !entry.isAnswer && dateOf(entry))
    .sort((a, b) => dayOf(b).localeCompare(dayOf(a)) || gravityOf(b) - gravityOf(a));
  const tests = [...Map.groupBy(results, nameKey).values()];
  return (
    results.length > 0 &&
    panel(
      { icon: TOPICS.results.icon, title: t("Latest results"), more: link("#/health/results", t("All results")) },
      rows(tests.slice(0, RESULTS_SHOWN), resultRow, ""),
    )
  );
}

/** A text that is cut could say the opposite, so a long one is left to its own page. @param {Entry[]} results of one test */
function resultRow(results) {
  const [entry] = results;
  const ofSameTime = results.filter((other) => dateOf(other) === dateOf(entry));
  const value = [...new Set(ofSameTime.map((result) => headline(result).join(" ").trim()))].join("; ");
  const shown = value.length <= SHORT_CHARS_MAX && h("strong", { dir: "auto" }, value);
  return row(h("bdi", {}, shownName(entry)), [writtenDay(dateOf(entry))], shown, flagOf(entry));
}

/** Names only: a dose belongs beside the warnings of its own page. @param {Health} health */
function medicines(health) {
  const current = medicationsOf(health.chart).current.filter(
    (entry) => !entry.isDenial && !entry.isProposal && !entry.hasRunOut,
  );
  const isDoubted = (/** @type {Entry} */ entry) => Number(entry.statusCode !== "active" || Boolean(ageTag(entry)));
  current.sort((one, other) => isDoubted(one) - isDoubted(other));
  const names = [...Map.groupBy(current, nameKey).values()];
  const rest = names.length - MEDICINES_SHOWN;
  return (
    names.length > 0 &&
    panel(
      {
        icon: TOPICS.medications.icon,
        title: t("Current medications"),
        more: link("#/health/medications", t("All medications")),
      },
      rows(
        names.slice(0, MEDICINES_SHOWN),
        ([entry]) =>
          row(
            h("bdi", {}, shownName(entry)),
            [entry.hasOnlyCode && t("It may repeat another entry.")],
            ...tagsOf({ health }, entry),
          ),
        "",
      ),
      rest > 0 && faint(t("and {count} more", { count: rest })),
    )
  );
}
