// While a patient screens, the ledger withholds what others write until this browser has checked it (decision 54).

import { pieces } from "../../../../sdk/javascript/src/bytes.js";
import { unlessOlderPeer } from "../../../../sdk/javascript/src/health/refusals.js";
import { all } from "../sdk.js";

/** @import { Listed } from "../sdk.js" */
/** @import { Session } from "../session.js" */
/** @import { Health } from "./load.js" */

const RELEASED_AT_ONCE = 100;
const PATIENTS_A_ROUND = 40;
const PATIENTS_AT_ONCE = 4;

/** Whether each patient's records wait, the oldest answer first. @type {WeakMap<Session, Map<string, boolean | undefined>>} */
const answers = new WeakMap();

/** @param {Session} me @param {string} patient */
export const screeningOf = async (me, patient) =>
  (await me.contracts.records.getScreening(patient, me.purpose).catch(unlessOlderPeer)) ?? {
    enabled: false,
    withheld: false,
  };

/** The patients whose new records are withheld from a clinician. Each takes a query, so a long list is checked in turns. @param {Session} me @param {{ owner: string }[]} readable */
export async function withholding(me, readable) {
  const [known, patients] = [answers.get(me) ?? new Map(), new Set(readable.map((it) => it.owner))];
  answers.set(me, known);
  const due = [...[...patients].filter((it) => !known.has(it)), ...[...known.keys()].filter((it) => patients.has(it))];
  const ask = async (/** @type {string} */ patient) => {
    const { withheld } = await screeningOf(me, patient).catch((error) =>
      known.get(patient) ? { withheld: true } : Promise.reject(error),
    );
    known.delete(patient);
    known.set(patient, withheld);
  };
  for (const some of pieces(due.slice(0, PATIENTS_A_ROUND), PATIENTS_AT_ONCE)) await Promise.all(some.map(ask));
  return [...patients].filter((it) => known.get(it));
}

/** A version that arrived after the chart was loaded is left out, because nothing has checked it. @param {Health} health */
export async function unscreened({ me, records }) {
  const versions = new Map((await all(me.contracts.records.listUnscreened)).map((it) => [it.id, it.version]));
  return records.filter((it) => versions.get(it.id) === it.version);
}

/** @param {Health} health @param {Listed[]} records */
export async function release({ me }, records) {
  for (const batch of pieces(records, RELEASED_AT_ONCE))
    await me.contracts.records.releaseScreened(batch.map(({ id, version }) => ({ id, version })));
}

/** The patient has just checked the loaded records, so only later ones wait. @param {Health} health */
export async function startScreening(health) {
  if ((await screeningOf(health.me, health.patient)).enabled) return;
  await release(health, await unscreened(health));
  await health.me.contracts.records.startScreening();
}
