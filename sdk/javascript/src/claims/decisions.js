// An insurer's decisions. None is kept: each comes again from the ledger, the sealed claims, the plan and a key of the clerk's own.

import { bigEndian, textOf } from "../bytes.js";
import { hmac } from "../crypto/hash.js";
import { CarecordError, untrusted } from "../error.js";
import { jsonIn, list, object, text } from "../formats/json.js";
import { adjudicate } from "./adjudication.js";
import { commitment, idOf, tagOf } from "./opening.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { Carry, Claim, DecidedYear } from "../health/model.js" */
/** @import { Person } from "../health/person.js" */
/** @import { Line, Paid } from "./adjudication.js" */
/** @import { Authorised } from "./hospital.js" */
/** @import { Paper } from "./plan.js" */
/** @typedef {{ salt: string, claim: string, round: number } & ReturnType<typeof adjudicate>} Outcome */
/** @typedef {{ salt: string } & Paid} Sums */
/** @typedef {{ outcome: Outcome, paid: Sums }} Decision with what the member has paid after it */
/** @typedef {{ text: string, year: number, from: number, until: number, lines: (Line & { code: string })[], services: Authorised[], authorised: string[] }} Opened */
/** @typedef {{ opened: Opened, paid?: Sums, earlier?: Outcome }} Basis */

export class Decisions {
  #me;
  #paper;
  /** By the commitment of the lines: opening a claim stands in its patient's trail. @type {Map<string, Opened>} */
  #opened = new Map();
  /** By the commitments of outcome and of sums. @type {Map<string, Decision>} */
  #known = new Map();

  /** @param {Person} me where the plan lies @param {Paper} paper */
  constructor(me, paper) {
    this.#me = me;
    this.#paper = paper;
  }

  /** What was done, with its codes. @param {Claim} claim */
  async open(claim) {
    const opened = this.#opened.get(claim.lines) ?? (await this.#read(claim));
    this.#opened.set(claim.lines, opened);
    return opened;
  }

  /** What would be decided now, and on which basis. @param {Claim} claim */
  async next(claim) {
    const opened = await this.open(claim);
    const year = (await this.#me.contracts.claims.decisions(claim.enrolment)).find((it) => it.year === opened.year);
    const paid = year && (await this.#found(year.sums.paid, [year])).paid;
    const earlier = claim.outcome ? (await this.of(claim, claim.outcome)).outcome : undefined;
    const [[key], [carry]] = [await this.#keys(), await this.#carried(claim, opened.year)];
    const basis = { opened, paid, earlier };
    return { ...basis, decision: await this.#decide(claim, basis, key, carry) };
  }

  /** The decision behind a commitment that a claim has. @param {Claim} claim @param {string} committed */
  async of(claim, committed) {
    if (this.#known.has(committed)) return this.#found(committed, []);
    const years = await this.#me.contracts.claims.decisions(claim.enrolment);
    return this.#found(
      committed,
      years.filter((year) => year.decisions.some((it) => it.claim.id === claim.id)),
    );
  }

  /** Decides as it was decided, from the year's first claim on. @param {string} committed @param {DecidedYear[]} years */
  async #found(committed, years) {
    for (const { decisions } of years)
      for (const [at, { paid }] of decisions.entries())
        if (!this.#known.has(committed) && !this.#known.has(paid)) await this.#again(decisions.slice(0, at + 1));
    const found = this.#known.get(committed);
    if (found) return found;
    const hint = "it takes the clerk who decided; `carecord claim` can take their books instead";
    throw new CarecordError("CR-CLI-002", "an earlier decision for this member cannot be found again", {
      class: "NOT_FOUND",
      hint,
    });
  }

  /** The ledger does not note under which key, nor which sums from other circles counted then. @param {DecidedYear["decisions"]} past up to this one */
  async #again(past) {
    const [{ claim, paid }, ...before] = past.toReversed();
    const replaced = before.find((it) => it.claim.id === claim.id)?.claim.outcome;
    const opened = await this.open(claim);
    const basis = {
      opened,
      paid: this.#known.get(before[0]?.paid)?.paid,
      earlier: this.#known.get(replaced ?? "")?.outcome,
    };
    for (const carry of [...(await this.#carried(claim, opened.year)), undefined])
      for (const key of await this.#keys())
        if (!this.#known.has(paid)) await this.#decide({ ...claim, round: claim.round - 1 }, basis, key, carry);
  }

  /** @param {Claim} claim before the decision @param {Basis} basis @param {Bytes} key @param {Carry} [carry] @returns {Promise<Decision>} */
  async #decide(claim, { opened, paid, earlier }, key, carry) {
    const { plan, schedule } = this.#paper;
    const { deductible, outOfPocketMax: most, filingDays } = plan.terms;
    const left = {
      deductible: Math.max(0, deductible - (carry?.deductible ?? 0)),
      outOfPocketMax: typeof most === "number" ? Math.max(0, most - (carry?.outOfPocket ?? 0)) : undefined,
    };
    const isLate = Math.floor(claim.submitted / 86_400) > opened.until + filingDays;
    const rules = {
      terms: { ...plan.terms, ...left },
      schedule: JSON.parse(schedule),
      isInNetwork: plan.network.includes(claim.provider),
      isLate,
      authorised: opened.authorised,
    };
    const before = added(paid, earlier, -1);
    const salt = async (/** @type {string} */ of) =>
      idOf(await hmac(key, [`carecord-decision-${of}-v1`, claim.plan, claim.id, bigEndian(claim.round, 4)]));
    const outcome = {
      salt: await salt("outcome"),
      claim: claim.id,
      round: claim.round + 1,
      ...adjudicate(rules, opened.lines, before),
    };
    const decision = { outcome, paid: { salt: await salt("accumulators"), ...added(before, outcome, 1) } };
    this.#known
      .set(await commitment("outcome", outcome), decision)
      .set(await commitment("accumulators", decision.paid), decision);
    return decision;
  }

  /** @param {Claim} claim @returns {Promise<Opened>} */
  async #read(claim) {
    const sealed = object(jsonIn(textOf((await this.#me.records.open(claim.record, "HPAYMT")).content)));
    if ((await commitment("claim", text(sealed.lines))) !== claim.lines)
      throw untrusted("the lines are not those of the claim on the ledger");
    /** @type {{ from: number, until: number, lines: Line[] }} */
    const { from, until, lines } = JSON.parse(text(sealed.lines));
    const tag = (/** @type {unknown} */ code) => tagOf(this.#paper.tagKey, text(code));
    const items = list(sealed.items);
    const tagged = items.map(async (it) => [
      await tag(it[0]),
      await Promise.all(Object.values(object(it[1])).map(tag)),
      it[2],
    ]);
    if (
      JSON.stringify(await Promise.all(tagged)) !== JSON.stringify(lines.map((it) => [it.tag, it.diagnoses, it.charge]))
    )
      throw untrusted("the lines are not those of the sealed claim");
    const told = list(sealed.authorised).map(({ salt, tag }) => ({ salt: text(salt), tag: text(tag) }));
    const coded = lines.map((line, at) => ({ ...line, code: text(items[at][0]) }));
    const year = new Date(86_400_000 * from).getUTCFullYear();
    return {
      text: text(sealed.lines),
      year,
      from,
      until,
      lines: coded,
      ...(await this.#authorised(claim, told, until)),
    };
  }

  /** What a claim refers to, and the tags of what was permitted in time. @param {Claim} claim @param {Authorised[]} told @param {number} last day */
  async #authorised(claim, told, last) {
    const commitments = await Promise.all(told.map((it) => commitment("authorisation", it)));
    const asked = await Promise.all(claim.authorisations.map((id) => this.#me.contracts.claims.authorisation(id)));
    const services = asked.map((it) => told[commitments.indexOf(it.service)]);
    if (!services.every(Boolean)) throw untrusted("the claim refers to an authorisation whose service was not shown");
    if (asked.some((it) => !it.decision))
      throw new CarecordError("CR-CLI-002", "the claim refers to an authorisation that is not answered yet", {
        class: "FAILED_PRECONDITION",
      });
    const holds = (/** @type {number} */ at) => asked[at].decision === "permit" && last <= Number(asked[at].until);
    return { services, authorised: services.filter((_, at) => holds(at)).map((it) => it.tag) };
  }

  /** What the member has paid in other circles, the newest first. @param {Claim} claim @param {number} year */
  async #carried({ enrolment }, year) {
    const agreed = this.#paper.circle ? (await this.#me.contracts.claims.carried(enrolment)).agreed : [];
    return agreed.filter((it) => it.year === year).reverse();
  }

  /** The one to decide under comes first. */
  async #keys() {
    const own = await Promise.all(this.#me.keys.map((key) => this.#me.secret("decisions", key)));
    return this.#me.decisions ? [this.#me.decisions, ...own] : own;
  }
}

/** @param {Paid | undefined} sums @param {Paid | undefined} more @param {1 | -1} sign @returns {Paid} */
const added = (sums, more, sign) => ({
  deductible: (sums?.deductible ?? 0) + sign * (more?.deductible ?? 0),
  outOfPocket: (sums?.outOfPocket ?? 0) + sign * (more?.outOfPocket ?? 0),
});
