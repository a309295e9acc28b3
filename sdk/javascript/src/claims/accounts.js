// A person has one account in each circle. No transaction spans circles, so the clerk's client carries the totals.

import { CarecordError, hasCode, invalid } from "../error.js";
import { grouped } from "../health/chart.js";
import { STATE } from "../health/refusals.js";
import { attempt } from "../wire/patience.js";
import { adopt } from "./adoption.js";
import { channelOf, keysFrom } from "./clerk.js";
import { privately } from "./keys.js";

/** @import { MemberAccount } from "../health/model.js" */
/** @import { Person } from "../health/person.js" */
/** @import { Clerk } from "./clerk.js" */
/** @typedef {{ plan: string, patient: string }} Member */
/** @typedef {MemberAccount & { there: Person }} Account */

const NOT_ENTERED = "CR-CC-022";

/** The member's account, followed by the same person's other accounts. @param {Clerk} clerk @param {Member} member @returns {Promise<Account[]>} */
export async function accountsOf(clerk, member) {
  const there = clerk.at(member.plan);
  const own = { ...(await there.contracts.claims.account(member.patient, await clerk.options(member))), there };
  const channels = await clerk.channels();
  if (!channels && own.groups.length)
    throw invalid(
      "this member may have accounts in other circles",
      "connect on the main channel, or give the option `circles`",
    );
  const isOther = (/** @type {Account} */ it) => it.patient !== own.patient || channelOf(it.there) !== channelOf(there);
  // Links are transitive, so an account that is found can name further groups.
  for (let { groups } = own; ; ) {
    const found = (await Promise.all((channels ?? []).map((it) => usage(clerk, it, own.patient, groups)))).flat();
    const known = [...new Set([...groups, ...found.flatMap((it) => it.groups)])];
    if (known.length === groups.length) return [own, ...found.filter(isOther)];
    groups = known;
  }
}

/** @param {Clerk} clerk @param {Person} there @param {string} patient @param {string[]} groups @returns {Promise<Account[]>} */
async function usage(clerk, there, patient, groups) {
  const secrets = [...(await clerk.secrets()), ...clerk.plansAt(there).map((it) => it.tagKey)];
  const options = privately({ groups, keys: [await keysFrom(secrets, there, patient)] });
  try {
    return (await there.contracts.claims.usage(options)).map((it) => ({ ...it, there }));
  } catch (error) {
    if (!hasCode(error, NOT_ENTERED)) throw error;
    if (!groups.length) return [];
    const hint = "the member may have used the deductible there. Run `carecord circle enter` for this clerk";
    throw new CarecordError(NOT_ENTERED, `the clerk is not entered in ${channelOf(there)}`, {
      class: "PERMISSION_DENIED",
      hint,
    });
  }
}

/** What the person's other accounts have used. Undefined if there are none. @param {Clerk} clerk @param {Member} member */
export async function usedElsewhere(clerk, member) {
  let [, ...others] = await accountsOf(clerk, member);
  const unadopted = others.filter((it) => it.needsAdoption);
  for (const { there, patient } of unadopted) await adopt(clerk, there, patient);
  if (unadopted.length) [, ...others] = await accountsOf(clerk, member);
  if (others.some((it) => it.needsAdoption)) {
    const hint = "give that plan's file, as the clerk who decided, or run `carecord claim adjudicate --books FILE`";
    throw new CarecordError(STATE, "this member's earlier decisions at another hospital cannot be read", {
      class: "FAILED_PRECONDITION",
      hint,
    });
  }
  return others.length ? sumOf(others.flatMap((it) => it.years)) : undefined;
}

/** By year, so that a hospital's peer does not learn how many other accounts there are. @param {MemberAccount["years"]} years */
function sumOf(years) {
  const used = grouped(
    years.filter((it) => it.deductible || it.outOfPocket),
    (it) => `${it.yearStart} ${it.currency}`,
  );
  return [...used]
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .map(([, parts]) =>
      parts.reduce((sum, it) => ({
        ...it,
        deductible: sum.deductible + it.deductible,
        outOfPocket: sum.outOfPocket + it.outOfPocket,
      })),
    );
}

/**
 * Tells each account what the others have used. Only eligibility depends on this, and it says when it was updated.
 * So an unreachable circle is left for the next time.
 * @param {Clerk} clerk @param {Member} member
 */
export async function shareTotals(clerk, member) {
  const accounts = (await attempt(() => accountsOf(clerk, member))) ?? [];
  for (const account of accounts) {
    const elsewhere = sumOf(accounts.filter((it) => it !== account).flatMap((it) => it.years));
    if (accounts.length > 1 && JSON.stringify(elsewhere) !== JSON.stringify(sumOf(account.elsewhere)))
      await attempt(() => update(clerk, account, { elsewhere }));
  }
}

/** @param {Clerk} clerk @param {Account} account @param {object} change */
async function update(clerk, { there, patient, groups }, change) {
  const { claims } = there.contracts;
  const { keys } = await keysFrom(await clerk.secrets(), there, patient);
  const [cover] = await claims.coverage(patient);
  const endorsers = clerk.endorsers((await claims.planDetails(cover.plan)).plan.network);
  const transient = { keys: [{ patient, keys: [...groups.slice(0, 1), ...keys] }], account: change };
  await claims.updateAccount(patient, privately(transient, endorsers));
}
