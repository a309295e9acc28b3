// An insurer's day: node day.js NETWORK CLERK PLAN. It can be killed at any point, and started again.

import { type Claim, connect } from "carecord/insurer";

const [network, user, plan] = process.argv.slice(2);
const { claims, payments, events } = await connect({ network, user, plans: [plan] });

async function settle(some: Claim[]): Promise<void> {
  const due: Claim[] = [];
  for (const claim of some) {
    const bill = await claims.open(claim);
    if ((await claims.propose(claim)).totals.insurer > 100_000_000) {
      console.error(`${claim.id} with ${bill.lines.length} lines waits for a person`);
      continue;
    }
    console.log(JSON.stringify(await claims.decide(claim)));
    // A flag says that the patient has not signed for the visit, say. This insurer pays all the same.
    due.push(await claims.clear(claim));
  }
  for (const { total } of await payments.remit(due, { idempotencyKey: "the day's" })) console.error(`paid ${total}`);
}

const news = await events(["ClaimChanged"], { checkpoint: "checkpoint.json" });
await settle([...(await claims.unpaid()), ...(await claims.waiting())]);
for await (const { payload } of news) {
  const claim = await claims.get(`${payload.claim}`);
  if (claim && claim.status !== "adjudicated") await settle([claim]);
}
