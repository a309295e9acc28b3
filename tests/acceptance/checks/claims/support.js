// What the scripts of the group `claims` share: a network, commands as one line, and claims as FHIR.

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { commands } from "../../../../sdk/javascript/test/network.js";

export const CPT = "http://www.ama-assn.org/go/cpt";
export const ICD = "http://hl7.org/fhir/sid/icd-10-cm";
const DAY_MS = 86_400_000;

/** @typedef {{code: string, from: string, charge: number, until?: string, units?: number, system?: string, modifier?: string, diagnosis?: string}} Item */
/** @typedef {{number: string, items: Item[], replaces?: string, otherPayer?: number, status?: string}} Bill */

/** A demo network in a temporary directory, which also holds the files of its commands. */
export class Office {
  root = mkdtempSync(`${tmpdir()}/carecord-claims-`);
  dir = `${this.root}/net`;
  program = process.env.CARECORD_BIN;
  #files = 0;

  /** @param {string} line A command whose arguments have no spaces. */
  text = (line) => commands(this.dir, this.root, this.program).text(...line.trim().split(/\s+/));

  /** @param {string} line */
  run = async (line) => JSON.parse(await this.text(line));

  /** @param {string} content Returns the path of a new file with it. */
  file(content) {
    const path = `${this.root}/file-${this.#files++}`;
    writeFileSync(path, content);
    return path;
  }

  /** Starts the network with a doctor and a clerk who has money. */
  async up() {
    await this.text("network up --demo --detach");
    for (const user of ["doctor-a", "insurer-clerk"]) await this.text(`identity register ${user}`);
    for (const motion of ["begin", "issue 10000000 --to insurer-clerk"]) {
      await this.text(`money ${motion} --out motion --as registrar-a`);
      await this.text("money agree motion --as registrar-b");
    }
  }

  /** @param {string} member @param {string} options Of `claim enroll`. */
  async insure(member, options) {
    await this.text(`identity register ${member} --organisation HospitalA --role patient`);
    await this.text(`claim enroll ${member} ${options} --as insurer-clerk`);
    await this.text(`consent grant --to insurer-clerk --purpose HPAYMT --as ${member}`);
  }

  /** @param {Bill} bill @param {string} options Returns the claim's header. */
  async submit(bill, options) {
    const { claims } = await this.run(
      `claim submit ${this.file(JSON.stringify(bundle(bill)))} ${options} --as doctor-a`,
    );
    return claims[0];
  }
}

/**
 * Runs `work` with an office, and removes the network afterwards.
 * @template T @param {(office: Office) => Promise<T>} work
 */
export async function withOffice(work) {
  const office = new Office();
  try {
    return await work(office);
  } finally {
    await office.text("network down");
    rmSync(office.root, { recursive: true });
  }
}

/** @param {string} figure @param {string[]} wrong Prints the line that the acceptance program reads. */
export const report = (figure, wrong) => console.log(JSON.stringify({ figure, wrong }));

/** @param {string} date Returns days since 1970. */
export const dayOf = (date) => Date.parse(date) / DAY_MS;

/** @param {Bill} bill */
function bundle({ number, items, replaces, otherPayer, status = "active" }) {
  const money = (cents) => ({ value: cents / 100, currency: "USD" });
  const concept = (code, system = CPT) => ({ coding: [{ system, code }] });
  const identifier = (value) => ({ system: "https://hospital.example/claims", value });
  const common = { status, use: "claim", patient: { reference: "Patient/1" } };
  const claim = {
    ...common,
    resourceType: "Claim",
    id: number,
    identifier: [identifier(number)],
    billablePeriod: { start: items[0].from, end: items.at(-1).until ?? items.at(-1).from },
    total: money(items.reduce((sum, it) => sum + it.charge, 0)),
    item: items.map((it, at) => ({
      sequence: at + 1,
      productOrService: concept(it.code, it.system),
      modifier: it.modifier && [concept(it.modifier)],
      diagnosisSequence: it.diagnosis && [1],
      servicedPeriod: { start: it.from, end: it.until ?? it.from },
      quantity: { value: it.units ?? 1 },
      net: money(it.charge),
    })),
  };
  const [resources, diagnosis] = [[claim], items.find((it) => it.diagnosis)?.diagnosis];
  if (diagnosis) claim.diagnosis = [{ sequence: 1, diagnosisCodeableConcept: concept(diagnosis, ICD) }];
  if (replaces) {
    const relationship = concept("prior", "http://terminology.hl7.org/CodeSystem/ex-relatedclaimrelationship");
    claim.related = [{ relationship, reference: identifier(replaces) }];
  }
  if (otherPayer) {
    claim.insurance = [
      {
        sequence: 1,
        focal: false,
        coverage: { reference: "Coverage/first" },
        claimResponse: { reference: "ClaimResponse/first" },
      },
      { sequence: 2, focal: true, coverage: { reference: "Coverage/second" } },
    ];
    const payment = { type: { text: "complete" }, amount: money(otherPayer) };
    resources.push({ ...common, resourceType: "ClaimResponse", id: "first", outcome: "complete", payment });
  }
  return { resourceType: "Bundle", type: "collection", entry: resources.map((resource) => ({ resource })) };
}
