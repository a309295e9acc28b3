// A hospital's side: it asks for a service to be authorised, and hands claims in.

import { randomId, utf8 } from "../bytes.js";
import { invalid } from "../error.js";
import { hasCome, isDay } from "../formats/date.js";
import { jsonIn, object } from "../formats/json.js";
import { unlessAbsent } from "../health/refusals.js";
import { attempt } from "../wire/patience.js";
import { commitment, recordTag, tagOf } from "./opening.js";
import { among, atPlan, membership } from "./plan.js";

/** @import { Authorisation } from "../health/model.js" */
/** @import { Person } from "../health/person.js" */
/** @import { Paper } from "./plan.js" */
/** @typedef {{ salt: string, tag: string }} Authorised */
/** @typedef {{ code: string, asked: { authorisation: Authorisation, service: Authorised } }} Request as in the file of `carecord claim ask` */
/**
 * @typedef {object} Bill
 * @property {string} day of the services, `YYYY-MM-DD`
 * @property {{ code: string, charge: number, units?: number, diagnoses?: string[] }[]} items codes as `system|code`, charges in minor units
 * @property {Request[]} [requests] that the insurer has answered
 * @property {string[]} [witnesses] who else may see it, where the plan lies in no circle
 */

/** @param {string} file @returns {Request[]} */
export function readRequests(file) {
  const all = [jsonIn(file)].flat().map(object);
  if (
    !all.every(
      ({ code, asked }) =>
        typeof code === "string" && object(object(asked).service).salt && object(object(asked).authorisation).id,
    )
  )
    throw invalid("this is not the file of a request to authorise a service");
  return /** @type {Request[]} */ (all);
}

/** The insurer needs what it answers, and so does the claim. @param {Person} me @param {Paper} paper @param {string} patient @param {string} code @returns {Promise<Request>} */
export async function askAuthorisation(me, paper, patient, code) {
  const service = { salt: randomId(), tag: await tagOf(paper.tagKey, code) };
  const wish = {
    id: randomId(),
    enrolment: membership(paper, patient).enrolment.id,
    service: await commitment("authorisation", service),
  };
  return { code, asked: { authorisation: await atPlan(me, paper).contracts.claims.priorAuth(wish), service } };
}

/**
 * The ledger takes a service of one day once. What it would refuse leaves nothing in the chart.
 * After an error with an effect, the same call in this process finishes that claim.
 * @param {Person} me @param {Paper} paper @param {string} patient @param {Bill} bill
 */
export function handIn(me, paper, patient, bill) {
  const makePlan = () => ({ id: randomId(), record: randomId(), salt: randomId() });
  return me.resumable("claim", [paper.plan.id, patient, JSON.stringify(bill)], makePlan, async (me, plan, isRepeat) => {
    const there = atPlan(me, paper);
    const handedIn = () => there.contracts.claims.get(plan.id).catch(unlessAbsent);
    if (!isRepeat) return submit(there, paper, patient, bill, plan);
    // If the repeat is refused, the earlier transaction may have been on its way.
    const orHandedIn = async (/** @type {unknown} */ error) => (await attempt(handedIn)) ?? Promise.reject(error);
    return (await handedIn()) ?? submit(there, paper, patient, bill, plan).catch(orHandedIn);
  });
}

/** @param {Person} me where the plan lies @param {Paper} paper @param {string} patient @param {Bill} bill @param {{ id: string, record: string, salt: string }} plan */
async function submit(me, paper, patient, bill, plan) {
  const { items, requests = [], witnesses = [] } = bill;
  const [{ contracts, records }, { enrolment, secret }] = [me, membership(paper, patient)];
  const lines = await linesOf(me, paper, bill, plan.salt);
  const authorisations = requests.map((it) => it.asked.authorisation.id);
  const claim = {
    id: plan.id,
    enrolment: enrolment.id,
    record: plan.record,
    lines: await commitment("claim", lines),
    authorisations,
  };
  const options = {
    transient: { claim: lines, member: JSON.stringify(secret) },
    endorsers: among(me, [enrolment.insurer], witnesses),
  };
  await contracts.claims.checkClaim(claim, options);
  const clear = items.map(({ code, diagnoses = [], charge }) => [code, diagnoses, charge]);
  const sealed = JSON.stringify({ items: clear, lines, authorised: requests.map((it) => it.asked.service) });
  await records.add(utf8(sealed), { id: plan.record, patient, tags: [await recordTag(enrolment.insurer)] });
  return contracts.claims.submit(claim, options).catch(async (error) => {
    // After an interruption the record stays for the repeat, and so it does if an earlier try has become the claim.
    if (error.unsure || error.transient || (await contracts.claims.get(plan.id).catch(unlessAbsent))) throw error;
    await attempt(() => contracts.records.retract(plan.record));
    plan.record = randomId();
    throw error;
  });
}

/** @param {Person} me @param {Paper} paper @param {Bill} bill @param {string} salt */
async function linesOf(me, { tagKey }, { day, items }, salt) {
  const from = Date.parse(day) / 86_400_000;
  if (!items.every(({ code }) => typeof code === "string" && code.trim())) throw invalid("each item has a code");
  if (!isDay(day) || !hasCome(day, me.gateway.transport.now() / 1000))
    throw invalid("the day of service is written YYYY-MM-DD, and is not still to come");
  const tagged = items.map(async ({ code, diagnoses = [], charge, units = 1 }) => ({
    tag: await tagOf(tagKey, code),
    diagnoses: await Promise.all(diagnoses.map((it) => tagOf(tagKey, it))),
    charge,
    units,
    minutes: 0,
  }));
  return JSON.stringify({ salt, from, until: from, lines: await Promise.all(tagged) });
}
