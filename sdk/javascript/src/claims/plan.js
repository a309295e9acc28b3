// A plan as insurer and hospitals keep it beside the ledger: the file of `carecord claim plan`. Who has it can tell codes from tags.

import { hex, random, randomId } from "../bytes.js";
import { invalid } from "../error.js";
import { jsonIn, list, object } from "../formats/json.js";
import { canonicalCode } from "./codes.js";
import { currency } from "./currencies.js";
import { memberKey, memberSecret, privately } from "./keys.js";
import { commitment, tagOf } from "./opening.js";

/** @import { Terms, Enrolment, Plan, RemittanceDetails } from "../health/model.js" */
/** @import { Person } from "../health/person.js" */
/** @typedef {{ allowed: number, copay?: number, deductible?: boolean, authorisation?: boolean, excluded?: boolean }} Service by default only the deductible applies */
/**
 * @typedef {object} Paper
 * @property {Plan} plan
 * @property {string} schedule the text that the ledger has the commitment of
 * @property {string} tagKey
 * @property {string} billed the currency of the claims that it pays
 * @property {number | null} [decimals] of that currency
 * @property {Record<string, { enrolment: Enrolment, secret: { secret: string } }>} members by patient, for earlier releases. Coverage is on the ledger
 * @property {string} [circle] where it lies, if not on the channel
 * @property {boolean} [external] whether the insurer's own system decides its claims
 */

const USUAL_TERMS = { copay: 0, deductible: true, authorisation: false, excluded: false };

/** A file's part for each circle. @param {string} file @returns {Paper[]} */
export function readPlans(file) {
  const { more, ...first } = object(jsonIn(file));
  const parts = [first, ...list(more)];
  const isPaper = (/** @type {(typeof parts)[0]} */ { plan, schedule, tagKey, members }) =>
    Array.isArray(object(plan).network) &&
    typeof schedule === "string" &&
    /^[0-9a-f]{64}$/.test(`${tagKey}`) &&
    members;
  if (!parts.every(isPaper)) throw invalid("this is not the file of a plan");
  return /** @type {Paper[]} */ (parts);
}

/** The ledger's remittance says EUR for every bank currency but USD. @param {Paper} paper @param {RemittanceDetails} details */
export function inOwnCurrency({ plan, billed }, details) {
  if (plan.terms.currency === "CARE") return details;
  const currency = /** @type {Terms["currency"]} */ (billed);
  return { ...details, remittance: { ...details.remittance, currency } };
}

/** The caller where a plan lies. @param {Person} me @param {Paper} paper */
export function atPlan(me, { circle, plan }) {
  const members = [plan.insurer, ...plan.network];
  if (circle && !members.includes(me.org)) throw invalid("the plan lies in a circle of other organisations");
  return circle ? me.inCircle(circle, members) : me;
}

/** Who sees a claim's amounts, days and tags. @param {Person} me @param {string[]} sides @param {string[]} witnesses */
export const among = (me, sides, witnesses) => [...new Set([me.org, ...sides, ...witnesses])];

/** The plan's key to a member's account. @param {Person} me @param {Paper} paper @param {string} patient */
export const planKey = (me, { tagKey, circle }, patient) =>
  memberKey(tagKey, circle ?? me.gateway.transport.channel, patient);

/** The transient field `keys`. @param {Person} me @param {Paper} paper @param {string[]} patients */
export const planKeys = (me, paper, patients) =>
  Promise.all(patients.map(async (patient) => ({ patient, keys: [await planKey(me, paper, patient)] })));

/** An enrolment of an earlier release has a random secret, which is in the file. @param {Person} me @param {Paper} paper @param {string} patient */
export const secretOf = async (me, { members, tagKey, circle }, patient) =>
  members[patient]?.secret?.secret ?? memberSecret(tagKey, circle ?? me.gateway.transport.channel, patient);

/**
 * @typedef {object} NewPlan
 * @property {string} hospital its MSP id
 * @property {Terms} terms
 * @property {Record<string, Service>} [services] the fee schedule, by `system|code`
 * @property {string[]} [excludedDiagnoses]
 * @property {string} [billed] the currency of claims. The default is EUR for a plan that pays in EUR, and USD otherwise
 * @property {string} [yearStarts] the first day of the benefit year, `MM-DD`
 */

/**
 * Keep what it answers: nobody else has the plan's key.
 * @param {Person} clerk in the circle with the hospital @param {NewPlan} wish @returns {Promise<Paper>}
 */
export async function makePlan(clerk, wish) {
  const { hospital, terms, yearStarts = "01-01" } = wish;
  const { code: billed, decimals } = currency(wish.billed ?? (terms.currency === "EUR" ? "EUR" : "USD"));
  if (["USD", "EUR"].includes(terms.currency) && terms.currency !== billed)
    throw invalid(`a plan that pays in ${terms.currency} cannot be billed in ${billed}`, "amounts are never converted");
  if (!/^\d\d-\d\d$/.test(yearStarts)) throw invalid("the start of the benefit year is written MM-DD");
  const [yearStartMonth, yearStartDay] = yearStarts.split("-").map(Number);
  const codes = [...Object.keys(wish.services ?? {}), ...(wish.excludedDiagnoses ?? [])].map(canonicalCode);
  const tagKey = hex(random(32));
  const schedule = await scheduleOf(tagKey, wish);
  await clerk.contracts.claims.checkCodes(privately({ codes, schedule }));
  const plan = await clerk.contracts.claims.registerPlan(
    { id: randomId(), terms, schedule: await commitment("schedule", schedule), network: [hospital] },
    { yearStartMonth, yearStartDay, billed, decimals },
  );
  const { channel } = clerk.gateway.transport;
  const circle = /-circle-[0-9a-f]{32}$/.test(channel) ? channel : undefined;
  return { plan, schedule, tagKey, billed, decimals, members: {}, circle };
}

/** @param {string} tagKey @param {NewPlan} wish */
async function scheduleOf(tagKey, { services = {}, excludedDiagnoses = [] }) {
  const tag = (/** @type {string} */ code) => tagOf(tagKey, canonicalCode(code));
  const tagged = await Promise.all(
    Object.entries(services).map(async ([code, it]) => ({ tag: await tag(code), ...USUAL_TERMS, ...it })),
  );
  if (new Set(tagged.map((it) => it.tag)).size < tagged.length)
    throw invalid("the fee schedule lists a service twice, under two names of its code system");
  return JSON.stringify({
    salt: randomId(),
    services: tagged.sort((a, b) => (a.tag < b.tag ? -1 : 1)),
    excluded: [...new Set(await Promise.all(excludedDiagnoses.map(tag)))].sort(),
  });
}
