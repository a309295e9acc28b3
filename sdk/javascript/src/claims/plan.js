// A plan as insurer and hospitals keep it beside the ledger: the file of `carecord claim plan`. Who has it can tell codes from tags.

import { hex, random, randomId } from "../bytes.js";
import { CarecordError, invalid } from "../error.js";
import { jsonIn, list, object } from "../formats/json.js";
import { all } from "../health/contracts.js";
import { commitment, tagOf } from "./opening.js";

/** @import { Terms, Enrolment, Plan } from "../health/model.js" */
/** @import { Person } from "../health/person.js" */
/** @import { Service } from "./adjudication.js" */
/**
 * @typedef {object} Paper
 * @property {Plan} plan
 * @property {string} schedule the text that the ledger has the commitment of
 * @property {string} tagKey
 * @property {string} billed the currency of the claims that it pays
 * @property {number | null} [decimals] of that currency
 * @property {Record<string, { enrolment: Enrolment, secret: { secret: string } }>} members by patient
 * @property {string} [circle] where it lies, if not on the channel
 */

const DAY_MS = 86_400_000;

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

/** The caller where a plan lies. @param {Person} me @param {Paper} paper */
export function atPlan(me, { circle, plan }) {
  const members = [plan.insurer, ...plan.network];
  if (circle && !members.includes(me.org)) throw invalid("the plan lies in a circle of other organisations");
  return circle ? me.inCircle(circle, members) : me;
}

/** Who sees a claim's amounts, days and tags. @param {Person} me @param {string[]} sides @param {string[]} witnesses */
export const among = (me, sides, witnesses) => [...new Set([me.org, ...sides, ...witnesses])];

/** Days since 1970. @param {Person} me */
export const today = (me) => Math.floor(me.gateway.transport.now() / DAY_MS);

/**
 * Keep what it answers: nobody else has the plan's key.
 * @param {Person} clerk in the circle with the hospital
 * @param {{ hospital: string, terms: Terms, services?: Record<string, Omit<Service, "tag">>, billed?: string }} wish services by `system|code`
 * @returns {Promise<Paper>}
 */
export async function makePlan(clerk, { hospital, terms, services = {}, billed = "USD" }) {
  if (!/^[A-Z]{3}$/.test(billed)) throw invalid("a currency is written with its three capitals of ISO 4217");
  const tagKey = hex(random(32));
  const tagged = await Promise.all(
    Object.entries(services).map(async ([code, it]) => ({ tag: await tagOf(tagKey, code), ...it })),
  );
  const schedule = JSON.stringify({
    salt: randomId(),
    services: tagged.sort((a, b) => (a.tag < b.tag ? -1 : 1)),
    excluded: [],
  });
  const wish = { id: randomId(), terms, schedule: await commitment("schedule", schedule), network: [hospital] };
  const { channel } = clerk.gateway.transport;
  const circle = /-circle-[0-9a-f]{32}$/.test(channel) ? channel : undefined;
  const decimals = new Intl.NumberFormat("en", { style: "currency", currency: billed }).resolvedOptions()
    .maximumFractionDigits;
  return {
    plan: await clerk.contracts.claims.registerPlan(wish),
    schedule,
    tagKey,
    billed,
    decimals,
    members: {},
    circle,
  };
}

/** Answers the paper with its new member. @param {Person} clerk @param {Paper} paper @param {string} member @param {{ back?: number, days?: number }} [cover] @returns {Promise<Paper>} */
export async function enroll(clerk, paper, member, { back = 0, days = 365 } = {}) {
  const [known, { claims }] = [paper.members[member]?.enrolment, atPlan(clerk, paper).contracts];
  // Two covers of one day would pay for its services twice, and a file has one cover of each member.
  if (known && known.until >= today(clerk))
    throw invalid("the patient is a member already", "enrol them again when this cover has ended");
  if (!known && (await all(claims.statement)).some((it) => it.plan === paper.plan.id && it.patient === member))
    throw invalid("the patient has claims on this plan, and is not in this file", "take the plan's newest file");
  const from = Math.max(today(clerk) - back, (known?.until ?? -1) + 1);
  const [until, secret] = [today(clerk) + days, { secret: randomId() }];
  const wish = { id: randomId(), plan: paper.plan.id, member, secret: await commitment("member", secret), from, until };
  const enrolment = await claims.enroll(wish);
  return { ...paper, members: { ...paper.members, [member]: { enrolment, secret } } };
}

/** @param {Paper} paper @param {string} patient */
export function membership({ members }, patient) {
  if (Object.hasOwn(members, patient)) return members[patient];
  const hint = "the insurer enters members, and sends the file again";
  throw new CarecordError("CR-CLI-002", "the patient is no member of the plan in this file", {
    class: "NOT_FOUND",
    hint,
  });
}
