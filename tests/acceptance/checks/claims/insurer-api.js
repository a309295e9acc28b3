// What the checks of the insurer's API share: the service, and the example program that is generated from its .proto file.

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { fileClaim, readPlans } from "../../../../sdk/javascript/src/claims/index.js";
import { fromFolder } from "../../../../sdk/javascript/src/node/index.js";
import { commands } from "../../../../sdk/javascript/test/network.js";
import { CPT } from "./support.js";

/** @typedef {import("./support.js").Office} Office */

const SOURCE = `${import.meta.dirname}/../../../../sdk/insurer-api`;
const DAY_MS = 86_400_000;
export const CLERK = "insurer-clerk";
export const BORN = "1961-04-12";

/** @param {number} days From today. */
export const day = (days) => new Date(Date.now() + days * DAY_MS).toISOString().slice(0, 10);

export class Service {
  /** @param {Office} office @param {string[]} plans @param {string} name Of its state directory. */
  constructor(office, plans, name = "service") {
    this.office = office;
    this.state = `${office.root}/${name}`;
    this.options = [...plans.flatMap((plan) => ["--plan", plan]), "--state", this.state, "--as", CLERK];
    this.tokenFile = `${this.state}/${CLERK}.token`;
  }

  /** Each start takes a free port. @param {string[]} more Options. */
  async start(...more) {
    const { dir, root, program } = this.office;
    this.process = commands(dir, root, program).start(
      "insurer-api",
      "serve",
      "--listen",
      "127.0.0.1:0",
      ...this.options,
      ...more,
    );
    this.url = (await this.process.next()).url;
    this.token = readFileSync(this.tokenFile, "utf8");
    return this;
  }

  kill = () => this.process.kill();

  /** Returns the status and the JSON of the answer. @param {string} method @param {object} request */
  async post(method, request, token = this.token) {
    const options = { method: "POST", headers: { authorization: `Bearer ${token}` }, body: JSON.stringify(request) };
    const response = await fetch(`${this.url}/carecord.insurer.v1.Insurer/${method}`, options);
    return { status: response.status, ...(await response.json()) };
  }

  /** @param {string} method @param {object} request */
  async call(method, request = {}) {
    const { status, ...answer } = await this.post(method, request);
    if (status !== 200) throw new Error(`${method}: ${answer.code}: ${answer.message}`);
    return answer;
  }

  /** All entries of a list. @param {string} method @param {string} field @param {object} request */
  async all(method, field, request = {}) {
    const page = await this.call(method, request);
    const rest = page.nextPageToken ? await this.all(method, field, { ...request, pageToken: page.nextPageToken }) : [];
    return [...page[field], ...rest];
  }
}

/** The example program. Its path has only the generated code. */
export class Program {
  /** @param {Office} office @param {Service} service */
  static async generate({ root }, service) {
    const program = Object.assign(new Program(), { service, generated: `${root}/generated`, bank: `${root}/bank` });
    for (const directory of [program.generated, program.bank]) mkdirSync(directory);
    const out = [`--python_out=${program.generated}`, `--grpc_python_out=${program.generated}`];
    await promisify(execFile)(process.env.PYTHON, ["-m", "grpc_tools.protoc", `-I${SOURCE}`, ...out, "insurer.proto"]);
    return program;
  }

  /** `ended` fails unless the program succeeds or is killed. @param {string[]} args */
  start(...args) {
    const { url, tokenFile } = this.service;
    const env = { PYTHONPATH: this.generated, PYTHONDONTWRITEBYTECODE: "1" };
    const child = spawn(
      process.env.PYTHON,
      [`${SOURCE}/examples/adjudicator.py`, new URL(url).host, tokenFile, ...args],
      { env },
    );
    const errors = child.stderr.toArray();
    const ended = once(child, "exit").then(async ([code]) => {
      if (code) throw new Error(`adjudicator.py ${args[0]}: ${(await errors).join("").slice(-600)}`);
      return code === 0;
    });
    return { steps: createInterface(child.stdout), ended, kill: () => child.kill("SIGKILL") };
  }

  /** @param {string[]} args */
  run = (...args) => this.start(...args).ended;

  /** The cents that the bank has received, by reference. */
  transfers() {
    const references = readdirSync(this.bank).filter((name) => !name.startsWith("."));
    return new Map(references.map((name) => [name, Number.parseInt(readFileSync(`${this.bank}/${name}`, "utf8"), 10)]));
  }
}

/** @param {Office} office @param {string} name @param {string} options Returns the file of a new plan that pays in USD. */
export async function plan(office, name, options = "--external") {
  const file = `${office.root}/${name}.json`;
  await office.text(`claim plan --hospital HospitalA --currency USD ${options} --out ${file} --as ${CLERK}`);
  return file;
}

/** Files visits of 150.00 for new members, 100 for each. @param {Office} office @param {string} planFile @param {string[]} members */
export async function fileVisits(office, planFile, members) {
  const [paper] = readPlans(readFileSync(planFile, "utf8"));
  for (const member of members)
    await office.insure(member, `--plan ${planFile} --from ${day(-200)} --until ${day(200)} --member-number ${member}`);
  await office.text("circle enter doctor-a --with Insurer");
  const doctor = await fromFolder(office.dir, "doctor-a");
  const fileAll = async (member) => {
    const { id } = await fromFolder(office.dir, member);
    for (let visit = 1; visit <= 100; visit++) {
      const items = [{ code: `${CPT}|99213`, charge: 15_000 }];
      await fileClaim(doctor, paper, id, { number: `${member}-${visit}`, day: day(-visit), items });
    }
  };
  await Promise.all(members.map(fileAll));
}
