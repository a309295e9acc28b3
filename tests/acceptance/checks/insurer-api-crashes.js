// insurer-api-crashes: two workers decide and pay 500 claims, while a worker or the service is killed in each kind of step.

import { setTimeout as sleep } from "node:timers/promises";
import { fileVisits, Program, plan, Service } from "./claims/insurer-api.js";
import { report, withOffice } from "./claims/support.js";

const STEPS = {
  decide: ["ListClaims", "GetClaim", "DecideClaim"],
  pay: ["RecordPayments", "ListPayments", "Transfer", "MarkPaymentSent"],
};
const ROUNDS = 5;
const CLAIMS = ROUNDS * 100;
/** What the example program pays for each visit, in cents. */
const PAID = 9_500;
/** How long after its start a step is interrupted, in each round. */
const DELAYS_MS = [0, 15, 40, 90, 200];
/** The steps and victims of all kills so far. */
const kills = [];

/** Runs two workers until both have finished without a kill. Each step's start can be the cue for one. */
async function work(program, delay, ...args) {
  const planned = STEPS[args[0]].flatMap((step) => [`${step} worker`, `${step} service`]);
  const workers = new Set();
  let killing;
  const kill = async (cue, worker) => {
    kills.push(cue);
    await sleep(delay);
    if (cue.endsWith("worker")) return worker.kill();
    await program.service.kill();
    await program.service.start();
    // The service has a new port.
    for (const other of workers) other.kill();
  };
  const keepWorking = async () => {
    for (let isDone = false; !isDone; await killing) {
      const worker = program.start(...args);
      workers.add(worker);
      worker.steps.on("line", (step) => {
        const position = killing ? -1 : planned.findIndex((cue) => cue.startsWith(`${step} `));
        if (position >= 0) killing = kill(planned.splice(position, 1)[0], worker).then(() => (killing = undefined));
      });
      isDone = await worker.ended;
      workers.delete(worker);
    }
  };
  await Promise.all([keepWorking(), keepWorking()]);
}

const [figure, wrong] = await withOffice(async (office) => {
  await office.up();
  const planFile = await plan(office, "gold");
  const service = await new Service(office, [planFile]).start();
  try {
    const program = await Program.generate(office, service);
    for (const [round, delay] of DELAYS_MS.entries()) {
      await fileVisits(office, planFile, [`member-${round}`]);
      await work(program, delay, "decide");
      await work(program, delay, "pay", `run ${round}`, program.bank);
    }
    const claims = await service.all("ListClaims", "claims");
    const decidedOnce = claims.filter((claim) => claim.state === "ADJUDICATED" && claim.revision === "1.1").length;
    const payments = await service.all("ListPayments", "payments");
    const lines = [];
    for (const { id } of payments) lines.push(...(await service.call("GetPayment", { paymentId: id })).claims);
    const isOnlyLine = (line) => lines.filter((other) => other.claimId === line.claimId).length === 1;
    const paidOnce = lines.filter((line) => Number(line.amount.minorUnits) === PAID && isOnlyLine(line)).length;
    const transfers = program.transfers();
    const transferred = [...transfers.values()].reduce((sum, cents) => sum + cents, 0);
    const isSent = (payment) => transfers.get(payment.reference) === Number(payment.amount.minorUnits);
    const spared = Object.values(STEPS)
      .flat()
      .flatMap((step) => [`${step} worker`, `${step} service`])
      .filter((cue) => !kills.includes(cue));
    const faults = [
      (claims.length !== CLAIMS || decidedOnce !== CLAIMS) && "a claim is not decided once",
      (lines.length !== CLAIMS || paidOnce !== CLAIMS) && "a claim is not paid once",
      (transferred !== CLAIMS * PAID || !payments.every(isSent)) && `the bank has received ${transferred} cents`,
      (await service.all("ListPayments", "payments", { unsent: true })).length > 0 && "a payment is not marked as sent",
      spared.length > 0 && `never killed: ${spared.join(", ")}`,
    ];
    const counts = `${decidedOnce} of ${CLAIMS} decided once, ${paidOnce} paid once, in ${transfers.size} transfers`;
    return [`${counts}, with ${kills.length} kills`, faults.filter(Boolean)];
  } finally {
    await service.kill();
  }
});
report(figure, wrong);
