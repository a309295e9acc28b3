// Polls skip the home channels on which a clinician has nothing, and still find the first patient there.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Portal, utf8 } from "../../sdk/javascript/src/index.js";
import { fromFolder } from "../../sdk/javascript/src/node/index.js";
import { network } from "../../sdk/javascript/test/network.js";
import { eventually } from "../../sdk/javascript/test/waiting.js";
import { pollingContracts } from "../web/app/polling.js";
import { recentCharts } from "../web/app/recent.js";
import { signedIn } from "./polling-clinician.js";

const net = await network("doctor-a");
after(net.down);
await net.run("home", "create", "HospitalB", "--witness", "Insurer,Research");
const portal = await Portal.at(net.url);
let distantRequests = 0;
const doctor = await signedIn(net.dir, portal, "doctor-a", (bytes) => {
  distantRequests += Number(bytes.includes("-home-") && bytes.includes("records:ListRecentCharts"));
});
const terms = { verbs: ["read"], purposes: ["TREAT"], until: Math.floor(Date.now() / 1000) + 86_400 };

async function patientOf(name, hospital) {
  await net.run("identity", "register", name, "--organisation", hospital, "--role", "patient");
  const patient = await fromFolder(net.dir, name);
  await patient.records.add(utf8("letter"));
  return patient;
}

const polledOwners = async ({ session }) =>
  (await recentCharts(session, 0, await pollingContracts(session))).map((chart) => chart.owner);

test("a poll skips a distant channel until the clinician has a patient there, and other lists never do", async () => {
  const distant = await patientOf("distant", "HospitalB");
  assert.equal(await doctor.hasNews(), false);
  assert.equal(distantRequests, 0);

  const grant = await distant.consent.give({ grantee: { subject: doctor.id }, ...terms });
  assert.deepEqual(
    (await recentCharts(doctor.session)).map((chart) => chart.owner),
    [distant.id],
  );
  await distant.records.add(utf8("another letter"));
  await eventually(doctor.hasNews);

  await distant.consent.revoke(grant);
  const isSkipped = async () => {
    distantRequests = 0;
    await doctor.hasNews();
    return distantRequests === 0;
  };
  await eventually(isSkipped);
});

test("a patient who moves to a skipped channel is in every poll", async () => {
  const moving = await patientOf("moving", "HospitalA");
  await moving.consent.give({ grantee: { subject: doctor.id }, ...terms });
  const contracts = await pollingContracts(doctor.session);
  assert.deepEqual(await polledOwners(doctor), [moving.id]);
  await net.run("home", "approve-move", "moving", "--to", "HospitalB", "--as", "registrar-a");
  await net.run("home", "move", "moving", "--to", "HospitalB");
  const charts = await recentCharts(doctor.session, 0, contracts);
  assert.deepEqual(
    charts.map((chart) => chart.owner),
    [moving.id],
  );
});

test("the portal refuses a permission that its user has not signed", async () => {
  const forged = { until: doctor.session.now() + 60, signature: "AAAA" };
  await assert.rejects(doctor.session.ask("skippable", forged), { code: "CR-POR-001" });
});
