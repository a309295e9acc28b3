// A referral's letter says "active" for ever, because neither its receiver nor the passing of time can change it.
// So the chart's entry gets the state of the request, before any page shows it.

import { referralsOf } from "./referrals.js";
import { isOpen, STATES } from "./task.js";
import { labelOf, sentenceOf } from "./words.js";

/** @import { Health } from "../health/load.js" */
/** @import { Entry } from "../health/model.js" */
/** @import { ReferralTask } from "./referral-task.js" */

/** The given chart is cached, and stays as it is. @param {Health} health @returns {Promise<Health>} */
export async function withReferralStates(health) {
  const { me, chart } = health;
  const { tasks } = await referralsOf(health);
  const corrected = (/** @type {Entry} */ entry) => {
    if (entry.type !== "ServiceRequest") return entry;
    const own = tasks.filter((task) => entry.sources.some(({ record }) => record === task.id));
    const task = own.sort((one, other) => other.at - one.at)[0];
    return task ? withState(me, entry, task) : entry;
  };
  return { ...health, chart: { ...chart, other: chart.other.map(corrected) } };
}

/** @param {Health["me"]} me @param {Entry} entry @param {ReferralTask} task @returns {Entry} */
function withState(me, entry, task) {
  const phase = isOpen(task) ? "current" : task.stage === "unknown" ? "unknown" : "past";
  const remarks = [sentenceOf(me, task), ...(entry.remarks ?? [])];
  return { ...entry, phase, status: labelOf(task), statusCode: STATES[task.stage], remarks };
}
