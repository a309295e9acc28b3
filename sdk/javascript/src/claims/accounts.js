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
  return withGroups(clerk, [own], own.groups);
}

/** These accounts, followed by those in the groups. @param {Clerk} clerk @param {Account[]} given @param {string[]} first */
async function withGroups(clerk, given, first) {
  const channels = (await clerk.channels()) ?? [];
  const isNew = (/** @type {Account} */ it) =>
    given.every((old) => it.patient !== old.patient || channelOf(it.there) !== channelOf(old.there));
  // Links are transitive, so an account that is found can name further groups.
  for (let groups = [...new Set(first)]; ;) {
    const found = (await Promise.all(channels.map((it) => usage(clerk, it, given[0].patient, groups)))).flat();
    const known = [...new Set([...groups, ...found.flatMap((it) => it.groups)])];
    if (known.length === groups.length) return [...given, ...found.filter(isNew)];
    groups = known;
  }
}

/** The person's accounts, and those of the whole family if there is one. @param {Clerk} clerk @param {Member} member */
async function householdOf(clerk, member) {
  const own = await accountsOf(clerk, member);
  const keys = (await Promise.all(own.map((it) => familyOf(clerk, it)))).flatMap((it) => it?.keys ?? []);
  return { own, family: keys.length ? await withGroups(clerk, own, keys) : undefined };
}

/** @param {Clerk} clerk @param {Account} account */
async function familyOf(clerk, { there, patient, groups }) {
  const { keys } = groups.length ? { keys: groups.slice(0, 1) } : await readKeys(clerk, there, patient);
  return there.contracts.claims.family(patient, privately({ keys: [{ patient, keys }] }));
}

/** The sums of all accounts that are not linked to this one, directly or through others. @param {Account[]} family @param {Account} own */
function usedByRelatives(family, own) {
  const same = new Set([own]);
  for (const known of same)
    for (const it of family)
      if (it.patient === known.patient || it.groups.some((group) => known.groups.includes(group))) same.add(it);
  return sumOf(family.filter((it) => !same.has(it)).flatMap((it) => it.years));
}

/** The sums of a person's other accounts. The last account of a group may have old sums to replace. @param {Account[]} all @param {Account} own */
const usedElsewhere = (all, own) =>
  all.length > 1 || (own.groups.length && own.elsewhere.length)
    ? sumOf(all.filter((it) => it !== own).flatMap((it) => it.years))
    : undefined;

/** @param {Clerk} clerk @param {Person} there @param {string} patient */
const readKeys = async (clerk, there, patient) =>
  keysFrom([...(await clerk.secrets()), ...clerk.plansAt(there).map((it) => it.tagKey)], there, patient);

/** @param {Clerk} clerk @param {Person} there @param {string} patient @param {string[]} groups @returns {Promise<Account[]>} */
async function usage(clerk, there, patient, groups) {
  const options = privately({ groups, keys: [await readKeys(clerk, there, patient)] });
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

/** What the person's other accounts and relatives have used, as transient fields. @param {Clerk} clerk @param {Member} member */
export async function otherUsage(clerk, member) {
  let { own, family } = await householdOf(clerk, member);
  const unadopted = () => (family ?? own).slice(1).filter((it) => it.needsAdoption);
  for (const { there, patient } of unadopted()) await adopt(clerk, there, patient);
  if (unadopted().length) ({ own, family } = await householdOf(clerk, member));
  if (unadopted().length) {
    const hint = "give that plan's file, as the clerk who decided, or run `carecord claim adjudicate --books FILE`";
    throw new CarecordError(STATE, "this member's earlier decisions at another hospital cannot be read", {
      class: "FAILED_PRECONDITION",
      hint,
    });
  }
  return { elsewhere: usedElsewhere(own, own[0]), relatives: family && usedByRelatives(family, own[0]) };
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

/** No new decision depends on this, so an unreachable circle is left for the next time. @param {Clerk} clerk @param {Member} member */
export const shareTotals = (clerk, member) => attempt(() => sendTotals(clerk, member));

/** Tells each account of a person and their family what the others have used. @param {Clerk} clerk @param {Member} member */
export async function sendTotals(clerk, member) {
  const { own, family = [] } = await householdOf(clerk, member);
  for (const account of own) {
    const elsewhere = usedElsewhere(own, account);
    if (elsewhere && JSON.stringify(elsewhere) !== JSON.stringify(sumOf(account.elsewhere)))
      await update(clerk, account, { account: { elsewhere } });
  }
  for (const account of family) {
    const [relatives, stored] = [usedByRelatives(family, account), (await familyOf(clerk, account))?.relatives];
    if (!stored || JSON.stringify(relatives) !== JSON.stringify(sumOf(stored)))
      await update(clerk, account, { relatives });
  }
}

/** @param {Clerk} clerk @param {Account} account @param {object} fields */
async function update(clerk, { there, patient, groups }, fields) {
  const { claims } = there.contracts;
  const { keys } = await keysFrom(await clerk.secrets(), there, patient);
  const [cover] = await claims.coverage(patient);
  const endorsers = clerk.endorsers((await claims.planDetails(cover.plan)).plan.network);
  const transient = { keys: [{ patient, keys: [...groups.slice(0, 1), ...keys] }], account: {}, ...fields };
  await claims.updateAccount(patient, privately(transient, endorsers));
}
