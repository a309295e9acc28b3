// Writes an enrolment and claims with the contract functions of earlier releases, as their clients did.

import { bigEndian, hex, randomId, utf8 } from "../src/bytes.js";
import { today } from "../src/claims/days.js";
import { privately } from "../src/claims/keys.js";
import { commitment, recordTag, tagOf } from "../src/claims/opening.js";
import { atPlan } from "../src/claims/plan.js";
import { hmac } from "../src/crypto/hash.js";

/** One claim for each charge. Only the first is decided. */
export async function storedEarlier({ clerk, doctor, member }, paper, charges) {
  const [insurer, hospital] = [atPlan(clerk, paper).contracts.claims, atPlan(doctor, paper)];
  const [secret, period, sides] = [
    { secret: randomId() },
    { from: today(clerk), until: today(clerk) },
    [clerk.org, doctor.org],
  ];
  const enrolment = await insurer.enroll({
    id: randomId(),
    plan: paper.plan.id,
    member: member.id,
    secret: await commitment("member", secret),
    ...period,
  });
  const filed = [];
  for (const charge of charges) {
    const line = { tag: await tagOf(paper.tagKey, `s|${charge}`), diagnoses: [], charge, units: 1, minutes: 0 };
    const lines = JSON.stringify({ salt: randomId(), ...period, lines: [line] });
    const content = utf8(JSON.stringify({ items: [[`s|${charge}`, [], charge]], lines, authorised: [] }));
    const record = await hospital.records.add(content, { patient: member.id, tags: [await recordTag(clerk.org)] });
    const claim = {
      id: randomId(),
      enrolment: enrolment.id,
      record: record.id,
      lines: await commitment("claim", lines),
      authorisations: [],
    };
    await hospital.contracts.claims.submit(claim, privately({ claim: lines, member: secret }, sides));
    filed.push({ id: claim.id, lines });
  }
  const [{ id, lines }] = filed;
  const salt = async (of) =>
    hex(await hmac(clerk.decisions, [`carecord-decision-${of}-v1`, paper.plan.id, id, bigEndian(0, 4)])).slice(0, 32);
  const salts = { outcome: await salt("outcome"), accumulators: await salt("accumulators") };
  const decided = await insurer.adjudicate(
    id,
    privately({ claim: lines, schedule: paper.schedule, salts, authorisations: [] }, sides),
  );
  return { plan: { ...paper, members: { [member.id]: { enrolment, secret } } }, decided };
}
