// Claims lie in circles of one insurer and one hospital; a person is entered in one when they first have to do with it.

import { fileText } from "./forms.js";
import { download } from "./parts.js";
import { readPrivate, updatePrivate } from "./private-store.js";
import { t } from "./texts.js";
import { Mistake } from "./trouble.js";

/** @import { Typed } from "./forms.js" */
/** @import { Paper } from "./sdk/claims.js" */
/** @import { Session } from "./session.js" */

const PLANS = "plans";

/** Those of the own organisation, each with its other member and the caller in it. @param {Session} me */
export function circlesOf(me) {
  const { names } = me.portal.network;
  return me.directory.circles.map(({ channel, members }) => {
    const orgs = Object.keys(names).filter((org) => members.includes(names[org]));
    return {
      channel,
      members: orgs,
      other: orgs.find((org) => org !== me.person.org) ?? "",
      person: me.person.inCircle(channel, orgs),
    };
  });
}

/** @param {Session} me @param {string} channel */
export async function enter(me, channel) {
  await me.learnNames();
  const circle = circlesOf(me).find((it) => it.channel === channel);
  if (!circle) throw new Mistake(t("Your organisation is not connected to this plan. Contact your operator."));
  await me.ask("enter", { id: me.id, circle: channel });
  await circle.person.registerKey();
  return circle.person;
}

/** A patient learns a circle's name by entering it. @param {Session} me @param {string} org its other member's MSP id */
export const enterWith = async (me, org) =>
  enter(me, await me.ask("enter", { id: me.id, with: me.portal.network.names[org] }));

/** What the caller may list in a circle; nothing where they are not entered. @template T @param {Promise<T[]>} listing */
export const ifEntered = (listing) =>
  listing.catch((error) => (error.code === "CR-CC-022" ? /** @type {T[]} */ ([]) : Promise.reject(error)));

/** Keeps the parts that concern the own organisation. @param {Session} me @param {Typed} typed */
export async function loadPlans(me, typed) {
  const { readPlans } = await import("./sdk/claims.js");
  const own = readPlans(await fileText(typed, "plan")).filter(({ plan }) =>
    [plan.insurer, ...plan.network].includes(me.person.org),
  );
  if (!own.length) throw new Mistake(t("This plan belongs to another organisation."));
  for (const paper of own) {
    if (paper.circle) await enter(me, paper.circle);
    await keepPlan(me, paper);
  }
}

/** An older file takes no member away. @param {Paper[]} plans @param {Paper} paper */
function withPlan(plans, paper) {
  const known = plans.find((it) => it.plan.id === paper.plan.id);
  const members = [known, paper]
    .flatMap((it) => Object.entries(it?.members ?? {}))
    .sort((a, b) => a[1].enrolment.until - b[1].enrolment.until);
  return [{ ...paper, members: Object.fromEntries(members) }, ...plans.filter((it) => it !== known)];
}

/** On this device and, encrypted, in the account. @param {Session} me @param {Paper} paper */
export async function keepPlan(me, paper) {
  await me.remember({ plans: withPlan(me.kept.plans ?? [], paper) });
  // After a failure, `syncPlans` tries again. A plan that is too large stays on this device only.
  await updatePrivate(me, PLANS, (stored = []) => withPlan(stored, paper)).catch(() => {});
}

/** Gives this device the account's plans, and the account those that only this device has. @param {Session} me */
export async function syncPlans(me) {
  /** @type {Paper[]} */
  const stored = (await readPrivate(me, PLANS).catch(() => undefined)) ?? [];
  const own = me.kept.plans ?? [];
  const lacking = own.filter((it) => !stored.some(({ plan }) => plan.id === it.plan.id));
  const plans = stored.reduceRight(withPlan, own);
  if (JSON.stringify(plans) !== JSON.stringify(own)) await me.remember({ plans });
  for (const paper of lacking) await updatePrivate(me, PLANS, (old = []) => withPlan(old, paper)).catch(() => {});
}

/** @param {Paper} paper */
export const savePlan = (paper) => download(`plan-${paper.plan.id.slice(0, 8)}.json`, JSON.stringify(paper, null, 2));

/** `system|code`, as claims and plans name a service. @param {string} typed */
export function serviceCode(typed) {
  const code = /^\d{6,18}$/.test(typed) ? `http://snomed.info/sct|${typed}` : typed.replace(/\s*\|\s*/, "|");
  if (!/^\S+\|\S+$/.test(code)) throw new Mistake(t("Enter a SNOMED CT code, or another code as system|code."));
  return code;
}
