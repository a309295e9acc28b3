// Builds a patient's chart in the browser from all the records that the caller may open.

import { started } from "../../../../sdk/javascript/src/wire/patience.js";
import { chartOf, isDocument, learnNames, PROFILE, sorted, titleOf } from "../chart.js";
import { all, CONTENT_BYTES_MAX, readableHere } from "../sdk.js";
import { readCache, versionOf, writeCache } from "./cache.js";
import { contentsOf } from "./contents.js";
import { dropSnapshot, isSettled, readSnapshot, snapshotOr } from "./snapshot.js";
import { recheckLater, titlesRevision } from "./titles.js";

/** @import { Purpose } from "../model.js" */
/** @import { Chart } from "./model.js" */
/** @import { Listed } from "../sdk.js" */
/** @import { Session } from "../session.js" */
/** @import { Cached } from "./cache.js" */
/** @import { Opened } from "./contents.js" */
/** @typedef {{ records: Listed[], contents: Map<string, Opened> }} Loaded */
/** @typedef {Loaded & Pick<Health, "me" | "patient" | "purpose">} Reading */
/** @typedef {(records: Listed[]) => void} OnListed is told which of another patient's records are being opened */
/**
 * @typedef {object} Health
 * @property {Session} me
 * @property {string} patient
 * @property {Purpose} purpose
 * @property {Chart} chart
 * @property {Listed[]} records all that are listed, the newest first
 * @property {Map<string, Listed>} byId
 * @property {Map<string, Opened>} contents
 * @property {Listed[]} unstructured scans, photos and free text, whose facts are not in the chart
 * @property {boolean} [isCopy] whether it is a downtime copy, whose records have no pages of their own
 * @property {number} overLimit how many records were not opened because of the limits below
 */

const CHART_BYTES_MAX = 256 << 20;
/** One chart must not use up the key shares that a vault releases to a clinician per day. */
const EMERGENCY_RECORDS_MAX = 1000;
/** A file with such a name is not downloaded until somebody opens it. */
const MEDIA_FILE = /\.(pdf|jpe?g|png|webp|heic|tiff?|dcm|mp4|mov)$/i;

/** @type {WeakMap<Session, Promise<Map<string, Cached>>>} */
const ownRecords = new WeakMap();
/** The own chart that was built last, and what it was built from. @type {WeakMap<Session, { from: string, chart: Chart }>} */
const ownChart = new WeakMap();

/** @param {Session} me @param {string} patient @param {Purpose} [purpose] @param {OnListed} [onListed] @returns {Promise<Health>} */
export async function healthOf(me, patient, purpose = me.purpose, onListed = undefined) {
  if (patient !== me.id) return healthOfOther(me, patient, purpose, onListed);
  // The first page decrypts the snapshot while it waits for the ledger's list.
  const snapshot = ownChart.has(me) ? undefined : readSnapshot(me);
  const loaded = { me, patient, purpose, ...(await loadOwn(me)) };
  const from = JSON.stringify(loaded.records.map((it) => [versionOf(it), it.status, it.card, it.retitled]));
  const last = ownChart.get(me);
  const chart =
    last?.from === from && isSettled(last.chart)
      ? last.chart
      : await snapshotOr(me, from, () => modelOf(loaded), snapshot);
  ownChart.set(me, { from, chart });
  return healthFrom(loaded, chart);
}

/** The chart as it would be with only some of its records. @param {Health} health @param {(record: Listed) => boolean} isKept */
export const healthWith = (health, isKept) => built({ ...health, records: health.records.filter(isKept) });

/** The chart of some of a patient's records. @param {Session} me @param {string} patient @param {Listed[]} records with their titles */
export const healthIn = async (me, patient, records) =>
  built({
    me,
    patient,
    purpose: me.purpose,
    records,
    contents: await contentsOf(me, withinLimits(records, me.purpose)),
  });

/** Drops the device's copy of a record that was erased or renamed. @param {Session} me @param {Listed} record */
export async function forgetRecord(me, record) {
  const cached = await cachedOf(me);
  if (cached.delete(versionOf(record))) await Promise.all([writeCache(me, cached), dropSnapshot(me)]);
}

/** @param {Session} me */
function cachedOf(me) {
  const cached = ownRecords.get(me) ?? readCache(me);
  ownRecords.set(me, cached);
  return cached;
}

/** @param {Session} me @returns {Promise<Loaded>} */
async function loadOwn(me) {
  const [listed, cached, revision] = await Promise.all([
    all(me.contracts.records.listMine),
    cachedOf(me),
    titlesRevision(me),
  ]);
  const known = (/** @type {Listed} */ record) => cached.get(versionOf(record)) ?? {};
  const usesCachedTitle = (/** @type {Listed} */ it) =>
    known(it).card && known(it).revision === revision && !me.knownCard(it)?.card;
  const titled = listed
    .filter(usesCachedTitle)
    .map((it) => ({ ...it, card: known(it).card, retitled: known(it).retitled }));
  const records = sorted([...titled, ...(await me.withCards(listed.filter((it) => !usesCachedTitle(it))))]);
  if (titled.length) recheckLater(me, titled);
  const wanted = withinLimits(records, me.purpose);
  const [contents] = await Promise.all([
    contentsOf(
      me,
      wanted.filter((it) => !known(it).content),
    ),
    learnNames(me, me.id, records),
  ]);
  for (const record of wanted) if (known(record).content) contents.set(record.id, known(record));
  const entryOf = (/** @type {Listed} */ { id, card, retitled }) => ({
    card,
    retitled,
    revision,
    content: contents.get(id)?.content,
  });
  const isStale = (/** @type {Listed} */ it) => known(it).card !== it.card || known(it).content !== entryOf(it).content;
  if (cached.size !== records.length || records.some(isStale)) {
    const current = new Map(records.map((it) => [versionOf(it), entryOf(it)]));
    ownRecords.set(me, Promise.resolve(current));
    writeCache(me, current);
  }
  return { records, contents };
}

/** @param {Session} me @param {string} patient @param {Purpose} purpose @param {OnListed} [onListed] */
async function healthOfOther(me, patient, purpose, onListed) {
  started(modelCode());
  // Emergency keys open contents only, so those records have no titles.
  const records =
    purpose === "ETREAT"
      ? sorted(await me.person.forPatient(patient, (it) => readableHere(it, [patient], purpose)))
      : await chartOf(me, patient);
  const wanted = withinLimits(records, purpose);
  const opening = Promise.all([contentsOf(me, wanted, purpose), prepareModel({ me, patient, purpose }, wanted)]);
  onListed?.(wanted);
  const [contents, build] = await opening;
  const reading = { me, patient, purpose, records, contents };
  return healthFrom(reading, await build(reading));
}

/** A health credential only repeats another record. @param {Listed} record */
const belongsToChart = (record) =>
  record.status === "active" &&
  (record.card?.kind === PROFILE || (isDocument(record) && record.card?.kind !== "passport"));

/** @param {Listed} record */
const isMediaFile = (record) => record.version === 1 && MEDIA_FILE.test(record.card?.source ?? "");

/** The records to open. Small ones come first, because allergies and prescriptions are small. @param {Listed[]} records @param {Purpose} purpose */
function withinLimits(records, purpose) {
  const candidates = records.filter((it) => belongsToChart(it) && !isMediaFile(it) && it.size <= CONTENT_BYTES_MAX);
  let total = 0;
  const fitting = candidates
    .sort((a, b) => a.size - b.size)
    .filter(({ size }) => {
      total += size;
      return total <= CHART_BYTES_MAX;
    });
  return purpose === "ETREAT" ? fitting.slice(0, EMERGENCY_RECORDS_MAX) : fitting;
}

/** @param {Reading} reading */
const built = async (reading) => healthFrom(reading, await modelOf(reading));

/** @param {Reading} reading */
const modelOf = async (reading) => (await prepareModel(reading, []))(reading);

const modelCode = () => Promise.all([import("../sdk/care.js"), import("./model.js")]);

/** Starts what needs no contents, and returns the rest. @param {Omit<Reading, keyof Loaded>} reader @param {Listed[]} wanted */
async function prepareModel({ me, patient, purpose }, wanted) {
  const [{ prepareInput }, { chartFrom }] = await modelCode();
  const inputOf = prepareInput(me.person, patient, wanted, purpose);
  return async (/** @type {Loaded} */ { records, contents }) => {
    const opened = records
      .filter((it) => contents.has(it.id))
      .map((record) => ({ record, ...contents.get(record.id) }));
    const titles = new Map(records.map((it) => [it.id, titleOf(it)]));
    return chartFrom(await inputOf(opened), { organisation: me.organisation, record: (id) => titles.get(id) });
  };
}

/** @param {Reading} reading @param {Chart} chart @returns {Promise<Health>} */
async function healthFrom({ me, patient, purpose, records, contents }, chart) {
  const [byId, clinical] = [new Map(records.map((it) => [it.id, it])), records.filter(belongsToChart)];
  const notFhir = new Set(chart.missing.filter((it) => it.reason === "notFhir").map((it) => it.record));
  const unstructured = clinical.filter((it) => isMediaFile(it) || notFhir.has(it.id));
  const overLimit = clinical.filter((it) => !isMediaFile(it) && !contents.has(it.id)).length;
  const health = { me, patient, purpose, chart, records, byId, contents, unstructured, overLimit };
  // A patient's session looks up everybody whom the ledger's answers mention.
  if (patient !== me.id) await me.learnAuthors(records, purpose);
  // A referral's letter always says "active". Its real state is on the ledger.
  if (chart.other.some((entry) => entry.type === "ServiceRequest"))
    await (await import("../requests/referral-entries.js")).applyReferralStates(health);
  return health;
}
