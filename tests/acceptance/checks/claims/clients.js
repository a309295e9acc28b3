// The clients of `claims-clients`. Each decides a claim, and returns the decided lines as it shows them.

import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { portalClerk } from "../../../../portal/checks/claims-clerk.js";
import { fileClaim, readPlans } from "../../../../sdk/javascript/src/claims/index.js";
import { fromFolder } from "../../../../sdk/javascript/src/node/index.js";
import { connect } from "../../../../sdk/javascript/src/node/insurer/index.js";
import { Service } from "./insurer-api.js";
import { CPT, dayOf, ICD } from "./support.js";

/** @typedef {import("./support.js").Office} Office */
/** @typedef {{id: string, plan: string}} Claim */
/** @typedef {{decide(claim: Claim): Promise<{lines: object[]}>, file?: typeof fileWithJavaScript, close?(): unknown}} Client */

const CLERK = "insurer-clerk";
const here = import.meta.dirname;

/**
 * A client without `file` gets its claims from `claim submit`.
 * @type {Record<string, (office: Office, plans: string[]) => Client | Promise<Client>>}
 */
export const CLIENTS = {
  commands: (office, plans) => ({
    async decide({ id }) {
      const { decisions } = await office.run(`claim adjudicate --plan ${plans.join(" --plan ")} --as ${CLERK}`);
      return decisions.find((it) => it.claim === id);
    },
  }),
  rust: ({ dir }, plans) => child(process.env.CARECORD_ACCEPTANCE, "decide-claims", dir, CLERK, ...plans),
  python: ({ dir }, plans) =>
    child(`${here}/../../../../scripts/python.sh`, "run", `${here}/clerk.py`, dir, CLERK, ...plans),
  async javascript({ dir }, plans) {
    const { claims } = await connect({ network: dir, user: CLERK, plans });
    const decide = async ({ id }) => {
      const claim = (await claims.waiting()).find((it) => it.id === id);
      await claims.decide(claim);
      return claims.explanation(claim);
    };
    return { decide, file: fileWithJavaScript };
  },
  async service(office, plans) {
    const service = await new Service(office, plans).start();
    const decide = async ({ id }) => {
      const { revision } = (await service.all("ListClaims", "claims", { waiting: true })).find(
        (claim) => claim.id === id,
      );
      await service.call("DecideClaim", { idempotencyKey: `${id}/${revision}`, claimId: id, revision });
      const { lines } = await service.call("GetClaim", { claimId: id });
      const shown = ({ shares: { insurer, member, writtenOff, otherPayer }, reasons }) => ({
        insurer: insurer.minorUnits,
        patient: member.minorUnits,
        writeOff: writtenOff.minorUnits,
        otherPayer: otherPayer.minorUnits,
        reasons,
      });
      return { lines: lines.map(shown) };
    };
    return { decide, close: service.kill };
  },
  async portal({ dir }, plans) {
    const clerk = await portalClerk(dir, CLERK);
    for (const plan of plans) await clerk.importPlan(plan);
    return { decide: ({ plan, id }) => clerk.decide(plan, id), file: fileWithJavaScript, close: () => clerk.close() };
  },
};

/** @param {string} program @param {string[]} args @returns {Client} */
function child(program, ...args) {
  const { stdin, stdout, stderr } = spawn(program, args);
  const [lines, errors] = [createInterface(stdout)[Symbol.asyncIterator](), stderr.toArray()];
  // A process that has ended is reported with its own message below.
  stdin.on("error", () => {});
  const decide = async ({ id }) => {
    stdin.write(`${id}\n`);
    const { value, done } = await lines.next();
    if (done) throw new Error((await errors).join(""));
    return JSON.parse(value);
  };
  return { decide, close: () => stdin.end() };
}

/** @param {Office} office @param {import("./support.js").Bill} bill @param {string} member @param {string} planFile */
async function fileWithJavaScript({ dir }, { number, items, replaces, otherPayer }, member, planFile) {
  const [doctor, patient] = await Promise.all(["doctor-a", member].map((user) => fromFolder(dir, user)));
  const item = ({ system = CPT, code, charge, units, from, until = from, modifier, diagnosis }) => ({
    code: `${system}|${code}`,
    charge,
    units,
    from: dayOf(from),
    until: dayOf(until),
    modifiers: modifier && [`${CPT}|${modifier}`],
    diagnoses: diagnosis && [`${ICD}|${diagnosis}`],
  });
  const bill = { number, replaces, items: items.map(item), otherPayer: otherPayer && { paid: otherPayer } };
  const [plan] = readPlans(readFileSync(planFile, "utf8"));
  return (await fileClaim(doctor, plan, patient.id, bill)).claim;
}
