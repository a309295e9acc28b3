// Pays a list of claims. A remittance's id follows from the caller's key and the claims, so a repeated run finds it.

import { pieces, randomId } from "../bytes.js";
import { sha256 } from "../crypto/hash.js";
import { after, CarecordError, hasCode } from "../error.js";
import { grouped } from "../health/chart.js";
import { STATE, TAKEN, unlessAbsent } from "../health/refusals.js";
import { adopt } from "./adoption.js";
import { emptyBatch, failure, isAbout } from "./batch.js";
import { entryOf, queued } from "./deciding.js";
import { privately } from "./keys.js";
import { idOf } from "./opening.js";
import { inOwnCurrency } from "./plan.js";
import { offsetPlans, sendRemittance } from "./remittance.js";

/** @import { Claim, ClaimEntry, RemittanceDetails } from "../health/model.js" */
/** @import { Batch } from "./batch.js" */
/** @import { Clerk } from "./clerk.js" */
/** @typedef {{ claim: Claim, payee: string, overpaid: boolean, needsAdoption: boolean }} Due */
/** @typedef {{ idempotencyKey?: string, reference?: string }} PaymentOptions `reference` is the bank's, for plans that do not pay in CARE */
/** @typedef {<T>(step: () => Promise<T>) => Promise<T>} Retry */

const CLAIMS_AT_ONCE = 50;
/** How often a remittance is prepared again because another worker was faster. */
const CONFLICTS_MAX = 3;

/** @param {Claim} claim */
export const isDue = ({ status, flags, outcome, remitted }) =>
  status === "adjudicated" && !flags.length && remitted !== outcome;

/** Flags hold a payment back, but not a recovery. @param {ClaimEntry} entry @returns {Due[]} */
export const duesOf = ({ claim, unsettled, needsAdoption, waiting }) =>
  unsettled
    .filter((it) => !waiting && (it.overpaid || !claim.flags.length))
    .map((it) => ({ ...it, claim, needsAdoption }));

/** @param {Pick<Due, "claim" | "payee">} due */
const remittanceGroup = ({ claim, payee }) => `${claim.plan} ${claim.provider} ${payee}`;

/** Each payee's overpaid claims are settled too, also if they are not listed. @param {Clerk} clerk @param {Claim[]} claims @param {PaymentOptions} options @param {Retry} [retry] */
export function payAll(clerk, claims, { idempotencyKey = randomId(), reference }, retry = (step) => step()) {
  return new PaymentRun(clerk, retry, reference).pay(claims, idempotencyKey);
}

/** The first remittance that paying these claims would make. @param {Clerk} clerk @param {Claim[]} claims */
export const previewPayment = (clerk, claims) => new PaymentRun(clerk, (step) => step()).preview(claims);

/** Makes a previewed remittance, unless its total has changed. @param {Clerk} clerk @param {RemittanceDetails} previewed @param {string} [reference] */
export async function recordPayment(clerk, { plan, remittance }, reference) {
  const claims = await Promise.all(remittance.claims.map((id) => clerk.at(plan).contracts.claims.get(id)));
  const request = { id: remittance.id, payee: remittance.practitioner, claims, reference };
  const now = await sendRemittance(clerk, clerk.me, { ...request, dryRun: true });
  if (now.remittance.total !== remittance.total)
    throw new CarecordError(STATE, "the amount due has changed", {
      class: "FAILED_PRECONDITION",
      hint: "preview it again",
    });
  return clerk.me.operation((home) => sendRemittance(clerk, home, request));
}

class PaymentRun {
  /** @type {Batch<RemittanceDetails>} */
  #batch = emptyBatch();
  /** Claims that are in `failed` or `held`. @type {Set<string>} */
  #reported = new Set();

  /** @param {Clerk} clerk @param {Retry} retry @param {string} [reference] */
  constructor(clerk, retry, reference) {
    this.clerk = clerk;
    this.retry = retry;
    this.reference = reference;
  }

  /** @param {Claim[]} claims @param {string} key */
  async pay(claims, key) {
    const distinct = [...new Map(claims.map((it) => [it.id, it])).values()].sort((a, b) => (a.id < b.id ? -1 : 1));
    for (const group of grouped(await this.#entries(distinct), remittanceGroup).values())
      for (const some of pieces(
        group.map((it) => it.claim),
        CLAIMS_AT_ONCE,
      ))
        await this.#settle(some, key).catch((error) => this.#report("failed", some, error));
    if (this.#batch.done.length) for (const { error } of this.#batch.failed) after(error, { effect: "partial" });
    return this.#batch;
  }

  /** @param {Claim[]} claims */
  async preview(claims) {
    const next = claims.length ? await this.#remit(randomId(), claims, true) : undefined;
    return { ...this.#batch, done: next ? [next] : [] };
  }

  /** @param {Claim[]} claims @param {string} key */
  async #settle(claims, key) {
    const id = idOf(await sha256(["carecord-remittance-v1", await sha256([key]), ...claims.map((it) => it.id)]));
    const payment = await this.retry(() => this.#remit(id, claims));
    if (!payment) return;
    this.#batch.done.push(payment);
    await this.#settle(claims, id);
  }

  /** Finds or makes the remittance with this id. Nothing if no claim is due. @param {string} id @param {Claim[]} listed */
  async #remit(id, listed, dryRun = false) {
    const { clerk, reference } = this;
    const contract = clerk.at(listed[0].plan).contracts.claims;
    for (let conflicts = 0; ;) {
      const dues = await this.#next(listed);
      const found = await contract.remittanceAdvice(id, privately({})).catch(unlessAbsent);
      if (found || !dues.length) return found && inOwnCurrency(clerk.plan(listed[0].plan), found.details);
      const claims = dues.map((it) => it.claim);
      try {
        for (const patient of new Set(dues.filter((it) => it.needsAdoption).map((it) => it.claim.patient)))
          await adopt(clerk, clerk.at(claims[0].plan), patient);
        return await clerk.me.operation((home) =>
          sendRemittance(clerk, home, { id, payee: dues[0].payee, claims, reference, dryRun }),
        );
      } catch (error) {
        if (!(error instanceof CarecordError && error.code.startsWith("CR-CC-"))) throw error;
        const refused = dues.find((_, at) => isAbout(error, `/payment/claims/${at}`));
        if (refused) await this.#setAside(refused, error);
        else if (!(hasCode(error, TAKEN) || hasCode(error, STATE)) || ++conflicts > CONFLICTS_MAX)
          this.#report("failed", claims, error);
      }
    }
  }

  /** Reports a refused claim, unless another worker has changed it meanwhile. @param {Due} due @param {CarecordError} error */
  async #setAside({ claim, payee }, error) {
    const now = await entryOf(this.clerk, claim);
    if (duesOf(now).some((it) => it.payee === payee)) this.#report("failed", [claim], error);
  }

  /** The claims of the next remittance. Recoveries come first, so that they are offset. @param {Claim[]} listed */
  async #next(listed) {
    const isOpen = (/** @type {Due} */ it) => !this.#reported.has(it.claim.id);
    const entries = await this.#entries(listed);
    for (const entry of entries) this.#hold(entry);
    const dues = entries.flatMap(duesOf).filter(isOpen);
    if (!dues.length) return [];
    const group = remittanceGroup(dues[0]);
    const overpaid = await queued(this.clerk, "overpaid", offsetPlans(this.clerk, dues[0].claim.plan));
    const recoveries = overpaid.flatMap(duesOf).filter((it) => it.overpaid && it.payee === dues[0].payee && isOpen(it));
    const first = remittanceGroup(recoveries.find((it) => remittanceGroup(it) !== group) ?? dues[0]);
    const together = [...recoveries, ...dues].filter((it) => remittanceGroup(it) === first);
    return [...new Map(together.map((it) => [it.claim.id, it])).values()].slice(0, CLAIMS_AT_ONCE);
  }

  /** @param {ClaimEntry} entry */
  #hold(entry) {
    const isUndecided = entry.waiting || entry.state === "pended";
    if (!isUndecided && (duesOf(entry).length || !entry.unsettled.length)) return;
    const [cause, hint] = isUndecided
      ? ["the claim is not decided", "decide it first"]
      : ["the claim is flagged", "clear its flags first"];
    this.#report("held", [entry.claim], new CarecordError(STATE, cause, { class: "FAILED_PRECONDITION", hint }));
  }

  /** @param {Claim[]} claims */
  async #entries(claims) {
    const entries = [];
    const read = (/** @type {Claim} */ claim) =>
      this.retry(async () => entryOf(this.clerk, claim)).catch((error) => this.#report("failed", [claim], error));
    for (const some of pieces(claims, CLAIMS_AT_ONCE)) entries.push(...(await Promise.all(some.map(read))));
    return entries.flatMap((it) => it ?? []);
  }

  /** @param {"failed" | "held"} list @param {Claim[]} claims @param {unknown} error @returns {undefined} */
  #report(list, claims, error) {
    for (const { id } of claims.filter((it) => !this.#reported.has(it.id))) {
      this.#reported.add(id);
      this.#batch[list].push(failure(id, error));
    }
  }
}
