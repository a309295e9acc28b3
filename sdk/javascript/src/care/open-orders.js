// What speaks against the orders of a chart that are still open.

import { Allergens, objection } from "./allergens.js";
import { compared } from "./comparison.js";
import { forbids, Services } from "./services.js";
import { whenOf } from "./when.js";

/** @import { Pair } from "./comparison.js" */
/** @import { Fact } from "./facts.js" */
/** @import { Finding } from "./model.js" */

/** Whether its source says that it is in force. @param {Fact} order */
const isRunning = ({ plain, status }) => plain.phase === "current" && status !== "on hold";

/** An alert needs a running order, and an entry that certainly names it. Everything else is compared. @param {Fact[]} facts */
export function reviewOrders(facts) {
  /** @type {Finding[]} */
  const alerts = [];
  /** @type {Pair[]} */
  const pairs = [];
  /** @param {Fact} order @param {Fact[]} certain @param {(Fact | undefined)[]} possible */
  const review = (order, certain, possible) => {
    const proven = isRunning(order) ? certain : [];
    for (const against of proven) alerts.push(objection(order, against));
    const others = possible.flatMap((it) => (it && !proven.includes(it) ? [it] : []));
    if (others.length) pairs.push(compared([order], others));
  };
  const open = facts.filter((it) => it.mayApply);
  const allergens = Allergens.current(facts);
  const stopped = Allergens.stopped(facts);
  for (const drug of open.filter((it) => it.type === "MedicationRequest" || it.type === "MedicationStatement"))
    review(drug, allergens.naming(drug), [...allergens.matching(drug), ...stopped.naming(drug)]);
  const tests = open.filter((it) => it.type === "ServiceRequest" && !forbids(it));
  const services = new Services(tests.length ? facts : []);
  for (const test of tests) {
    const forbidding = services.forbidding(test);
    review(test, forbidding ? [forbidding] : [], [services.mayForbid(test), services.repeated(test, orderedAt(test))]);
  }
  return { alerts, pairs };
}

/** When it was recorded, or else last changed. @param {Fact} order */
function orderedAt(order) {
  const recorded = order.plain.sources.flatMap((it) => whenOf(it.date ?? "")?.[0] ?? []);
  const times = recorded.length ? recorded : order.items.map((it) => it.changed());
  return times.reduce((one, other) => Math.max(one, other));
}
