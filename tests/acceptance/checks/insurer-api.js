// insurer-api: an insurer's own program works on an external plan, and the hospital and the member see what it decided.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { dirname } from "node:path";
import { promisify } from "node:util";
import { browser, Stage } from "../../../portal/checks/stage.js";
import { upload } from "../../../portal/checks/stories/cast.js";
import { askAuthorisation, readPlans } from "../../../sdk/javascript/src/claims/index.js";
import { fromFolder } from "../../../sdk/javascript/src/node/index.js";
import { commands } from "../../../sdk/javascript/test/network.js";
import { BORN, CLERK, day, Program, plan, Service } from "./claims/insurer-api.js";
import { CPT, report, withOffice } from "./claims/support.js";

const GUIDE = `${import.meta.dirname}/../../../docs/guides/insurer-api.md`;
const usd = (cents) => ({ minorUnits: `${cents}`, currency: "USD" });
const line = (code, daysAgo, charge) => ({ code, from: day(-daysAgo), charge });
const stated = (lines) =>
  lines.map(({ paid, adjustments, remarks }) =>
    [paid, ...adjustments.map(({ group, reason, amount }) => `${group}-${reason} ${amount}`), ...remarks].join(", "),
  );

/** Each step builds on those before it. */
const STEPS = {
  async "a member without an account is enrolled by their card"({ office, program, service, desk }) {
    const rows = [`M-1,${BORN},${day(-300)},${day(-120)}`, `M-1,${BORN},${day(-60)},${day(200)}`];
    await program.run("members", office.file(["id,born,from,until", ...rows].join("\n")));
    assert.equal((await service.call("GetMember", { memberId: "M-1" })).hasAccount, false);
    await office.text("identity register ann --organisation HospitalA --role patient");
    await office.text("consent grant --to Insurer --purpose HPAYMT --as ann");
    const ask = async (options) => (await office.run(`claim eligibility ann ${options} ${desk}`)).eligibility;
    assert.equal((await ask("--member-number M-1 --born 1961-12-04")).covered, false);
    assert.equal((await ask(`--member-number M-1 --born ${BORN}`)).desk.benefits.services[0].sharing.copay, 2500);
    assert.deepEqual(
      [(await ask(`--on ${day(-90)}`)).covered, (await ask(`--on ${day(-200)}`)).covered],
      [false, true],
    );
    const { hasAccount, member } = await service.call("GetMember", { memberId: "M-1" });
    assert.deepEqual([hasAccount, member.periods.length], [true, 2]);
  },

  async "the program answers prior authorisations"({ office, program, service, desk, planFile }) {
    await office.text(`claim ask cpt|99214 --patient ann --until ${day(30)} --out visit.request ${desk}`);
    const item = [{ productOrService: { coding: [{ system: CPT, code: "70551" }] }, servicedDate: day(3) }];
    const file = office.file(JSON.stringify({ resourceType: "Claim", id: "P", use: "preauthorization", item }));
    await office.text(`claim ask ${file} --patient ann --out scan.request ${desk}`);
    const [doctor, ann] = await Promise.all(["doctor-a", "ann"].map((user) => fromFolder(office.dir, user)));
    await askAuthorisation(doctor, readPlans(readFileSync(planFile, "utf8"))[0], ann.id, `${CPT}|15780`, {
      until: day(30),
    });
    const open = await service.all("ListAuthorisations", "authorisations");
    assert.deepEqual(open.map((request) => `${request.memberId} ${request.service}`).sort(), [
      `M-1 ${CPT}|15780`,
      `M-1 ${CPT}|70551`,
      `M-1 ${CPT}|99214`,
    ]);
    await program.run("decide");
    const answered = await office.text(`claim authorisations ann ${desk}`);
    assert.deepEqual([...new Set(answered.match(/"(permit|deny)"/g))].sort(), ['"deny"', '"permit"']);
    assert.deepEqual(await service.all("ListAuthorisations", "authorisations"), []);
  },

  async "the whole claim arrives, and an event announces it"(run) {
    const { office, service, planFile } = run;
    const { cursor } = await service.call("ListEvents");
    const items = [{ ...line("99214", 5, 25_000), modifier: "25", diagnosis: "M25.561" }, line("15780", 5, 7_000)];
    run.id = (await office.submit({ number: "A", items }, `--patient ann --plan ${planFile}`)).id;
    assert.deepEqual((await service.call("ListEvents", { cursor, waitSeconds: 30 })).events, [
      { kind: "CLAIM_CHANGED", id: run.id },
    ]);
    const claim = await service.call("GetClaim", { claimId: run.id });
    assert.deepEqual([claim.memberId, claim.claimNumber, claim.charge], ["M-1", "A", usd(32_000)]);
    assert.match(`${claim.lines[0].modifiers} ${claim.lines[0].diagnoses}`, /\|25 .*\|M25\.?561$/);
    assert.equal(JSON.parse(claim.original.json).billablePeriod.start, day(-5));
  },

  async "wrong requests are refused, and change nothing"({ office, service, id }) {
    const before = await service.call("GetClaim", { claimId: id });
    const lines = [{ paid: usd(25_000) }, { paid: usd(7_000) }];
    const request = { idempotencyKey: "wrong", claimId: id, revision: before.summary.revision, lines };
    const refusal = async (change, token) => {
      const { status, code } = await service.post("DecideClaim", { ...request, ...change }, token);
      return `${status} ${code}`;
    };
    assert.equal(await refusal({}, "a-token-that-nobody-has"), "401 CR-API-001");
    assert.equal(await refusal({}, ""), "401 CR-API-001");
    assert.match(await refusal({ lines: [lines[0], { paid: usd(6_999) }] }), /^400 CR-CC-/);
    assert.match(await refusal({ lines: [lines[0]] }), /^400 CR-CC-/);
    assert.match(await refusal({ lines: [lines[0], { paid: { ...usd(7_000), currency: "EUR" } }] }), /^400 /);
    assert.match(await refusal({ revision: "2.0" }), /^409 /);
    assert.match(await refusal({ idempotencyKey: "" }), /^400 /);
    assert.equal(await refusal({ revision: "0".repeat(1 << 20) }), "413 CR-API-004");
    assert.equal((await service.post("ListClaims", { pageSize: 101 })).code, "CR-API-004");
    const { held, decisions } = await office.run(
      `claim adjudicate ${service.options.slice(0, 2).join(" ")} --as ${CLERK}`,
    );
    assert.deepEqual([held.length, decisions.length], [1, 0]);
    const elsewhere = await new Service(office, [await plan(office, "other")], "other-service").start();
    const foreign = await elsewhere.post("DecideClaim", request).finally(elsewhere.kill);
    assert.equal(foreign.status, 404);
    assert.deepEqual(await service.call("GetClaim", { claimId: id }), before);
  },

  async "the hospital and the member see a partial denial"({ office, program, desk, id }) {
    await program.run("decide");
    for (const reader of [desk, "--as ann"]) {
      const shown = await office.run(`claim show ${id} ${reader}`);
      assert.deepEqual(stated(shown.stated), ["15500, CO-45 7000, PR-3 2500", "0, PR-96 7000, N130"]);
      const { insurer, patient, writeOff } = shown.explanation.totals;
      assert.deepEqual([insurer, patient, writeOff], [15_500, 9_500, 7_000]);
    }
    const log = await office.text("audit list --as ann");
    assert.ok(log.includes((await fromFolder(office.dir, CLERK)).id), "the member's log does not name the clerk");
  },

  async "so they do in the portal"({ office, planFile, id }) {
    const launched = await browser();
    try {
      const stage = new Stage(commands(office.dir), launched);
      const reasons = [
        /Not owed by the patient: 70\.00.USD .*CO-45/,
        /Owed by the patient: 70\.00.USD .*PR-96/,
        /N130/,
      ];
      const copay = [/Office visit/, /Copay 25\.00.USD/];
      const ann = await stage.visitor("ann");
      await (await ann.go(`#/bill/${id}`)).sees(...reasons);
      await (await ann.go("#/insurance")).sees(...copay);
      const doctor = await stage.visitor("doctor-a");
      await doctor.go(`#/billing/${(await fromFolder(office.dir, "ann")).id}`);
      await doctor.page.getByText("Import a plan file").click();
      await doctor.fill({ plan: upload(readFileSync(planFile)) });
      await doctor.click("Import");
      await doctor.sees(...copay);
      await (await doctor.click("Claim A")).sees(...reasons);
    } finally {
      await launched.close();
    }
  },

  async "a repeat is marked, and a reused key is refused"({ service, id }) {
    const { lines } = await service.call("GetClaim", { claimId: id });
    const request = {
      idempotencyKey: `${id}/1.0`,
      claimId: id,
      revision: "1.0",
      lines: lines.map(({ decision }) => decision),
    };
    assert.equal((await service.call("DecideClaim", request)).replayed, true);
    assert.equal((await service.call("DecideClaim", { ...request, idempotencyKey: "new" })).replayed, true);
    const other = { ...request, lines: [{ paid: usd(25_000) }, { paid: usd(7_000) }] };
    assert.equal((await service.post("DecideClaim", other)).code, "CR-API-002");
    assert.equal((await service.post("DecideClaim", { ...other, idempotencyKey: "newer" })).status, 409);
  },

  async "a correction and a second insurer are settled in a second remittance"({
    office,
    program,
    service,
    desk,
    planFile,
  }) {
    await program.run("pay", "first run", program.bank);
    const options = `--patient ann --plan ${planFile}`;
    await office.submit({ number: "A", items: [line("99213", 5, 15_000)] }, options);
    await office.submit({ number: "B", items: [line("70551", 2, 120_000)], otherPayer: 60_000 }, options);
    await program.run("decide");
    await program.run("pay", "second run", program.bank);
    await program.run("pay", "second run", program.bank);
    // A falls from 155.00 to 95.00. B is allowed 900.00, less the first insurer's 600.00 and the copay.
    assert.deepEqual([...program.transfers().values()].sort(), [15_500, 27_500 - 6_000]);
    assert.deepEqual(await service.all("ListPayments", "payments", { unsent: true }), []);
    const { replayed, payments } = await service.call("RecordPayments", { idempotencyKey: "second run" });
    const { claims } = await service.call("GetPayment", { paymentId: payments[0].id });
    assert.deepEqual(
      [replayed, claims.map((claim) => `${claim.claimNumber} ${claim.amount.minorUnits}`).sort()],
      [true, ["A -6000", "B 27500"]],
    );
    await office.text(`claim remittance --csv claims.csv ${desk}`);
    assert.match(readFileSync(`${office.root}/claims.csv`, "utf8"), /,3 45 96\r/);
    await office.text(`claim remittance --lines --csv lines.csv ${desk}`);
    const csv = readFileSync(`${office.root}/lines.csv`, "utf8");
    for (const expected of [/,99214-25,/, /,reversal,A,/, /,PR,96,70\.00/, /,OA,23,600\.00/, /,15780,N130/])
      assert.match(csv, expected);
  },

  async "a payment run that a hospital's outage interrupts is finished under its key"({
    office,
    program,
    service,
    planFile,
  }) {
    await office.submit({ number: "C", items: [line("99213", 1, 15_000)] }, `--patient ann --plan ${planFile}`);
    await program.run("decide");
    await office.text("network down --node hospital-a");
    const { status, retryable } = await service.post("RecordPayments", { idempotencyKey: "outage" });
    await office.text("network up --detach");
    assert.deepEqual([status, retryable], [503, true]);
    await program.run("pay", "outage", program.bank);
    assert.ok([...program.transfers().values()].includes(9_500));
  },

  async "an outage of the insurer's peer does not pass for a time without events"({ office, service }) {
    const { cursor } = await service.call("ListEvents");
    await office.text("network down --node insurer");
    const { status, retryable } = await service.post("ListEvents", { cursor, waitSeconds: 1 });
    await office.text("network up --detach");
    assert.deepEqual([status, retryable], [503, true]);
  },

  async "a card does not undo a termination by command"({ office, desk, planFile }) {
    await office.text(`claim terminate ann --last-day ${day(-1)} --plan ${planFile} --as ${CLERK}`);
    const { eligibility } = await office.run(`claim eligibility ann --member-number M-1 --born ${BORN} ${desk}`);
    assert.equal(eligibility.covered, false);
  },

  async "a member changes plans in one call"({ office, service, planFile }) {
    await service.kill();
    const both = await new Service(office, [planFile, await plan(office, "silver")]).start();
    try {
      const periods = [
        { plan: "gold", firstDay: day(-300), lastDay: day(10) },
        { plan: "silver", firstDay: day(11), lastDay: day(400) },
      ];
      await both.call("SetMember", { idempotencyKey: "move", member: { memberId: "M-1", birthDate: BORN, periods } });
      assert.deepEqual((await both.call("GetMember", { memberId: "M-1" })).member.periods, periods);
    } finally {
      await both.kill();
    }
  },
};

/** Runs the guide's blocks. With `tool` grpcurl, the block that is marked for this check replaces curl. */
async function followGuide(office, tool) {
  await office.text("network up --demo --detach");
  const blocks = [...readFileSync(GUIDE, "utf8").matchAll(/(?:<!-- (.*) -->\n)?```sh\n([^`]*)```/g)];
  const isRun = ([, mark]) => !mark || (tool === "grpcurl" && mark === "check: insurer-api");
  const script = [
    "trap 'kill $(jobs -p) 2>/dev/null || true' EXIT",
    ...blocks.filter(isRun).map((block) => block[2]),
  ].join("\n");
  const PATH = `${dirname(office.program)}:${process.env.GRPCURL_DIRECTORY}:${process.env.PATH}`;
  const env = { ...process.env, PATH, CARECORD_DIR: office.dir };
  const { stdout } = await promisify(execFile)("bash", ["-euo", "pipefail", "-c", script], { cwd: office.root, env });
  assert.match(stdout, /CO-45/);
  assert.match(stdout, /"minorUnits": "9500"/);
  assert.equal(stdout.includes("carecord.insurer.v1.Insurer.DecideClaim"), tool === "grpcurl");
}

const wrong = [];
let right = 0;
const count = (title, work) =>
  work.then(
    () => ++right,
    (error) => void wrong.push(`${title}: ${error.message}`.slice(0, 1500)),
  );
await withOffice(async (office) => {
  await office.up();
  const planFile = await plan(office, "gold");
  const service = await new Service(office, [planFile]).start();
  const run = {
    office,
    service,
    planFile,
    program: await Program.generate(office, service),
    desk: `--plan ${planFile} --as doctor-a`,
  };
  for (const [title, step] of Object.entries(STEPS)) if (!(await count(title, step(run)))) break;
  await service.kill();
});
const TOOLS = ["curl", "grpcurl"];
for (const tool of TOOLS)
  await count(
    `the guide with ${tool}`,
    withOffice((office) => followGuide(office, tool)),
  );
report(`${right} of ${Object.keys(STEPS).length + TOOLS.length} steps are right`, wrong);
