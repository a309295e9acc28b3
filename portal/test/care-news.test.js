// What the feed and Messages say about a hospital's appointments, its referrals, and the gaps in what it sent.

import assert from "node:assert/strict";
import { test } from "node:test";
import "./rendered.js";

const { gapNews, hasUnreadRecords } = await import("../web/app/feed/gaps.js");
const { appointmentNews, appointmentReminders } = await import("../web/app/feed/visits.js");
const { appointmentsOf, whenWritten } = await import("../web/app/health/appointments.js");
const { chartFrom } = await import("../web/app/health/model.js");
const { isHospitalReferral, referralFacts, referralState } = await import("../web/app/requests/hospital-referrals.js");
const { withTimes } = await import("../web/app/visits/moves.js");

const NOW = Date.parse("2027-01-09T12:00") / 1000;

async function healthWith(resources, more = []) {
  const author = { id: "1".repeat(32), organisation: "Hospital", role: "practitioner" };
  const content = { resourceType: "Bundle", type: "collection", entry: resources.map((resource) => ({ resource })) };
  const records = [{ id: "1".repeat(32), content }, ...more].map((record) => ({ stored: NOW, author, ...record }));
  const chart = await chartFrom({ patient: "2".repeat(32), records }, {});
  return { chart, me: { now: () => NOW }, byId: new Map(), overLimit: 0 };
}

const visit = (id, start, status = "booked") => ({ resourceType: "Appointment", id, description: id, start, status });

test("a visit has its weekday, unless it has no day", () => {
  assert.equal(whenWritten("2027-01-26T10:00:00"), "Tuesday, 26 Jan 2027, 10:00");
  assert.equal(whenWritten("2027-01-26"), "Tuesday, 26 Jan 2027");
  assert.equal(whenWritten("2027-01"), "Jan 2027");
  assert.equal(whenWritten("2027-02-30"), "2027-02-30");
});

test("only a firm visit of the next three days has a reminder, and cancelled visits come last", async () => {
  const health = await healthWith([
    visit("over", "2027-01-09T08:00:00"),
    visit("dropped", "2027-01-10T08:00:00", "cancelled"),
    visit("suggested", "2027-01-10T09:00:00", "proposed"),
    visit("soon", "2027-01-11T10:00:00"),
    visit("later", "2027-01-13T10:00:00"),
  ]);
  const titles = appointmentReminders(health).map(({ title }) => title);
  assert.deepEqual(titles, ["Reminder: your visit on Monday, 11 Jan 2027, 10:00"]);
  assert.equal(appointmentsOf(health).at(-1).statusCode, "cancelled");
});

test("a visit has moved only if its time is another one", async () => {
  const at = async (start) => appointmentsOf(await healthWith([visit("clinic", start)]));
  const earlierAfter = async (...starts) => {
    let times = {};
    for (const start of starts) times = withTimes(times, await at(start));
    return Object.values(times)[0].earlier;
  };
  assert.equal(await earlierAfter("2027-01-20T10:00:00Z", "2027-01-20T11:00:00+01:00"), undefined);
  assert.equal(await earlierAfter("2027-01-20", "2027-01-20T10:00:00Z"), undefined);
  const earlier = await earlierAfter("2027-01-20T10:00:00", "2027-01-26T10:00:00", "2027-01-26T10:00:00");
  const { title, details } = appointmentNews((await at("2027-01-26T10:00:00"))[0], true, earlier);
  assert.match(title, /^Moved: .* is now on Tuesday, 26 Jan 2027, 10:00$/);
  assert.equal(details[0], "Moved from Wednesday, 20 Jan 2027, 10:00");
});

test("a gap in the source is news, and a record that does not open is a failure to read", async () => {
  const letter = {
    resourceType: "DocumentReference",
    status: "current",
    content: [{ attachment: { url: "https://ehr.example/Binary/1" } }],
  };
  const lacking = await healthWith([letter]);
  assert.deepEqual([hasUnreadRecords(lacking), gapNews(lacking).length], [false, 1]);
  const failing = await healthWith([], [{ id: "3".repeat(32), unopened: "CR-VLT-001" }]);
  assert.deepEqual([hasUnreadRecords(failing), gapNews(failing).length], [true, 0]);
});

test("a hospital's referral has its receiver, its state and what came of it", async () => {
  const order = (id, text, more) => ({
    resourceType: "ServiceRequest",
    id,
    status: "active",
    intent: "order",
    code: { text },
    ...more,
  });
  const health = await healthWith([
    order("blood", "Full blood count"),
    order("kidney", "Ambulatory referral to Nephrology", { performer: [{ display: "Dr. Kidney" }] }),
    order("heart", "Cardiology", { category: [{ coding: [{ system: "http://snomed.info/sct", code: "3457005" }] }] }),
    order("eye", "Referral to eye clinic", { status: "revoked" }),
    { ...visit("clinic", "2027-01-26T10:00:00"), basedOn: [{ reference: "ServiceRequest/heart" }] },
    { resourceType: "Task", id: "task", status: "accepted", focus: { reference: "ServiceRequest/heart" } },
  ]);
  const lines = health.chart.other
    .filter((entry) => isHospitalReferral(health, entry))
    .map((entry) => [entry.name, referralState(entry)[0], ...referralFacts(health, entry)].filter(Boolean).join(" | "));
  assert.deepEqual(lines.sort(), [
    "Ambulatory referral to Nephrology | Ordered | To Dr. Kidney | The hospital has not said whether it was accepted.",
    "Cardiology | Ordered | The receiver is not recorded. | Visit: Tuesday, 26 Jan 2027, 10:00 (booked) | Progress: accepted",
    "Referral to eye clinic | Cancelled | The receiver is not recorded.",
  ]);
});
