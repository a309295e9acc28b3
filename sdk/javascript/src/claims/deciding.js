// The steps around a decision. The rules themselves are only in the contract.

import { CarecordError } from "../error.js";
import { all } from "../health/contracts.js";
import { attempt, pause } from "../wire/patience.js";
import { otherUsage, sendTotals, shareTotals } from "./accounts.js";
import { adopt, adopting } from "./adoption.js";
import { byReceipt, emptyBatch, failure, isAbout } from "./batch.js";
import { tagOf } from "./opening.js";
import { listClaims } from "./queries.js";
import { PRICING_MODIFIERS } from "./tables.js";

/** @import { Claim, ClaimExplanation, ClaimQuery, CoverReview } from "../health/model.js" */
/** @import { Batch, Failed } from "./batch.js" */
/** @import { Clerk } from "./clerk.js" */

/** How often a provisional decision is made again while other clerks decide for the same person. */
const ROUNDS_MAX = 20;
const JITTER_MS = 100;
const UNREACHABLE = /^CR-GW-00[1236]$/;

/** The claim as the ledger has it now. @param {Clerk} clerk @param {Claim} claim */
export const entryOf = (clerk, { plan, id }) => clerk.at(plan).contracts.claims.claimEntry(id);

/** In order of receipt over all these plans. @param {Clerk} clerk @param {ClaimQuery["queue"]} queue @param {string[]} [plans] */
export async function queued(clerk, queue, plans = [...clerk.plans.keys()]) {
  const lists = await Promise.all(plans.map((plan) => listClaims(clerk.at(plan), { queue, plan })));
  return lists.flat().sort(byReceipt);
}

/** @param {Clerk} clerk @param {Claim} claim */
export const explain = (clerk, claim) =>
  adopting(clerk, claim, async () =>
    clerk.at(claim.plan).contracts.claims.explanation(claim.id, await clerk.options(claim)),
  );

/** The contract holds a line that has one of these modifiers, and no price for it. @param {Clerk} clerk @param {Claim} claim */
const pricing = async (clerk, { plan }) => ({
  modifiers: await Promise.all(PRICING_MODIFIERS.map((code) => tagOf(clerk.plan(plan).tagKey, code))),
});

/** The decision, or what it would be now. @param {Clerk} clerk @param {Claim} claim */
export const preview = (clerk, claim) =>
  adopting(clerk, claim, async () => {
    const options = await clerk.options(claim, {
      ...(await otherUsage(clerk, claim)),
      ...(await pricing(clerk, claim)),
    });
    return clerk.at(claim.plan).contracts.claims.preview(claim.id, options);
  });

/** Decides a claim, unless it is decided already. @param {Clerk} clerk @param {Claim} given */
export async function decide(clerk, given) {
  const { claim, waiting, state } = await entryOf(clerk, given);
  if (waiting || state === "pended") {
    // Opening the record checks that its codes are the ones that the contract prices.
    if (!clerk.plan(claim.plan).external) await clerk.openIfAllowed(claim);
    await adopting(clerk, claim, () => untilConfirmed(clerk, claim)).catch(async (error) => {
      // Another clerk may have been first.
      if (!isAbout(error, "/claimId") || (await entryOf(clerk, claim)).claim.status !== "adjudicated") throw error;
    });
  }
  return explain(clerk, claim);
}

/** A decision that depends on other accounts is provisional until a second reading finds them unchanged. @param {Clerk} clerk @param {Claim} claim */
async function untilConfirmed(clerk, claim) {
  /** @type {string | undefined} */
  let token;
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const others = await otherUsage(clerk, claim);
    const options = await clerk.options(claim, { ...others, ...(await pricing(clerk, claim)) });
    token = (await clerk.at(claim.plan).contracts.claims.decide(claim.id, token, options)).provisional ?? undefined;
    if (!token) return (others.elsewhere ?? others.relatives) && shareTotals(clerk, claim);
    await pause(Math.random() * round * JITTER_MS);
  }
  const hint = "the decision is provisional and cannot be paid. Decide the claim again";
  const error = new CarecordError("CR-GW-005", "this member's other accounts keep changing", {
    class: "ABORTED",
    hint,
  });
  throw Object.assign(error, { effect: "partial" });
}

const STATE_AFTER = { deny: "denied", pend: "pended", reopen: "reopened", void: "voided" };

/** Repeating a step returns the claim. @param {Clerk} clerk @param {keyof typeof STATE_AFTER} step @param {Claim} claim @param {{ text: string, memberPays?: boolean }} reason */
export async function changeState(clerk, step, claim, reason) {
  const send = async () =>
    clerk.at(claim.plan).contracts.claims[step](claim.id, await clerk.options(claim, { reason }));
  const entry = await adopting(clerk, claim, send).catch(async (error) => {
    const now = isAbout(error, "/claimId") ? await explain(clerk, claim) : undefined;
    return now?.entry.state === STATE_AFTER[step] && (now.reason ?? "") === reason.text
      ? now.entry
      : Promise.reject(error);
  });
  await shareTotals(clerk, claim);
  return entry.claim;
}

/** Lets a held claim be decided by the plan's rules as they are. @param {Clerk} clerk @param {Claim} claim @param {string} text */
export const release = async (clerk, claim, text) =>
  (await clerk.at(claim.plan).contracts.claims.release(claim.id, await clerk.options(claim, { reason: { text } })))
    .claim;

/** Reopens decided claims whose cover or accumulators have changed. Returns the members and plans for which that failed. @param {Clerk} clerk @param {string[]} [plans] */
export async function reviewCover(clerk, plans = [...clerk.plans.keys()]) {
  /** @type {Failed[]} */
  const failed = [];
  const note = (/** @type {string} */ item) => (/** @type {unknown} */ error) => void failed.push(failure(item, error));
  for (const plan of plans) {
    const { claims } = clerk.at(plan).contracts;
    // The index only saves time, and the next run continues it.
    await attempt(async () => {
      for (let done = (await claims.planDetails(plan)).migrated; !done;) ({ done } = await claims.migrate());
    });
  }
  const hasFailed = (/** @type {string} */ item) => failed.some((it) => it.item === item);
  // A review can make one due for a linked account or a relative, so there are two passes.
  for (const plan of [...plans, ...plans]) {
    if (hasFailed(plan)) continue;
    for (const it of (await all(clerk.at(plan).contracts.claims.reviews).catch(note(plan))) ?? [])
      if (it.plans.includes(plan) && !hasFailed(it.patient)) await review(clerk, plan, it).catch(note(it.patient));
  }
  return failed;
}

/** @param {Clerk} clerk @param {string} plan @param {CoverReview} due */
async function review(clerk, plan, { patient, providers }) {
  const there = clerk.at(plan);
  await adopt(clerk, there, patient);
  // The review stays due until the other accounts know the new sums.
  await sendTotals(clerk, { plan, patient });
  const options = await clerk.options({ plan, patient });
  if (providers.length) options.endorsers = clerk.endorsers(providers);
  for (let done = false; !done;) ({ done } = await there.contracts.claims.review(patient, options));
}

/** @param {Clerk} clerk @param {string[]} [plans] @param {(claim: Claim) => Promise<ClaimExplanation>} [decideOne] */
export async function decideAll(clerk, plans = [...clerk.plans.keys()], decideOne = (claim) => decide(clerk, claim)) {
  /** @type {Batch<ClaimExplanation>} */
  const batch = { ...emptyBatch(), failed: await reviewCover(clerk, plans) };
  const readable = plans.filter((plan) => !batch.failed.some((it) => it.item === plan));
  /** By hospital, so that its other claims do not each wait for a timeout. @type {Map<string, CarecordError>} */
  const unreachable = new Map();
  let agenda = await queued(clerk, "waiting", readable);
  for (let next = agenda.shift(); next; next = agenda.shift()) {
    const { claim } = next;
    try {
      if (unreachable.has(claim.provider)) throw unreachable.get(claim.provider);
      const decided = await decideOne(claim);
      if (claim.round) batch.done = batch.done.filter((it) => it.entry.claim.id !== claim.id);
      batch.done.push(decided);
      // Only a claim that was decided before can lower the accumulators.
      if (claim.round) agenda = (await attempt(() => stillWaiting(clerk, readable, batch))) ?? agenda;
    } catch (error) {
      const failed = failure(claim.id, error);
      if (failed.error.transient && UNREACHABLE.test(failed.error.code)) unreachable.set(claim.provider, failed.error);
      const waits = ["/authorisation", "/hold", "/plan"].some((pointer) => isAbout(error, pointer));
      batch[waits ? "held" : "failed"].push(failed);
    }
  }
  return batch;
}

/** @param {Clerk} clerk @param {string[]} plans @param {Batch<ClaimExplanation>} batch */
async function stillWaiting(clerk, plans, { held, failed }) {
  await reviewCover(clerk, plans);
  const open = new Set([...held, ...failed].map((it) => it.item));
  return (await queued(clerk, "waiting", plans)).filter((it) => !open.has(it.claim.id));
}

/** The decision in the form that the claim's header commits to. @param {ClaimExplanation} explanation */
export function outcomeOf({ outcome, entry }) {
  if (outcome) return outcome;
  throw new CarecordError("CR-CC-050", `the claim is ${entry.state}, and has no decision`, {
    class: "FAILED_PRECONDITION",
  });
}
