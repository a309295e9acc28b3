// A hospital files, replaces, voids and appeals claims.

import { hex, randomId, utf8 } from "../bytes.js";
import { sha256 } from "../crypto/hash.js";
import { CarecordError, invalid } from "../error.js";
import { STATE } from "../health/refusals.js";
import { attempt } from "../wire/patience.js";
import { annexOf } from "./annex.js";
import { blind } from "./bill.js";
import { numberTag, privately } from "./keys.js";
import { recordTag, tagOf } from "./opening.js";
import { among, atPlan, planKey, planKeys, secretOf } from "./plan.js";
import { explanation, unlessUnadopted } from "./queries.js";

/** @import { FilingCheck } from "../health/model.js" */
/** @import { Person } from "../health/person.js" */
/** @import { Bill } from "./bill.js" */
/** @import { Paper } from "./plan.js" */
/** @typedef {{ id: string, record: string, salt: string }} Ids kept when an interrupted call is repeated */
/** @typedef {Pick<FilingCheck, "effect" | "claim" | "warnings">} Filed */

const BLANK = { aliases: [], replaces: [], lines: [], payMember: false, providers: [], authorised: [] };

/**
 * Files a claim or its replacement. A refused claim leaves nothing in the chart.
 * After an error with an effect, the same call in this process finishes that claim.
 * @param {Person} me @param {Paper} paper @param {string} patient @param {Bill} bill @returns {Promise<Filed>}
 */
export function fileClaim(me, paper, patient, bill) {
  const makeIds = () => ({ id: randomId(), record: randomId(), salt: randomId() });
  return me.resumable("claim", [paper.plan.id, patient, JSON.stringify(bill)], makeIds, (me, ids) =>
    file(atPlan(me, paper), paper, patient, bill, ids),
  );
}

/** As `fileClaim`, but returns only the claim, and fails if the bill is out of date. @param {Person} me @param {Paper} paper @param {string} patient @param {Bill} bill */
export async function handIn(me, paper, patient, bill) {
  const { effect, claim } = await fileClaim(me, paper, patient, bill);
  if (claim && effect !== "superseded" && effect !== "voided") return claim;
  const hint = "to replace the present version, give its ledger id as `claim`";
  throw new CarecordError(STATE, `this version of the claim is ${effect}`, { class: "FAILED_PRECONDITION", hint });
}

/**
 * Voids a claim by its number or its ledger id. An unknown number gives the effect `awaitingClaim`.
 * @param {Person} me @param {Paper} paper @param {string} patient @param {Pick<Bill, "number" | "claim" | "witnesses">} which
 */
export async function voidClaim(me, paper, patient, which) {
  const number = await numberOf(me, paper, patient, which);
  if (!number) throw invalid("the claim to void is not named", "give its `number`, or its ledger id as `claim`");
  const filing = { ...BLANK, action: "void", number, currency: paper.billed };
  const endorsers = among(me, [paper.plan.insurer], which.witnesses ?? []);
  return atPlan(me, paper).contracts.claims.file(
    { id: randomId(), plan: paper.plan.id, patient, replaces: which.claim },
    privately({ keys: await planKeys(me, paper, [patient]), filing }, endorsers),
  );
}

/**
 * Appeals with unchanged lines. The ledger gets only the SHA-256 of the grounds, so send the text to the insurer.
 * @param {Person} me @param {Paper} paper @param {string} claim its id @param {string} grounds
 */
export const appealClaim = async (me, paper, claim, grounds) =>
  atPlan(me, paper).contracts.claims.appeal({ claim, grounds: await digest(grounds) }, privately({}));

/** For `JSON.stringify`. @param {string} _name @param {unknown} value */
const sortedKeys = (_name, value) =>
  value?.constructor === Object
    ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
    : value;

const digest = async (/** @type {string} */ grounds) => hex(await sha256([grounds]));

/** A claim that is named by its ledger id keeps its number. @param {Person} me @param {Paper} paper @param {string} patient @param {Pick<Bill, "number" | "claim">} which */
async function numberOf(me, paper, patient, { number, claim }) {
  if (number || !claim) return number;
  return (await explanation(me, paper, { id: claim, patient }).catch(unlessUnadopted))?.number ?? claim;
}

/** @param {Person} me on the plan's channel @param {Paper} paper @param {string} patient @param {Bill} bill @param {Ids} ids @returns {Promise<Filed>} */
async function file(me, paper, patient, bill, ids) {
  const { claims, records } = me.contracts;
  const { header, options, record } = await prepare(me, paper, patient, bill, ids);
  const { needsRecord, needsSubmit, ...checked } = await claims.checkFiling(header, options);
  // A correction that names the ledger id is no late copy, even if it returns to an earlier version.
  if (checked.effect === "superseded" && bill.claim && bill.created === undefined)
    return file(me, paper, patient, { ...bill, created: Math.ceil(me.gateway.transport.now() / 1000) }, ids);
  if (!needsSubmit) return checked;
  if (!needsRecord) return { ...checked, ...(await claims.file({ ...header, record: undefined }, options)) };
  await me.records.add(record, { id: ids.record, patient, tags: [await recordTag(paper.plan.insurer)] });
  const discard = async () => {
    await attempt(() => records.retract(ids.record));
    ids.record = randomId();
  };
  const result = await claims.file(header, options).catch(async (error) => {
    // After an interruption, the record stays for the repeat.
    if (!error.unsure && !error.transient) await discard();
    throw error;
  });
  if (result.claim?.record !== ids.record) await discard();
  return { ...checked, ...result };
}

/** @param {Person} me @param {Paper} paper @param {string} patient @param {Bill} bill @param {Ids} ids */
async function prepare(me, paper, patient, bill, ids) {
  const { requests = [], witnesses = [], providers = [], payee, replaces } = bill;
  const { details, ...clear } = await blind(paper, bill, ids.salt);
  const number = (await numberOf(me, paper, patient, bill)) || replaces || ids.id;
  const common = { number, currency: paper.billed, authorised: requests.map((it) => it.asked.service) };
  const filing = {
    ...BLANK,
    ...common,
    action: replaces || bill.claim ? "replace" : "original",
    numberTag: number === ids.id ? undefined : await numberTag(paper.tagKey, me.org, number),
    replaces: replaces ? [replaces] : [],
    created: bill.created,
    lines: details,
    otherPayer: bill.otherPayer && { ...bill.otherPayer, allowed: undefined },
    payMember: payee === "member",
    providers,
    secret: await secretOf(me, paper, patient),
  };
  const header = {
    id: ids.id,
    plan: paper.plan.id,
    patient,
    record: ids.record,
    replaces: bill.claim,
    appeal: bill.appeal === undefined ? undefined : await digest(bill.appeal),
    authorisations: requests.length ? requests.map((it) => it.asked.authorisation.id) : undefined,
    payee: payee === "member" ? undefined : payee,
  };
  const key = await planKey(me, paper, patient);
  const annex = await annexOf(paper, bill, clear.services);
  const asSent = {
    format: "bill",
    text: JSON.stringify({ ...bill, requests: undefined, witnesses: undefined, appeal: undefined }),
  };
  // What only says which claim is meant, or when, does not make a correction.
  const content = JSON.stringify(
    { ...JSON.parse(asSent.text), created: undefined, claim: undefined, replaces: undefined },
    sortedKeys,
  );
  const original = JSON.stringify(await tagOf(paper.tagKey, content));
  const transient = {
    keys: [{ patient, keys: [key] }],
    filing,
    annex,
    claim: clear.lines,
    schedule: paper.schedule,
    original,
  };
  return {
    header,
    options: privately(transient, among(me, [paper.plan.insurer], witnesses)),
    record: utf8(JSON.stringify({ ...clear, ...common, key, decimals: paper.decimals ?? 2, asSent })),
  };
}
