// A hospital's side: it asks for a service to be authorised, and hands claims in.

import { randomId, utf8 } from "../bytes.js";
import { invalid } from "../error.js";
import { hasCome, isDay } from "../formats/date.js";
import { jsonIn, object } from "../formats/json.js";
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

/** The ledger takes a service of one day once. What it would refuse leaves nothing in the chart. @param {Person} me @param {Paper} paper @param {string} patient @param {Bill} bill */
export async function handIn(me, paper, patient, bill) {
  const { items, requests = [], witnesses = [] } = bill;
  const [{ contracts, records }, { enrolment, secret }] = [atPlan(me, paper), membership(paper, patient)];
  const lines = await linesOf(me, paper, bill);
  const authorisations = requests.map((it) => it.asked.authorisation.id);
  const claim = {
    id: randomId(),
    enrolment: enrolment.id,
    record: randomId(),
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
  const { id } = await records.add(utf8(sealed), { patient, tags: [await recordTag(enrolment.insurer)] });
  return contracts.claims.submit({ ...claim, record: id }, options).catch(async (error) => {
    if (!error.unsure) await attempt(() => contracts.records.retract(id));
    throw error;
  });
}

/** @param {Person} me @param {Paper} paper @param {Bill} bill */
async function linesOf(me, { tagKey }, { day, items }) {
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
  return JSON.stringify({ salt: randomId(), from, until: from, lines: await Promise.all(tagged) });
}
