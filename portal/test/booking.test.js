// The rules of direct booking and of locations, on a real network.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { all, Portal, randomId, spkiOf } from "../../sdk/javascript/src/index.js";
import { fromFolder } from "../../sdk/javascript/src/node/index.js";
import { network } from "../../sdk/javascript/test/network.js";
import { fund } from "../checks/stories/cast.js";

const net = await network("alice", "doctor-a", "doctor-b");
after(net.down);
await net.run("identity", "register", "ben", "--organisation", "HospitalB", "--role", "patient");
for (const side of ["a", "b"]) {
  await net.run("visit", "qualify", `doctor-${side}`, "general", "--as", `registrar-${side}`);
  await net.run("visit", "profile", "--rate", "60", "--as", `doctor-${side}`);
}
const people = await Promise.all(["alice", "ben", "doctor-a", "doctor-b"].map((it) => fromFolder(net.dir, it)));
const [alice, ben, doctor, colleague] = people.map((it) => ({ ...it.contracts.appointments, id: it.id, person: it }));
const portal = await Portal.at(net.url);
const NOW = Math.floor(Date.now() / 1000);
const slotAt = (hour) => ({ id: randomId(), start: NOW + 3600 * hour, end: NOW + 3600 * hour + 1800, mode: "video" });

async function offered(by, hours, location) {
  const slots = hours.map(slotAt);
  await by.offerSlots(slots, { rate: 0, location });
  return slots.map((it) => it.id);
}

test("of two patients who book a slot at once, one gets it and its video location", async () => {
  const location = randomId();
  const [slot] = await offered(doctor, [1], location);
  assert.deepEqual(
    (await all(alice.listFreeSlots, doctor.id)).map((it) => Boolean(it.offer.location)),
    [false],
  );
  const results = await Promise.allSettled([alice, ben].map((it) => it.book(randomId(), slot)));
  assert.deepEqual(results.map((it) => it.value?.status ?? it.reason.code).sort(), ["CR-CC-050", "confirmed"]);
  const visits = [...(await all(alice.listVisits)), ...(await all(ben.listVisits))];
  assert.deepEqual(
    visits.map((it) => it.location),
    [location],
  );
  await doctor.release(visits[0].visit.id);
  assert.deepEqual(await all(colleague.listOpen, "general"), []);
});

test("a patient cannot book two visits at one time, or more than ten", async () => {
  const [spare, ...slots] = await offered(
    doctor,
    Array.from({ length: 11 }, (_, at) => 10 + at),
  );
  for (const slot of slots) await ben.book(randomId(), slot);
  await assert.rejects(ben.book(randomId(), spare), /too many upcoming visits/);
  await assert.rejects(ben.book(randomId(), (await offered(colleague, [11]))[0]), /another visit at that time/);
});

test("bookings and batch matching keep to their own slots and limits", async () => {
  await net.run("visit", "request", "general", "--budget", "9000", "--as", "ben");
  await net.run("visit", "match", "general", "--as", "registrar-a");
  assert.equal((await all(doctor.listOpen, "general")).length, 1);
  const pooled = slotAt(30);
  await doctor.publishSlots([pooled]);
  await assert.rejects(alice.book(randomId(), pooled.id), { code: "CR-CC-030" });
});

const ask = async ({ person }, question) => {
  const { certificate, key } = person.gateway.identity;
  return (
    await portal.ask("directory", { locations: { of: doctor.id, ...question } }, { spki: spkiOf(certificate), key })
  ).locations;
};

test("each visit has its own video room, which only its patient and its clinician get", async () => {
  const [id, visit] = [randomId(), { id: randomId(), patient: alice.id }];
  const save = (text) => ask(doctor, { save: { [id]: { mode: "video", text } } });
  await assert.rejects(save("https://video.example/everyone"), { code: "CR-POR-001" });
  await save("https://video.example/{room}");
  const linkOf = async (caller, visit) => (await ask(caller, { ids: [id], visit }))[id]?.text;
  const link = await linkOf(alice, visit);
  assert.match(link, /^https:\/\/video\.example\/[0-9a-f]{32}$/);
  assert.equal(await linkOf(doctor, visit), link);
  for (const other of [ben, colleague]) assert.equal(await linkOf(other, visit), undefined);
  assert.equal(await linkOf(alice), undefined);
  assert.notEqual(await linkOf(ben, { ...visit, patient: ben.id }), link);
  assert.notEqual(await linkOf(alice, { ...visit, id: randomId() }), link);
});

test("a slot with a fee is offered only if it can be booked", async () => {
  const [last, late] = [slotAt(364 * 24 - 1), slotAt(364 * 24 + 1)];
  await assert.rejects(doctor.offerSlots([last, late], { rate: 1 }), /must end within 364 days/);
  await assert.rejects(colleague.offerSlots([last], { rate: 1 }), /P-256 signing key/);
  await doctor.offerSlots([last], { rate: 1 });
  await doctor.offerSlots([late], { rate: 0 });
  await fund({ net }, alice.person, 60);
  for (const { id } of [last, late]) assert.equal((await alice.book(randomId(), id)).status, "confirmed");
});

test("a patient cannot take the deposit back while a correct invoice is due", async () => {
  const slot = slotAt(0.25);
  await doctor.offerSlots([slot], { rate: 1 });
  const { id } = await alice.book(randomId(), slot.id);
  await alice.checkIn(id);
  for (const step of ["start", "stop", "invoice"]) await net.run("visit", step, id, "--as", "doctor-a");
  const refusal = await net.run("visit", "refund", id, "--as", "alice").catch((it) => it.stdout + it.stderr);
  assert.match(refusal, /its invoice is due/);
});

test("only its clinician changes a location, and others need its id", async () => {
  const location = (text) => [randomId(), { mode: "in-person", text }];
  const save = Object.fromEntries([location("1 Example Street")]);
  await ask(doctor, { save });
  for (const other of [alice, colleague]) {
    assert.deepEqual([await ask(other, {}), await ask(other, { ids: Object.keys(save) })], [{}, save]);
    await assert.rejects(ask(other, { save }), { code: "CR-POR-006" });
  }
  await assert.rejects(ask(alice, { of: alice.id, save }), { code: "CR-POR-006" });
  await assert.rejects(ask(doctor, { save: Object.fromEntries([location("x".repeat(501))]) }), { code: "CR-POR-001" });
  await assert.rejects(ask(doctor, { save: Object.fromEntries(Array.from({ length: 100 }, () => location("x"))) }), {
    code: "CR-POR-004",
  });
});

test("a doctor who is no longer certified cannot be booked", async () => {
  const [slot] = await offered(colleague, [40]);
  await net.run("tx", "submit", "--as", "registrar-b", "health", "appointments:Qualify", colleague.id, "[]");
  assert.deepEqual(
    (await all(alice.listBookable)).map((it) => it.practitioner),
    [doctor.id],
  );
  await assert.rejects(alice.book(randomId(), slot), { code: "CR-CC-030" });
});
