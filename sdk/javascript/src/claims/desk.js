// An insurer's work on one plan. Every call can be repeated: the ledger decides and pays each claim once.

import { all } from "../health/contracts.js";
import { adopt } from "./adoption.js";
import { answerAuthorisation } from "./authorisations.js";
import { orThrow } from "./batch.js";
import { Clerk } from "./clerk.js";
import { Members } from "./coverage.js";
import { dayText, today } from "./days.js";
import {
  changeState,
  decide,
  decideAll,
  entryOf,
  explain,
  outcomeOf,
  preview,
  queued,
  release,
  reviewCover,
} from "./deciding.js";
import { commitment } from "./opening.js";
import { payAll, previewPayment, recordPayment } from "./paying.js";
import { inOwnCurrency } from "./plan.js";
import { sendRemittance } from "./remittance.js";

/** @import { Claim, ClaimFilter, RemittanceDetails } from "../health/model.js" */
/** @import { Person } from "../health/person.js" */
/** @import { Limits, Request } from "./authorisations.js" */
/** @import { ClerkOptions } from "./clerk.js" */
/** @import { PaymentOptions } from "./paying.js" */
/** @import { Paper } from "./plan.js" */

export class Desk {
  #clerk;
  #plan;

  /** @param {Person} clerk on the main channel @param {Paper} paper @param {string[]} [witnesses] extra endorsers, for a plan outside a circle @param {ClerkOptions} [options] */
  constructor(clerk, paper, witnesses = [], { plans = [], circles } = {}) {
    this.paper = paper;
    this.#plan = paper.plan.id;
    this.#clerk = new Clerk(clerk, { plans: [...plans, paper], circles }, witnesses);
    this.contract = this.#clerk.at(this.#plan).contracts.claims;
    this.members = new Members(this.#clerk, this.#plan);
  }

  /** Oldest first. @param {ClaimFilter} [filter] */
  claims = async (filter) =>
    (await all((after, limit) => this.contract.statement(after, limit, filter)))
      .filter((it) => it.plan === this.#plan)
      .sort((a, b) => a.submitted - b.submitted);

  /** Reopens decided claims whose cover has changed, and returns the failures. */
  review = () => reviewCover(this.#clerk, [this.#plan]);

  /** The claims to decide, in order of receipt. A claim whose review failed is reported when it is to be paid. */
  waiting = async () => {
    await this.review();
    return (await queued(this.#clerk, "waiting", [this.#plan])).map((it) => it.claim);
  };

  /** The claim's codes. `services` are the authorisations that it names, and `authorised` the approved ones' tags. @param {Claim} claim */
  open = async (claim) => {
    const { text, from, until, lines, authorised: services } = await this.#clerk.open(claim);
    const named = await Promise.all(claim.authorisations.map((id) => this.contract.authorisation(id)));
    const approved = named
      .filter((it) => it.decision === "permit" && until <= Number(it.until))
      .map((it) => it.service);
    const commitments = await Promise.all(services.map((it) => commitment("authorisation", it)));
    const authorised = services.filter((_, at) => approved.includes(commitments[at])).map((it) => it.tag);
    return { text, year: Number.parseInt(dayText(from), 10), from, until, lines, services, authorised };
  };

  /** The claim's services, and the claim as the hospital sent it. @param {Claim} claim */
  openWhole = async (claim) => {
    const { from, until, lines, whole } = await this.#clerk.open(claim);
    return { from, until, lines: lines.map(({ code, charge, units }) => ({ code, charge, units })), ...whole };
  };

  /** The lines with their codes, if the clerk may still read the record. @param {Claim} claim */
  linesIfAllowed = async (claim) => (await this.#clerk.openIfAllowed(claim))?.lines;

  /** @param {Claim} claim */
  explanation = (claim) => explain(this.#clerk, claim);

  /** The explanation as it would be after a decision now. @param {Claim} claim */
  preview = (claim) => preview(this.#clerk, claim);

  /** The `outcome` of the preview. @param {Claim} claim */
  async propose(claim) {
    return outcomeOf(await this.preview(claim));
  }

  /** Decides it, or returns the existing decision. @param {Claim} claim */
  async decide(claim) {
    return outcomeOf(await decide(this.#clerk, claim));
  }

  decideAll = () => decideAll(this.#clerk, [this.#plan]);

  /** The provider bears the charge unless `memberPays` is set. @param {Claim} claim @param {string} text */
  deny = (claim, text, { memberPays = false } = {}) => changeState(this.#clerk, "deny", claim, { text, memberPays });

  /** Lets a held claim be decided by the plan's rules as they are. @param {Claim} claim @param {string} text */
  release = (claim, text) => release(this.#clerk, claim, text);

  /** Puts it on hold until it is reopened. @param {Claim} claim @param {string} text */
  pend = (claim, text) => changeState(this.#clerk, "pend", claim, { text });

  /** @param {Claim} claim */
  reopen = (claim, text = "") => changeState(this.#clerk, "reopen", claim, { text });

  /** @param {Claim} claim */
  void = (claim, text = "") => changeState(this.#clerk, "void", claim, { text });

  /** Pays what is due, and reports each claim that is not paid. @param {Claim[]} claims @param {PaymentOptions} [options] */
  settle = (claims, options = {}) => payAll(this.#clerk, claims, options);

  /** The next remittance for these claims, so that its total can be transferred at the bank. @param {Claim[]} claims */
  previewPayment = (claims) => previewPayment(this.#clerk, claims);

  /** @param {RemittanceDetails} previewed @param {string} [reference] the bank's */
  recordPayment = (previewed, reference) => recordPayment(this.#clerk, previewed, reference);

  /** Pays all that it can, and then throws the first failure. @param {Claim[]} claims */
  async remit(claims) {
    return orThrow(await this.settle(claims)).map((it) => it.remittance);
  }

  /** One remittance with this id, for exactly these claims of one payee. @param {string} id @param {Claim[]} claims */
  async pay(id, claims) {
    const clerk = this.#clerk;
    for (const patient of new Set(claims.map((it) => it.patient))) await adopt(clerk, clerk.at(this.#plan), patient);
    const { payee } = await entryOf(clerk, claims[0]);
    return (await clerk.me.operation((home) => sendRemittance(clerk, home, { id, payee, claims }))).remittance;
  }

  remittances = async () =>
    (await all(this.contract.remittances))
      .filter((it) => it.plan === this.#plan)
      .map((details) => inOwnCurrency(this.paper, details));

  /** What payees still owe after their last remittance. */
  overpayments = async () => (await all(this.contract.overpayments)).filter((it) => it.plan === this.#plan);

  /** Answers a request for prior authorisation. @param {Request} request @param {"permit" | "deny"} decision @param {number | Limits} [limits] or a number of days from today */
  answer(request, decision, limits = {}) {
    const { me } = this.#clerk;
    const period = typeof limits === "number" ? { until: today(me) + limits } : limits;
    return answerAuthorisation(me, this.paper, request, decision, period);
  }
}
