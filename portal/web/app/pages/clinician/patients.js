// A clinician's patients, with one search box for names, dates of birth, record numbers and cards.

import { allCharts, firstCharts } from "../../charts.js";
import { filled, h } from "../../dom.js";
import { button, field, form } from "../../forms.js";
import {
  accountIn,
  isRecordNumber,
  matcher,
  mayBePersonal,
  namesakesIn,
  shortCodeIn,
} from "../../identity/matching.js";
import { patientFrom } from "../../identity/patient-field.js";
import { scanButton } from "../../identity/scanner.js";
import { birthDay, detailFacts, statusTag } from "../../identity/summary.js";
import { forgetIncomplete, listedIdentities } from "../../identity.js";
import { actions, buttonLink, callout, deferred, empty, faint, link, panel, rows, tag } from "../../parts.js";
import { go } from "../../shell.js";
import { day, t } from "../../texts.js";
import { withdrawingById } from "../../withdrawing.js";

/** @import { Identity } from "../../identity/summary.js" */
/** @import { Grant, ListedChart } from "../../model.js" */
/** @import { Session } from "../../session.js" */
/** @typedef {Identity & { grants: Grant[], hasNamesake: boolean }} Patient */

/** The search box does not wait for the list: in an emergency, a card must work at once. @param {Session} me */
export function page(me) {
  const [found, list] = [h("div", { class: "stack", "aria-live": "polite" }), patientList(me)];
  let query = "";
  const onInput = (/** @type {string} */ text) => {
    query = text;
    filled(found);
    list.filter(text);
  };
  const lookUp = async (/** @type {string} */ text) => {
    const id = await patientFrom(me, text);
    // The answer to an earlier search could be taken for this patient's.
    const show = () => text === query && filled(found, foundCard(id, list.find(id)));
    show();
    if (!list.find(id)) list.loaded().then(() => list.find(id) && show());
  };
  return {
    title: t("Patients"),
    wide: true,
    content: [searchBox(onInput, lookUp, found), found, list.shown, withdrawingById(me)],
  };
}

/** It starts with one screen of patients. A search loads the others, and shows no result until it has them. @param {Session} me */
function patientList(me) {
  const [list, count] = [h("div", { class: "stack" }), h("span", { class: "faint", role: "status" })];
  /** @type {Patient[]} */
  let patients = [];
  let [query, hasMore] = ["", false];
  const draw = () => {
    const fits = matcher(query, [navigator.language, document.documentElement.lang]);
    const shown = patients.filter((it) => it.id === accountIn(query) || fits(it));
    const partial = t("These are some of your patients. Others may have the same name. A search covers all of them.");
    filled(count, !hasMore && t("{count} of {total}", { count: shown.length, total: patients.length }));
    const notice = hasMore && callout("warn", partial, actions(button(t("Show all"), async () => loadAll())));
    return filled(list, notice, incomplete(me, patients), ...listOf(shown, patients));
  };
  const load = async (/** @type {{ charts: ListedChart[], hasMore: boolean }} */ listed) => {
    if (!listed.hasMore) await me.forgetOthers(listed.charts.filter((it) => it.records).map((it) => it.owner));
    patients = await patientsOf(me, listed.charts);
    hasMore = listed.hasMore;
    filter(query);
    return list;
  };
  const loadAll = () => {
    hasMore = false;
    loading = allCharts(me).then((charts) => load({ charts, hasMore: false }));
    filled(place, deferred(loading));
  };
  const filter = (/** @type {string} */ text) => {
    query = text;
    if (query && hasMore) loadAll();
    else draw();
  };
  let loading = firstCharts(me).then(load);
  const place = h("div", {}, deferred(loading));
  // The first load can start the second.
  const loaded = () => loading.then(() => loading).catch(() => {});
  const find = (/** @type {string} */ id) => patients.find((it) => it.id === id);
  return { filter, find, loaded, shown: panel({ icon: "people", title: t("Your patients"), more: count }, place) };
}

/** @param {Session} me @param {ListedChart[]} charts @returns {Promise<Patient[]>} */
async function patientsOf(me, charts) {
  const identities = await listedIdentities(me, charts);
  const namesakes = namesakesIn(identities.filter((it) => it.names.length));
  return identities
    .map((it, at) => ({ ...it, hasNamesake: namesakes.has(it), grants: charts[at].grants }))
    .sort((a, b) => a.name.localeCompare(b.name));
}

/** @param {(text: string) => void} onInput @param {(text: string) => Promise<void>} lookUp @param {HTMLElement} found */
function searchBox(onInput, lookUp, found) {
  const help = t("Name, date of birth, record number, or a scanned QR card");
  const labelled = field(t("Find a patient"), "search", { type: "search", maxlength: 300, spellcheck: "false" }, help);
  const input = /** @type {HTMLInputElement} */ (labelled.querySelector("input"));
  input.addEventListener("input", () => onInput(input.value.trim()));
  const search = async () => {
    const text = input.value.trim();
    onInput(text);
    // The next scan replaces this one.
    input.select();
    if (accountIn(text) || shortCodeIn(text) || (isRecordNumber(text) && !mayBePersonal(text))) await lookUp(text);
    else if (isRecordNumber(text)) filled(found, actions(button(t("Look up as a record number"), () => lookUp(text))));
  };
  const scan = scanButton((card) => {
    input.value = card;
    return search();
  });
  return h("div", { class: "card patient-search" }, form([labelled], t("Search"), search), scan && actions(scan));
}

/** @param {string} id @param {Patient} [patient] */
function foundCard(id, patient) {
  const isNamed = patient !== undefined && patient.names.length > 0;
  return panel(
    { icon: "user", title: t("Patient found"), more: isNamed && statusTag(patient.confirmedBy.length > 0) },
    isNamed
      ? detailFacts(patient)
      : faint(t("The name appears once you have access to the chart. Check it against the patient.")),
    actions(
      buttonLink(`#/patient/${id}`, t("Open chart"), { main: isNamed }),
      buttonLink(`#/emergency/${id}`, t("Emergency access")),
    ),
  );
}

/** @param {Session} me @param {Patient[]} patients */
function incomplete(me, patients) {
  const count = patients.filter((it) => it.isIncomplete).length;
  const text = t("Patients whose details are not loaded yet: {count}. A search may miss them.", { count });
  return (
    count > 0 &&
    callout("warn", text, actions(button(t("Load their details"), () => forgetIncomplete(me).then(() => go()))))
  );
}

/** @param {Patient[]} shown @param {Patient[]} patients */
function listOf(shown, patients) {
  const hint = t(
    "Patients appear here when they share their chart with you. Find anybody else by record number or QR card.",
  );
  if (!shown.length)
    return [empty("search", patients.length ? t("No match among your patients") : t("No patients yet"), hint)];
  const headings = [t("Name"), t("Date of birth"), t("Record number"), t("Identity")].map((it) => h("span", {}, it));
  return [
    shown.some((it) => it.hasNamesake) &&
      callout(
        "warn",
        t("Some patients have the same name. Check the date of birth and record number before you open a chart."),
      ),
    h(
      "div",
      { class: "patient-list" },
      h("div", { class: "headings", "aria-hidden": "true" }, headings),
      rows(shown, patientRow, ""),
    ),
  ];
}

/** @param {Patient} patient */
function patientRow({ id, name, birthDate, recordNumber, confirmedBy, warnings, grants, hasNamesake }) {
  const cell = (/** @type {string} */ label, /** @type {string | undefined} */ value) =>
    h("div", {}, h("span", { class: "cell-label" }, `${label}: `), value || "–");
  const isEmergency = grants.some((it) => it.purposes.includes("ETREAT"));
  const until = grants.length > 0 && t("Access until {day}", { day: day(Math.max(...grants.map((it) => it.until))) });
  return h(
    "li",
    {},
    h("div", {}, link(`#/patient/${id}`, name), h("small", {}, until)),
    cell(t("Date of birth"), birthDay(birthDate)),
    cell(t("Record number"), recordNumber),
    actions(
      statusTag(confirmedBy.length > 0),
      hasNamesake && tag(t("Same name"), "warn"),
      isEmergency && tag(t("Emergency"), "danger"),
    ),
    link(`#/messages/${id}`, t("Messages")),
    warnings.map((it) => h("small", { class: "identity-warning" }, it)),
  );
}
