// An insurer's day: node day.js NETWORK CLERK PLAN. It can be killed at any point, and started again.

import { CarecordError, type Claim, connect } from "carecord/insurer";

const [network, user, plan] = process.argv.slice(2);
const { claims, payments, events } = await connect({ network, user, plans: [plan] });

async function settle(some: Claim[]): Promise<void> {
  const due: Claim[] = [];
  for (const claim of some) {
    try {
      if ((await claims.preview(claim)).totals.insurer > 100_000_000) {
        console.error(`${claim.id} waits for a person`);
        continue;
      }
      console.log(JSON.stringify(await claims.decide(claim)));
      // A flag says that the patient has not signed for the visit, say. This insurer pays all the same.
      due.push(await claims.clear(claim));
    } catch (error) {
      if (!(error instanceof CarecordError)) throw error;
      console.error(`${claim.id} failed: ${error.code} ${error.message}`);
    }
  }
  const { done, failed, held } = await payments.pay(due, { idempotencyKey: "the day's" });
  for (const { remittance } of done) console.error(`paid ${remittance.total}`);
  for (const { item, error } of [...failed, ...held]) console.error(`${item} is not paid: ${error.message}`);
}

const news = await events(["ClaimChanged"], { checkpoint: "checkpoint.json" });
const work = async () => settle([...(await claims.unpaid()), ...(await claims.waiting())]);
await work();
for await (const { payload } of news) {
  const claim = await claims.get(`${payload.claim}`);
  if (claim && (claim.status !== "adjudicated" || claim.remitted !== claim.outcome)) await work();
}
