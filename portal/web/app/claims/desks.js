// An insurer's plans, ready for work.

import { circlesOf, enter } from "../circles.js";
import { Desk } from "../sdk/claims.js";
import { t } from "../texts.js";

/** @import { Person } from "../sdk.js" */
/** @import { Session } from "../session.js" */

/** Kept until a plan is added, because each has the records that it has opened. @type {WeakMap<object, Desk[]>} */
const known = new WeakMap();

/** @param {Session} me */
export function desksOf(me) {
  const plans = me.kept.plans ?? [];
  const desks = known.get(plans) ?? open(me, plans);
  known.set(plans, desks);
  return desks;
}

/** None without the plan's file. @param {Session} me @param {string} plan */
export const deskOf = (me, plan) => desksOf(me).find((it) => it.paper.plan.id === plan);

/** An insurer is not told names, so a member is called by their member number. @param {Session} me @param {string} plan @param {string} patient */
export async function memberName(me, plan, patient) {
  const number = (
    await deskOf(me, plan)
      ?.members.account(patient)
      .catch(() => undefined)
  )?.memberNumber;
  if (number) me.labels[patient] = t("Member {number}", { number });
  return me.nameOf(patient);
}

/** @param {Session} me @param {NonNullable<Session["kept"]["plans"]>} plans */
function open(me, plans) {
  const entered = new Set(plans.map((it) => it.circle));
  // A member can have used the deductible in any circle.
  const join = async (/** @type {{ channel: string, person: Person }} */ { channel, person }) => {
    if (!entered.has(channel)) await person.contracts.identity.me().catch(() => enter(me, channel));
    entered.add(channel);
    return person;
  };
  const circles = () => Promise.all(circlesOf(me).map(join));
  return plans.map((it) => new Desk(me.person, it, [], { plans, circles }));
}
