// Enrolment, renewal, plan changes and termination. Each change can be repeated.

import { randomId } from "../bytes.js";
import { CarecordError, invalid } from "../error.js";
import { all } from "../health/contracts.js";
import { unlessAbsent } from "../health/refusals.js";
import { accountsOf, shareTotals } from "./accounts.js";
import { isAbout } from "./batch.js";
import { Clerk } from "./clerk.js";
import { dayNumber, today } from "./days.js";
import { groupKey, privately } from "./keys.js";
import { commitment } from "./opening.js";
import { secretOf } from "./plan.js";
import { eligibility } from "./queries.js";

/** @import { CoverChange } from "../health/model.js" */
/** @import { Person } from "../health/person.js" */
/** @import { Member } from "./accounts.js" */
/** @import { Day } from "./days.js" */
/** @import { Paper } from "./plan.js" */
/** @typedef {Pick<CoverChange, "action" | "from" | "until">} Change */

/**
 * Covers a member at one hospital, around today. It extends cover under this plan, and replaces cover under another plan of the insurer.
 * A plan change is reported to `onWarning`. It is refused for a member who is linked across hospitals.
 * Returns the plan with the member added, which only programs of earlier releases need.
 * @param {Person} me @param {Paper} paper @param {string} patient
 * @param {{ back?: number, days?: number, onWarning?: (text: string) => void }} [cover] @returns {Promise<Paper>}
 */
export async function enroll(me, paper, patient, { back = 0, days = 365, onWarning = console.warn } = {}) {
  const [clerk, member] = [new Clerk(me, { plans: [paper] }), { plan: paper.plan.id, patient }];
  const [from, until] = [today(me) - back, today(me) + days];
  const covers = (await clerk.at(member.plan).contracts.claims.coverage(patient).catch(unlessAbsent)) ?? [];
  const linked = covers.length > 0 && (await isLinked(clerk, member));
  if (linked && covers.some((it) => it.plan !== member.plan && it.from <= until && it.until >= from))
    throw invalid(
      "this would change the member's plan at only one of their hospitals",
      "use `members.changePlan`, which changes it at all of them",
    );
  const { enrolment, previousPlan } = await setCover(clerk, member, { action: "extend", from, until });
  if (previousPlan) onWarning(`this is a plan change: plan ${member.plan} replaces plan ${previousPlan}`);
  if (linked)
    onWarning("the member's cover at other hospitals is unchanged. `members.renew` extends it at all of them");
  const secret = { secret: await secretOf(me, paper, patient) };
  return { ...paper, members: { ...paper.members, [patient]: { enrolment, secret } } };
}

/** Whether the same person is a patient of another hospital too. @param {Clerk} clerk @param {Member} member */
async function isLinked(clerk, member) {
  const accounts = await accountsOf(clerk, member).catch((error) =>
    // Outside a circle, cover can be set without a key that opens the account.
    isAbout(error, "/keys") && !clerk.plan(member.plan).circle ? undefined : unlessAbsent(error),
  );
  return (accounts ?? []).some((it) => it.patient !== member.patient);
}

export class Members {
  #clerk;
  #plan;

  /** @param {Clerk} clerk @param {string} plan the default for new members */
  constructor(clerk, plan) {
    this.#clerk = clerk;
    this.#plan = plan;
  }

  /** The periods of cover under a plan. */
  list = (plan = this.#plan) => all(this.#clerk.at(plan).contracts.claims.members, plan);

  /** A member's number and accumulators. @param {string} patient */
  account = async (patient, plan = this.#plan) =>
    this.#clerk.at(plan).contracts.claims.account(patient, await this.#clerk.options({ plan, patient }));

  /**
   * Overlapping cover is refused. Patients with the same member number share one deductible.
   * @param {string} patient @param {Day} from @param {Day} until @param {{ memberNumber?: string, plan?: string }} [options]
   */
  async enrol(patient, from, until, { memberNumber, plan = this.#plan } = {}) {
    const clerk = this.#clerk;
    const member = { patient, plan: await this.#partFor(plan, patient) };
    const { enrolment } = await setCover(
      clerk,
      member,
      { action: "enrol", from: dayNumber(from), until: dayNumber(until) },
      memberNumber?.trim(),
    );
    await shareTotals(clerk, member);
    return { enrolment, previousPlan: null, linked: [] };
  }

  /** Extends the latest cover. What is used of the deductible stays used. @param {string} patient @param {Day} until */
  renew = async (patient, until) => this.#changeAll(patient, { action: "renew", until: dayNumber(until) });

  /** @param {string} patient @param {string} plan its id @param {Day} from */
  changePlan = async (patient, plan, from) =>
    this.#changeAll(patient, { action: "changePlan", from: dayNumber(from) }, plan);

  /** Returns the patients whose cover has ended. Claims for later days are reopened by the next run. @param {string} patient @param {Day} lastDay */
  terminate = async (patient, lastDay) => [
    patient,
    ...(await this.#changeAll(patient, { action: "terminate", until: dayNumber(lastDay) })).linked,
  ];

  /** Records that these patients, one at each hospital, are the same person. @param {string[]} patients */
  async link(patients) {
    const clerk = this.#clerk;
    if (new Set(patients).size < 2) throw invalid("linking needs at least two patients");
    const members = await Promise.all(patients.map((it) => this.#find(it)));
    const groups = [await groupKey((await clerk.secrets())[0], `${patients.toSorted()}`)];
    for (const it of members)
      await clerk
        .at(it.plan)
        .contracts.claims.updateAccount(it.patient, await clerk.options(it, { account: { groups } }));
    await shareTotals(clerk, members[0]);
  }

  /** @param {string} patient @param {Day} [day] today by default */
  async eligibility(patient, day) {
    const member = (await this.#latest(patient)) ?? { patient, plan: await this.#partFor(this.#plan, patient) };
    await shareTotals(this.#clerk, member);
    return eligibility(this.#clerk.me, this.#clerk.plan(member.plan), patient, day);
  }

  /** Changes all of the person's accounts. Nothing is sent if a plan file is missing. @param {string} patient @param {Change} change @param {string} [target] the new plan */
  async #changeAll(patient, change, target) {
    const clerk = this.#clerk;
    const members = [];
    for (const { there, patient: id } of await accountsOf(clerk, await this.#find(patient))) {
      const cover = (await there.contracts.claims.coverage(id)).at(-1);
      if (cover)
        members.push({ patient: id, plan: target ? await this.#partFor(target, id) : clerk.plan(cover.plan).plan.id });
    }
    const results = [];
    for (const member of members) results.push(await setCover(clerk, member, change));
    const [{ enrolment, previousPlan = null }] = results;
    return { enrolment, previousPlan, linked: members.slice(1).map((it) => it.patient) };
  }

  /** The part of a plan for the patient's hospital. @param {string} plan @param {string} patient */
  async #partFor(plan, patient) {
    const { msp } = await this.#clerk.me.contracts.identity.get(patient);
    const part = this.#clerk.partsOf(plan).find((it) => !it.circle || it.plan.network.includes(msp));
    if (part) return part.plan.id;
    throw invalid(
      `no plan file has plan ${plan} for ${msp}`,
      "use a plan that includes each of the member's hospitals",
    );
  }

  /** @param {string} patient @returns {Promise<Member | undefined>} */
  async #latest(patient) {
    const { plans, at } = this.#clerk;
    const byChannel = new Map(Array.from(plans.values(), (it) => [it.circle, at(it.plan.id)]));
    const lists = Array.from(byChannel.values(), (it) => it.contracts.claims.coverage(patient).catch(unlessAbsent));
    const covers = (await Promise.all(lists)).flatMap((it) => it ?? []).filter((it) => plans.has(it.plan));
    const [latest] = covers.sort((one, other) => other.until - one.until);
    return latest && { patient, plan: latest.plan };
  }

  /** @param {string} patient */
  async #find(patient) {
    const member = await this.#latest(patient);
    if (member) return member;
    const hint = "enrol the patient, or give the file of their plan";
    throw new CarecordError("CR-CLI-002", "the patient is not a member of these plans", { class: "NOT_FOUND", hint });
  }
}

/** @param {Clerk} clerk @param {Member} member @param {Change} change @param {string} [memberNumber] */
async function setCover(clerk, member, change, memberNumber) {
  const [paper, { claims }] = [clerk.plan(member.plan), clerk.at(member.plan).contracts];
  const secret = await commitment("member", { secret: await secretOf(clerk.me, paper, member.patient) });
  const request = { ...member, ...change, id: randomId(), secret };
  // Outside a circle, private input needs extra endorsers. Without them, the first claim creates the account.
  const isKeyless = !paper.circle && !clerk.witnesses.length && !memberNumber;
  if (isKeyless || change.action === "terminate") return claims.setCover(request, privately({}));
  return claims.setCover(
    request,
    await clerk.options(member, { account: await numbering(clerk, member, memberNumber) }),
  );
}

/** The member number with its group keys under this plan. @param {Clerk} clerk @param {Member} member @param {string} [given] */
async function numbering(clerk, member, given) {
  const [{ tagKey, circle }, { claims }] = [clerk.plan(member.plan), clerk.at(member.plan).contracts];
  const stored = (await claims.account(member.patient, await clerk.options(member)).catch(unlessAbsent))?.memberNumber;
  if (given && stored && given !== stored)
    throw invalid("the patient has another member number", "leave the number out");
  const memberNumber = given || stored;
  if (!memberNumber) return undefined;
  const groups = await Promise.all([tagKey, ...(await clerk.secrets())].map((it) => groupKey(it, memberNumber)));
  // A family often shares a policy number, but not a deductible.
  if (!stored && circle && (await claims.usage(privately({ groups }))).some((it) => it.patient !== member.patient))
    throw invalid("another patient of this hospital has this member number", "give each person their own number");
  return { memberNumber, groups };
}
