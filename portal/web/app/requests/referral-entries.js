// A referral's letter says "active" for ever, because neither its receiver nor the passing of time can change it.
// So the chart's entry gets the state of the request, before any page shows it.

import { referralsOf } from "./referrals.js";
import { isOpen, STATES } from "./task.js";
import { labelOf, sentenceOf } from "./words.js";

/** @import { Health } from "../health/load.js" */
/** @import { Entry } from "../health/model.js" */
/** @import { ReferralTask } from "./referral-task.js" */

/** The entries as the chart model built them. A patient's chart is cached, and gets the newest states for each page. @type {WeakMap<Entry, Entry>} */
const asBuilt = new WeakMap();

/** Changes the entries in place, because the model knows them by identity. @param {Health} health */
export async function applyReferralStates(health) {
  const { tasks } = await referralsOf(health);
  for (const entry of health.chart.other.filter(({ type }) => type === "ServiceRequest")) {
    const own = tasks.filter((task) => entry.sources.some(({ record }) => record === task.id));
    const task = own.sort((one, other) => other.at - one.at)[0];
    if (!task) continue;
    const original = asBuilt.get(entry) ?? { ...entry };
    asBuilt.set(entry, original);
    Object.assign(entry, withState(health.me, original, task));
  }
}

/** @param {Health["me"]} me @param {Entry} entry @param {ReferralTask} task @returns {Entry} */
function withState(me, entry, task) {
  const phase = isOpen(task) ? "current" : task.stage === "unknown" ? "unknown" : "past";
  const remarks = [sentenceOf(me, task), ...(entry.remarks ?? [])];
  return { ...entry, phase, status: labelOf(task), statusCode: STATES[task.stage], remarks };
}
