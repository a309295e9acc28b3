// Who a patient is, and which hospitals confirm it. Reading that is logged, so it is kept for as long as access lasts.

import { pieces } from "../../../sdk/javascript/src/bytes.js";
import { grouped, ownerOf } from "../../../sdk/javascript/src/health/chart.js";
import { contentsOf } from "./health/contents.js";
import { confirmationsOf, evidenceOf } from "./identity/evidence.js";
import { identityFrom, leadingSource, UNREAD } from "./identity/summary.js";

/** @import { Health } from "./health/load.js" */
/** @import { Evidence, Reader } from "./identity/evidence.js" */
/** @import { ListedChart, PatientConfirmation, Purpose } from "./model.js" */
/** @import { Listed } from "./sdk.js" */
/** @import { Session } from "./session.js" */
/** @typedef {{ name: string, record: string, evidence?: Evidence, stamp?: string, listed?: string }} Known an entry of `kept.names` */

const PATIENTS_AT_ONCE = 8;
/** Most patients whose names are read for one view of the list. */
const NEW_PATIENTS_MAX = 200;

/** @param {Session} me @param {string} patient @param {Health} [health] none without access @param {Purpose} [purpose] @param {Promise<PatientConfirmation[]>} [confirming] if already asked for */
export async function identityOf(me, patient, health, purpose = health?.purpose ?? me.purpose, confirming = undefined) {
  if (!health?.records.length) return identityFrom(me, patient, { ...UNREAD, isIncomplete: false });
  // The chart must open even if this fails. The warnings then say so.
  const known = await (confirming ?? confirmationsOf(me.person, [patient]))
    .then((confirmations) => read(me, health.records, confirmations, purpose, health.contents))
    .catch(() => undefined);
  const [evidence, { name, birthDate }] = [known?.evidence ?? UNREAD, health.chart.patient];
  // An imported file may be all that names the patient.
  const imported =
    name && !leadingSource(me, evidence)
      ? { name, evidence: { ...evidence, claimed: { name, birthDate, record: "" } } }
      : undefined;
  if (known && patient !== me.id && purpose === me.purpose) await keep(me, { [patient]: { ...known, ...imported } });
  return identityFrom(me, patient, imported?.evidence ?? evidence);
}

/** What is known about the signed-in patient. @param {Session} me @param {Listed[]} records with cards */
export const ownEvidence = async (me, records) =>
  (await read(me, records, await confirmationsOf(me.person, [me.id]))).evidence;

/** The identities for a list. Only patients whose identity may have changed are read. @param {Session} me @param {Map<string, Listed[]>} charts readable records by patient */
export async function identitiesOf(me, charts) {
  const confirmations = await confirmationsOf(me.person, [...charts.keys()]);
  const current = await upToDate(me, charts, confirmations);
  return [...charts].map(([patient, records]) => shown(me, patient, current[patient], records.length));
}

/** The same, without listing the records of a chart that has not changed. @param {Session} me @param {ListedChart[]} charts */
export async function listedIdentities(me, charts) {
  const confirmations = await confirmationsOf(
    me.person,
    charts.map((it) => it.owner),
  );
  const byPatient = grouped(confirmations, (it) => it.patient);
  const markOf = (/** @type {ListedChart} */ { owner, digest }) =>
    [digest, ...(byPatient.get(owner) ?? []).map((it) => it.commitment)].join();
  /** @type {Record<string, Known>} */
  const kept = me.kept.names ?? {};
  const changed = charts.filter((it) => it.records > 0 && kept[it.owner]?.listed !== markOf(it));
  const due = [
    ...changed.filter((it) => kept[it.owner]),
    ...changed.filter((it) => !kept[it.owner]).slice(0, NEW_PATIENTS_MAX),
  ];
  const records = await me.readableOf(...due.map((it) => it.owner));
  const current = await upToDate(me, grouped(records, ownerOf), confirmations);
  for (const chart of due) if (current[chart.owner]) current[chart.owner].listed = markOf(chart);
  if (due.length) await keep(me, current);
  return charts.map((it) =>
    shown(me, it.owner, kept[it.owner]?.listed === markOf(it) ? kept[it.owner] : current[it.owner], it.records),
  );
}

/** @param {Session} me @param {string} patient @param {Known | undefined} known @param {number} records */
const shown = (me, patient, known, records) =>
  identityFrom(me, patient, known?.evidence ?? { ...UNREAD, isIncomplete: records > 0 });

/** @param {Session} me @param {Map<string, Listed[]>} charts @param {PatientConfirmation[]} confirmations */
async function upToDate(me, charts, confirmations) {
  const of = (/** @type {string} */ patient) => confirmations.filter((it) => it.patient === patient);
  /** @type {Record<string, Known>} */
  const kept = me.kept.names ?? {};
  /** @type {Record<string, Known>} */
  const current = {};
  for (const [patient, records] of charts) {
    const { evidence, stamp } = kept[patient] ?? {};
    if (evidence && stamp === stampOf(evidence, records, of(patient))) current[patient] = kept[patient];
  }
  const due = [...charts].filter(([patient, records]) => records.length && !current[patient]);
  for (const some of pieces(due.slice(0, NEW_PATIENTS_MAX), PATIENTS_AT_ONCE)) {
    const reading = some.map(async ([patient, records]) => {
      current[patient] = await read(me, await me.withCards(records), of(patient));
    });
    await Promise.allSettled(reading);
  }
  if (due.length) await keep(me, current);
  return current;
}

/** Makes the next list read again those whose records could not be opened. @param {Session} me */
export function forgetIncomplete(me) {
  /** @type {[string, Known][]} */
  const known = Object.entries(me.kept.names ?? {});
  return me.remember({ names: Object.fromEntries(known.filter(([, it]) => !it.evidence?.isIncomplete)) });
}

/** @param {Session} me @param {Record<string, Known>} known */
const keep = (me, known) => me.remember({ names: { ...me.kept.names, ...known } });

/** @param {Session} me @param {Listed[]} records @param {PatientConfirmation[]} confirmations @param {Reader["opened"]} [opened] */
async function read(me, records, confirmations, purpose = me.purpose, opened = undefined) {
  const open = (/** @type {Listed[]} */ some) => contentsOf(me, some, purpose);
  const evidence = await evidenceOf({ person: me.person, purpose, open, opened }, records, confirmations);
  const { name = "", record = records[0]?.id } = leadingSource(me, evidence) ?? {};
  return { name, record, evidence, stamp: stampOf(evidence, records, confirmations) };
}

/** Changes when the evidence may have. Until a patient is confirmed, any new record could confirm them. @param {Evidence} evidence @param {Listed[]} records @param {PatientConfirmation[]} confirmations */
function stampOf({ confirmed, claimed, unreadable }, records, confirmations) {
  const sources = [...confirmed, claimed].map((source) => records.find((it) => it.id === source?.record)?.version);
  const others = !confirmed.length || unreadable.length ? records : [];
  const sum = others.reduce((sum, it) => sum + it.created + it.version, 0);
  return JSON.stringify([confirmations.map((it) => it.commitment), sources, sum]);
}
