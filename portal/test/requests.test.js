// Every kind of request through its states, as the patient and the clinicians each compute them.

import assert from "node:assert/strict";
import { test } from "node:test";
import { ADDRESSEE, conversationsIn, KIND, parseMessage, RECORD_SYSTEM, STEP } from "../web/app/messages/format.js";
import { courseOnLedger, coursesInLog, letterIn, paired, referralTasks } from "../web/app/requests/referral-task.js";
import { DAY_SECONDS, STATES, taskOf, withFallback } from "../web/app/requests/task.js";

const [PATIENT, CARER, DOCTOR, COLLEAGUE, OUTSIDER] = ["a", "b", "c", "d", "e"].map((digit) => digit.repeat(32));
const HOSPITALS = { [DOCTOR]: "A", [COLLEAGUE]: "A", [OUTSIDER]: "B" };
const EVERYBODY = [DOCTOR, COLLEAGUE, OUTSIDER];
const KINDS = ["message", "question", "refill", "correction"];

const idOf = (number) => `${number}`.padStart(32, "0");
const reference = (value) => [{ identifier: { system: RECORD_SYSTEM, value } }];

/** The messages are a second apart. Each is its author, and what else it says. */
function requestOf(kind, written, { days = 0, clinicians = EVERYBODY, isPartial, subject = "Subject" } = {}) {
  const messages = written.map(([author, { to, step, answers, extension = [], ...marks } = {}], at) => {
    const content = {
      topic: { text: subject },
      partOf: at > 0 ? reference(idOf(0)) : undefined,
      inResponseTo: answers === undefined ? undefined : reference(idOf(answers)),
      extension: [
        { url: KIND, valueCode: kind },
        { url: STEP, valueCode: step },
        { url: ADDRESSEE, valueReference: { identifier: { value: to } } },
        ...extension,
      ],
    };
    const record = { id: idOf(at), author, owner: PATIENT, created: at, status: "active", ...marks };
    return parseMessage(record, Buffer.from(JSON.stringify(content)));
  });
  const now = written.length + days * DAY_SECONDS;
  const task = taskOf(conversationsIn(messages)[0], (id) => id in HOSPITALS, now);
  return withFallback(task, { clinicians, isPartial, hospitalOf: (id) => HOSPITALS[id] }, now);
}

/** Its state, whose inbox has it, and whether the patient's feed asks her to act. */
const seen = (task) => [STATES[task.stage], task.holders, task.needsPatient];
const ASKED = [PATIENT, { to: DOCTOR }];

for (const kind of KINDS) {
  const walk = (written, options) => seen(requestOf(kind, [ASKED, ...written], options));

  test(`a ${kind} is with its owner, until it is finished or withdrawn`, () => {
    const step = { refill: "approved", correction: "corrected" }[kind];
    assert.deepEqual(walk([]), ["requested", [DOCTOR], false]);
    assert.deepEqual(walk([[COLLEAGUE, { step: "taken" }]]), ["accepted", [COLLEAGUE], false]);
    assert.deepEqual(walk([[DOCTOR, { step }]], { days: 99 }), ["completed", [], false]);
    assert.deepEqual(walk([[DOCTOR, { step }], ASKED]), ["requested", [DOCTOR], false]);
    assert.deepEqual(walk([[DOCTOR, { step }], ASKED, [DOCTOR]]), ["completed", [], false]);
    assert.deepEqual(walk([[DOCTOR, { step, status: "retracted" }]]), ["failed", [], true]);
    assert.deepEqual(walk([[CARER, { step: "withdrawn" }]]), ["cancelled", [], false]);
    assert.deepEqual(seen(requestOf(kind, [[PATIENT, { to: DOCTOR, hidden: true }]])), ["cancelled", [], false]);
  });

  test(`a ${kind} falls back to the owner's hospital, and otherwise to the patient`, () => {
    assert.deepEqual(walk([], { clinicians: [COLLEAGUE, OUTSIDER] }), ["requested", [COLLEAGUE], false]);
    assert.deepEqual(walk([], { clinicians: [OUTSIDER] }), ["requested", [], true]);
    assert.deepEqual(walk([[PATIENT, { to: OUTSIDER }]], { clinicians: [OUTSIDER] }), ["requested", [OUTSIDER], false]);
    assert.deepEqual(walk([[DOCTOR, { step: "passed" }]]), ["requested", [COLLEAGUE], false]);
    assert.deepEqual(walk([[DOCTOR, { step: "passed" }]], { clinicians: [DOCTOR] }), ["requested", [DOCTOR], true]);
    assert.deepEqual(walk([], { days: 2 }), ["requested", [DOCTOR], false]);
    assert.deepEqual(walk([], { days: 3 }), ["requested", [DOCTOR, COLLEAGUE], false]);
    assert.deepEqual(walk([], { days: 3, clinicians: [DOCTOR] }), ["requested", [DOCTOR], true]);
    assert.deepEqual(walk([], { days: 99 }), ["requested", [DOCTOR, COLLEAGUE], true]);
    assert.deepEqual(walk([[DOCTOR, { step: "taken" }]], { days: 14 }), ["accepted", [DOCTOR, COLLEAGUE], false]);
    assert.deepEqual(seen(requestOf(kind, [[PATIENT]])), ["requested", EVERYBODY, false]);
    assert.deepEqual(seen(requestOf(kind, [[PATIENT]], { clinicians: [] })), ["requested", [], true]);
  });
}

test("a reply does not decide a refill or a correction, and neither does the patient's side", () => {
  for (const kind of ["refill", "correction"]) {
    assert.deepEqual(seen(requestOf(kind, [ASKED, [DOCTOR]])), ["accepted", [DOCTOR], false]);
    assert.deepEqual(seen(requestOf(kind, [ASKED, [DOCTOR, { step: "declined" }]])), ["rejected", [], false]);
    assert.equal(requestOf(kind, [ASKED, [CARER, { to: DOCTOR, step: "declined" }]]).stage, "waiting");
  }
});

test("a reminder does not postpone the fallback", () => {
  const reminder = [PATIENT, { to: DOCTOR, created: 2 * DAY_SECONDS }];
  assert.deepEqual(requestOf("message", [ASKED, reminder], { days: 3 }).holders, [DOCTOR, COLLEAGUE]);
});

test("no hand-over moves the day by which the patient was to have an answer", () => {
  const step = (author, name, day) => [author, { step: name, created: day * DAY_SECONDS }];
  const chain = [ASKED, step(DOCTOR, "passed", 2), step(COLLEAGUE, "taken", 4), step(DOCTOR, "taken", 16)];
  for (const length of [1, 2, 3, 4])
    for (const clinicians of [EVERYBODY, [COLLEAGUE]])
      assert.equal(requestOf("message", chain.slice(0, length), { clinicians }).due, 3 * DAY_SECONDS);
  assert.deepEqual(seen(requestOf("message", chain, { days: 16 })), ["accepted", [DOCTOR], false]);
  assert.deepEqual(seen(requestOf("message", chain, { days: 17 })), ["accepted", [DOCTOR], true]);
});

test("an answer that crossed with a new message leaves the request open", () => {
  assert.equal(requestOf("message", [ASKED, ASKED, [DOCTOR, { step: "closed", answers: 0 }]]).stage, "waiting");
  assert.equal(requestOf("message", [ASKED, ASKED, [DOCTOR, { step: "closed", answers: 1 }]]).stage, "closed");
  const refill = requestOf("refill", [ASKED, ASKED, [DOCTOR, { step: "approved", answers: 0 }]]);
  assert.deepEqual([refill.stage, refill.decision], ["waiting", "approved"]);
});

test("a clinician who may not ask who has access gets their own hospital's requests", () => {
  assert.deepEqual(requestOf("message", [ASKED], { clinicians: [COLLEAGUE], isPartial: true }).holders, [COLLEAGUE]);
  assert.deepEqual(requestOf("message", [ASKED], { clinicians: [OUTSIDER], isPartial: true }).holders, []);
});

test("messages of earlier releases keep their meaning", () => {
  const approval = [DOCTOR, { extension: [{ url: "urn:carecord:refill", valueCode: "approved" }] }];
  const refill = requestOf(undefined, [ASKED, approval], { subject: "Rezeptanfrage" });
  assert.deepEqual([refill.kind, refill.stage], ["refill", "approved"]);
  assert.deepEqual(seen(requestOf(undefined, [ASKED, [DOCTOR], ASKED], { days: 31 })), ["failed", [], false]);
  assert.deepEqual(seen(requestOf(undefined, [[DOCTOR]])), ["completed", [], false]);
});

const SENT_AT = 100;
const UNTIL = 50 * DAY_SECONDS;
const PARENT = { id: "parent", effect: "permit", delegate: 1, created: 0, until: UNTIL, grantee: { subject: DOCTOR } };

function letter(number, created, to = OUTSIDER) {
  const performer = [{ identifier: { system: "urn:carecord:person", value: to } }];
  const content = { resourceType: "ServiceRequest", status: "active", priority: "urgent", performer };
  return letterIn(
    { id: idOf(number), author: DOCTOR, created, status: "active" },
    Buffer.from(JSON.stringify(content)),
  );
}

const event = (kind, actor, at = SENT_AT + 1, object = "referral") => ({ kind, actor, at, object });
const REFERRED = event("refer", DOCTOR, SENT_AT);
const ACCEPTED = event("acceptReferral", OUTSIDER);
const tasksOf = (letters, courses, now, left) => referralTasks(paired(letters, courses), (id) => id === left, now);

test("the patient's log and the clinicians' ledger give a referral the same state", () => {
  const accepted = { created: SENT_AT + 1 };
  const cases = [
    { stage: "waiting", status: "offered", holders: [OUTSIDER] },
    { stage: "waiting", status: "offered", now: 2 * DAY_SECONDS, holders: [OUTSIDER, DOCTOR], needsPatient: true },
    { stage: "left", status: "offered", left: OUTSIDER, holders: [DOCTOR], needsPatient: true },
    { stage: "expired", status: "offered", left: DOCTOR, needsPatient: true },
    { stage: "expired", status: "offered", now: UNTIL, holders: [DOCTOR] },
    { stage: "declined", log: [event("endReferral", OUTSIDER)], holders: [DOCTOR], needsPatient: true },
    { stage: "taken", status: "accepted", log: [ACCEPTED], grant: accepted, holders: [OUTSIDER] },
    { stage: "ended", status: "accepted", log: [ACCEPTED], grant: accepted, now: UNTIL },
    {
      stage: "returned",
      log: [ACCEPTED, event("revoke", OUTSIDER)],
      grant: accepted,
      holders: [DOCTOR],
      needsPatient: true,
    },
    { stage: "revoked", log: [ACCEPTED, event("revoke", PATIENT)], grant: { ...accepted, revoked: SENT_AT + 1 } },
  ];
  for (const { stage, status = "ended", log = [], now = 200, left, holders = [], ...rest } of cases) {
    const grant = { id: "referral", effect: "permit", created: SENT_AT, until: UNTIL, grantee: {}, ...rest.grant };
    const grants = status === "accepted" ? [PARENT, grant] : [PARENT];
    const sides = [
      coursesInLog([REFERRED, ...log], grants, now),
      [courseOnLedger({ from: DOCTOR, to: OUTSIDER, status, at: SENT_AT, grant }, true, now)],
    ];
    for (const courses of sides) {
      const tasks = tasksOf([letter(1, SENT_AT)], courses, now, left);
      const states = tasks.map((task) => [task.stage, task.holders, task.needsPatient]);
      assert.deepEqual(states, [[stage, holders, rest.needsPatient ?? false]]);
    }
  }
});

test("each letter gets the state of its own referral", () => {
  const log = [REFERRED, event("endReferral", OUTSIDER), event("refer", DOCTOR, 300, "second")];
  const letters = [letter(1, SENT_AT), letter(2, 300), letter(3, 400), letter(4, 500, COLLEAGUE)];
  const stages = tasksOf(letters, coursesInLog(log, [PARENT], 600), 600).map((task) => task.stage);
  assert.deepEqual(stages, ["declined", "waiting", "waiting", "unknown"]);
});

test("a withdrawn referral is not open, and one without a letter is listed", () => {
  const withdrawn = { record: { ...letter(1, SENT_AT).record, status: "retracted" } };
  const stagesOf = (letters, log) => tasksOf(letters, coursesInLog(log, [PARENT], 200), 200).map((task) => task.stage);
  assert.deepEqual(stagesOf([withdrawn], [REFERRED]), ["withdrawn"]);
  assert.deepEqual(stagesOf([letter(1, SENT_AT)], [REFERRED, event("endReferral", DOCTOR)]), ["withdrawn"]);
  assert.deepEqual(stagesOf([], [REFERRED]), ["waiting"]);
  assert.deepEqual(stagesOf([withdrawn], []), []);
});
