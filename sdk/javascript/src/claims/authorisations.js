// Prior authorisation. The ledger has only a commitment to the service, so the hospital sends the request to the insurer.

import { randomId } from "../bytes.js";
import { invalid, untrusted } from "../error.js";
import { jsonIn, object } from "../formats/json.js";
import { all } from "../health/contracts.js";
import { canonicalCode, codesToAuthorise } from "./codes.js";
import { optionalDay } from "./days.js";
import { authorisationSalt, privately, sealCodes } from "./keys.js";
import { commitment, tagOf } from "./opening.js";
import { atPlan, planKey, planKeys } from "./plan.js";

/** @import { Authorisation } from "../health/model.js" */
/** @import { Person } from "../health/person.js" */
/** @import { Day } from "./days.js" */
/** @import { Paper } from "./plan.js" */
/** @typedef {{ salt: string, tag: string }} Authorised */
/** @typedef {{ code: string, asked: { authorisation: Authorisation, service: Authorised } }} Request as in the file of `carecord claim ask` */
/** @typedef {{ from?: Day, until?: Day, units?: number }} Limits */

/** @param {Limits} limits */
const inDays = ({ from, until, units }) => ({ from: optionalDay(from), until: optionalDay(until), units });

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

/**
 * By default the request starts today, and has no limit on units.
 * @param {Person} me @param {Paper} paper @param {string} patient @param {string} code @param {Limits} [limits] @returns {Promise<Request>}
 */
export async function askAuthorisation(me, paper, patient, code, limits = {}) {
  const [scheduled = canonicalCode(code)] = await codesToAuthorise(paper, code);
  const id = randomId();
  const salt = await authorisationSalt(await planKey(me, paper, patient), id);
  const service = { salt, tag: await tagOf(paper.tagKey, scheduled) };
  const request = {
    id,
    plan: paper.plan.id,
    patient,
    service: await commitment("authorisation", service),
    ...inDays(limits),
  };
  const options = paper.external
    ? privately({ code: JSON.stringify(await sealCodes(paper.tagKey, id, [scheduled])) })
    : undefined;
  const { authorisation } = await atPlan(me, paper).contracts.claims.requestAuthorisation(request, options);
  return { code: scheduled, asked: { authorisation, service } };
}

/** @param {Person} clerk @param {Paper} paper @param {Request} request @param {"permit" | "deny"} decision @param {Limits} limits */
export async function answerAuthorisation(clerk, paper, { code, asked }, decision, limits) {
  const { claims } = atPlan(clerk, paper).contracts;
  const { id, service } = await claims.authorisation(asked.authorisation.id);
  const named = { salt: asked.service.salt, tag: await tagOf(paper.tagKey, code) };
  if (service !== (await commitment("authorisation", named)))
    throw untrusted("the request names another service than it asks for, or is of another plan");
  return (await claims.answerAuthorisation({ id, decision, ...inDays(limits) })).authorisation;
}

/** Ends it on the day before `from`, which is today by default. @param {Person} me @param {Paper} paper @param {string} id @param {Day} [from] */
export const withdrawAuthorisation = async (me, paper, id, from) =>
  atPlan(me, paper).contracts.claims.withdrawAuthorisation(id, optionalDay(from));

/** A member's requests under this plan, with the units that are used. @param {Person} me @param {Paper} paper @param {string} patient */
export async function authorisations(me, paper, patient) {
  const options = privately({ keys: await planKeys(me, paper, [patient]) });
  const { claims } = atPlan(me, paper).contracts;
  const found = await all((after, limit) => claims.authorisations(patient, after, limit, options));
  return found.filter((it) => it.plan === paper.plan.id);
}
