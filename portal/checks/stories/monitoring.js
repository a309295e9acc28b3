// A patient links a device, sees its readings, its alerts and what is missing, and unlinks it.

import assert from "node:assert/strict";
import { base64, bigEndian, framed, hex, random, randomId, unhex, utf8 } from "../../../sdk/javascript/src/bytes.js";
import { sha256 } from "../../../sdk/javascript/src/crypto/hash.js";
import { newUser, share } from "../people.js";
import { seesRow } from "./cast.js";

const PERIOD_MS = 15_000;

export async function monitoring(stage) {
  const cast = { stage, clock: Date.now() - 600_000 };
  for (const role of ["patient", "device", "practitioner"]) cast[role] = await newUser(stage, `pulse-${role}`, role);
  cast.visitor = await stage.visitor("pulse-patient");
  for (const step of [linking, readings, missing, paging, unlinking]) await step(cast);
}

async function linking(cast) {
  const [{ visitor }, { run }] = [cast, cast.stage.net];
  await visitor.go("#/monitoring");
  await visitor.submit("Link a device", { device: "pulse-practitioner" }, "Link device");
  await visitor.sees("No devices linked", "no device with this name");
  await visitor.fill({ device: "Pulse-Device" });
  await visitor.click("Link device");
  await visitor.sees("Waiting for the device");
  cast.link = (await run("monitor", "list", "--as", "pulse-patient")).devices[0].id;
  await run("monitor", "accept", cast.link, "--as", "pulse-device");
  await visitor.go("#/monitoring");
  await visitor.sees("No readings yet");
}

async function readings(cast) {
  const { visitor, patient, practitioner, device, link } = cast;
  await send(cast, [68, 71]);
  const { seq, leaves } = await send(cast, [96, 163]);
  await send(cast, [88, 74], { gap: "taken-off" });
  const [grantee, until] = [{ subject: practitioner.id }, Math.floor(Date.now() / 1000) + 86_400];
  await patient.contracts.consent.grant({
    id: randomId(),
    grantee,
    verbs: ["submit", "notify"],
    purposes: ["TREAT"],
    until,
  });
  const { cid, commitment } = await patient.records.add(utf8("Heart rate above 140"));
  const { rule } = await practitioner.contracts.telemetry.setRule({
    id: randomId(),
    link,
    cid,
    commitment,
    severity: "critical",
  });
  const proof = { seq, index: 1, leaf: hex(leaves[1]), path: [hex(leaves[0])] };
  await device.contracts.telemetry.raiseAlert({ id: randomId(), rule: rule.id, ...proof });
  await visitor.go("#/monitoring");
  await seesRow(visitor, "Critical", "Heart rate: 163 /min", "Not yet acknowledged");
  await visitor.unfold("Show as a table");
  await seesRow(visitor, "163 /min", "Triggered an alert");
  assert.match(await visitor.page.locator(".figure").textContent(), /^74 \/min/);
  assert.equal(await visitor.page.getByRole("img", { name: "Heart rate" }).locator("circle").count(), 6);
  await visitor.unfold("Breaks in recording");
  await visitor.sees("was not worn");
  await visitor.shot("monitoring");
  const doctor = await cast.stage.visitor("pulse-practitioner");
  await doctor.go("#/inbox");
  await doctor.sees("Reading not available");
  await share(patient, practitioner);
  await doctor.click("Refresh");
  await doctor.sees("Heart rate: 163 /min");
  await doctor.shot("inbox-alert");
  await doctor.click("Acknowledge", "Critical");
  await doctor.sees("No open alerts.");
}

async function missing(cast) {
  await send(cast, [70, 70], { record: await cast.patient.records.add(utf8("a vendor's own format")) });
  await cast.patient.records.erase((await send(cast, [41, 42])).record.id);
  await cast.visitor.go("#/monitoring");
  await cast.visitor.unfold("Missing readings");
  await cast.visitor.sees(
    "cannot be shown: 4",
    "cannot display",
    "removed since",
    "Acknowledged by pulse-practitioner",
  );
  await cast.visitor.misses("42 /min");
}

/** After 100 more batches, the first five are on an earlier page. */
async function paging(cast) {
  const { record } = await send(cast, [60, 61], { period: 100 });
  for (let count = 1; count < 100; count++) await send(cast, [60, 61], { period: 100, record });
  await cast.visitor.go("#/monitoring");
  await cast.visitor.sees("61 /min");
  await cast.visitor.misses("cannot be shown");
  await cast.visitor.click("Earlier readings");
  await cast.visitor.sees(/^163 \/min$/, "cannot be shown: 4", "Later readings");
}

async function unlinking(cast) {
  await cast.visitor.click("Unlink");
  await cast.visitor.sees("No longer linked", /^163 \/min$/);
  await assert.rejects(send(cast, [70, 70]), { code: "CR-CC-050" });
}

/** Stores two samples as the patient's software does, and anchors them as the device does. */
async function send(cast, values, { gap, record, period = PERIOD_MS } = {}) {
  const from = cast.clock + (gap ? PERIOD_MS : 0);
  cast.clock = from + 2 * period;
  const observation = {
    resourceType: "Observation",
    code: { coding: [{ system: "http://loinc.org", code: "8867-4" }] },
    valueSampledData: { origin: { value: 0, unit: "/min" }, period, dimensions: 1, data: values.join(" ") },
  };
  const stored = record ?? (await cast.patient.records.add(utf8(JSON.stringify(observation))));
  const leaves = await Promise.all(
    values.map((it, at) => sha256([Uint8Array.of(0), random(16), bigEndian(from + at * period, 8), bigEndian(it, 8)])),
  );
  const root = hex(await sha256([Uint8Array.of(1), ...leaves]));
  const seq = await anchor(cast.device, {
    link: cast.link,
    from,
    to: cast.clock,
    samples: 2,
    root,
    cid: stored.cid,
    gap,
  });
  return { seq, leaves, record: stored };
}

async function anchor({ contracts, gateway }, batch) {
  const { link, from, to, samples, root, cid, gap = "" } = batch;
  const { tip } = await contracts.telemetry.getLink(link);
  const seq = tip.seq + 1;
  const head = ["carecord-telemetry-batch-v1", gateway.transport.channel, link, bigEndian(seq, 8), unhex(tip.hash)];
  const body = [bigEndian(from, 8), bigEndian(to, 8), bigEndian(samples, 4), unhex(root), cid, gap];
  const signature = base64(await gateway.identity.key.sign(framed([...head, ...body])));
  await contracts.telemetry.anchor({ ...batch, seq, prevHash: tip.hash, signature });
  return seq;
}
