// Moves claims that an earlier release wrote into the member's account. The contract recalculates their decisions.

import { bigEndian, unhex } from "../bytes.js";
import { hmac } from "../crypto/hash.js";
import { grouped } from "../health/chart.js";
import { isAbout } from "./batch.js";
import { idOf } from "./opening.js";

/** @import { Claim } from "../health/model.js" */
/** @import { Person } from "../health/person.js" */
/** @import { Clerk } from "./clerk.js" */

/** Repeats a call once, after adoption, if the contract asks for that. @template T @param {Clerk} clerk @param {{ plan: string, patient: string }} about @param {() => Promise<T>} call */
export const adopting = (clerk, { plan, patient }, call) =>
  call().catch(async (error) => {
    if (!isAbout(error, "/adopt")) throw error;
    await adopt(clerk, clerk.at(plan), patient);
    return call();
  });

/** A claim that cannot be adopted is reported by the call that needs it. @param {Clerk} clerk @param {Person} there @param {string} patient */
export async function adopt(clerk, there, patient) {
  const contract = there.contracts.claims;
  const unadopted = (await contract.unadopted(patient)).filter((it) => clerk.plans.has(it.plan));
  for (const [plan, claims] of grouped(unadopted, (it) => it.plan)) {
    const { schedule, billed } = clerk.plan(plan);
    const evidence = [];
    for (const claim of claims) evidence.push(await evidenceOf(clerk, claim));
    const { adoptions } = await contract.replay(
      patient,
      plan,
      billed,
      await clerk.options(claims[0], { schedule, evidence }),
    );
    for (const adoption of adoptions) {
      const provider = claims.find((it) => it.id === adoption.claim)?.provider;
      await contract.adopt(adoption.claim, await clerk.options({ plan, patient, provider }, { schedule, adoption }));
    }
  }
}

/** @param {Clerk} clerk @param {Claim} claim */
async function evidenceOf(clerk, claim) {
  // A damaged record must not block the member's other claims.
  const record = await clerk
    .openIfAllowed(claim)
    .catch((error) => (error.transient ? Promise.reject(error) : undefined));
  const keys = [...(await clerk.secrets()).map(unhex), ...(clerk.me.decisions ? [clerk.me.decisions] : [])];
  const salts = [];
  for (const key of keys)
    for (let round = 0; round < claim.round; round++)
      salts.push(idOf(await hmac(key, ["carecord-decision-outcome-v1", claim.plan, claim.id, bigEndian(round, 4)])));
  return { claim: claim.id, lines: record?.text, authorised: record?.authorised ?? [], outcomes: [], salts };
}
