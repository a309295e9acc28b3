// insurer-api-speed: the time to decide 1,000 claims through the service, against that of `claim adjudicate` on the same network.

import { CLERK, fileVisits, Program, plan, Service } from "./claims/insurer-api.js";
import { report, withOffice } from "./claims/support.js";

const RATIO_MAX = 1.5;
/** The two take turns, so that a change in the machine's load meets both. */
const ROUNDS = 5;
const MEMBERS_PER_ROUND = 2;
const CLAIMS = ROUNDS * MEMBERS_PER_ROUND * 100;

async function seconds(work) {
  const begun = performance.now();
  await work();
  return (performance.now() - begun) / 1000;
}

const { byCommand, byService, decided } = await withOffice(async (office) => {
  await office.up();
  const [computed, external] = [await plan(office, "computed", "--share 20"), await plan(office, "external")];
  const service = await new Service(office, [external]).start();
  const totals = { byCommand: 0, byService: 0, decided: 0 };
  try {
    const program = await Program.generate(office, service);
    for (let round = 0; round < ROUNDS; round++) {
      const members = (kind) => Array.from({ length: MEMBERS_PER_ROUND }, (_, number) => `${kind}-${round}-${number}`);
      await fileVisits(office, computed, members("computed"));
      await fileVisits(office, external, members("external"));
      totals.byCommand += await seconds(async () => {
        totals.decided += (await office.run(`claim adjudicate --plan ${computed} --as ${CLERK}`)).decisions.length;
      });
      totals.byService += await seconds(() => program.run("decide"));
    }
    totals.decided += (await service.all("ListClaims", "claims")).filter(
      (claim) => claim.state === "ADJUDICATED",
    ).length;
    return totals;
  } finally {
    await service.kill();
  }
});
const ratio = byService / byCommand;
const wrong = [
  ratio > RATIO_MAX && "the service is too slow",
  decided !== 2 * CLAIMS && `${decided} claims are decided`,
];
report(
  `${ratio.toFixed(2)} times: ${byService.toFixed(0)} s through the service, ${byCommand.toFixed(0)} s by command`,
  wrong.filter(Boolean),
);
