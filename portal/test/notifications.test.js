// Text notifications through a local provider, and the polling behind browser notifications.

import assert from "node:assert/strict";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { after, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { base64 } from "../../sdk/javascript/src/bytes.js";
import { all, makeWords, Portal, randomId, secretsOf, utf8 } from "../../sdk/javascript/src/index.js";
import { fromFolder } from "../../sdk/javascript/src/node/index.js";
import { network, personOf } from "../../sdk/javascript/test/network.js";
import { newsOf } from "../web/app/notifications/news.js";
import { askingAs, configurer, provider } from "./provider.js";
import "./fake-browser.js";

const { Session } = await import("../web/app/user.js");

const net = await network("doctor-b");
const endings = [net.down];
after(() => Promise.all(endings.map((end) => end())));
const sms = await provider({ after: (end) => endings.push(end) });
const [configure, home] = [configurer(net), `${net.dir}/portals/HospitalA`];
const SETTINGS = `code_hook = "${sms.origin}"\n[sms]\nbody = { to = "{{to}}", text = "{{text}}" }\n`;
await configure(SETTINGS);
const [portal, doctor] = [await Portal.at(net.url), await fromFolder(net.dir, "doctor-b")];
const TERMS = { verbs: ["read", "submit"], purposes: ["TREAT"], until: Math.floor(Date.now() / 1000) + 86400 };
let phones = 447700900100;

const textsTo = (phone, status = 201) =>
  sms.requests.filter((it) => it.status === status && it.body.includes(phone)).map((it) => JSON.parse(it.body).text);
const notices = ({ phone }) => textsTo(phone).filter((it) => it.startsWith("Carecord:"));
const fileOf = ({ id }) => `${home}/notifications/${id}.json`;
const addFor = ({ id }) => doctor.records.add(utf8("potassium 6.8"), { patient: id });
const askAccess = ({ id }) => doctor.contracts.consent.request({ id: randomId(), patient: id, ...TERMS });
const kill = () => process.kill(Number(readFileSync(`${home}/pid`)), "SIGKILL");

async function until(isTrue) {
  for (const end = Date.now() + 90_000; !isTrue(); await setTimeout(100)) assert.ok(Date.now() < end, `${isTrue}`);
}

const coded = async (phone) => ({
  ...(await portal.ask("register", { phone })),
  otp: textsTo(phone).at(-1).slice(0, 6),
});

async function subscriber(language) {
  const [phone, secrets] = [`+${phones++}`, await secretsOf(await makeWords())];
  const { signup_reference_id } = await portal.ask("verify", await coded(phone));
  const member = await portal.signUp(signup_reference_id, secrets, { role: "patient" });
  const person = await personOf(portal, { secrets, member });
  await person.consent.give({ grantee: { subject: doctor.id }, ...TERMS });
  const ask = askingAs(portal, person);
  await ask("notifications/subscribe", { ...(await coded(phone)), language });
  return { id: person.id, person, phone, ask, secrets };
}

/** Returns when the portal has handled everything that happened before. */
async function caughtUp() {
  const last = await subscriber();
  await askAccess(last);
  await until(() => JSON.parse(readFileSync(fileOf(last))).schedule.sent.length);
}

test("a number needs its own code, and turning messages off deletes it", async () => {
  const [me, sent] = [await subscriber(), await coded("+447700900900")];
  for (const wrong of [{ otp: "wrong" }, { phone: "+447700900901" }])
    await assert.rejects(me.ask("notifications/subscribe", { ...sent, ...wrong }), { code: "CR-POR-003" });
  await assert.rejects(askingAs(portal, doctor)("notifications/subscribe", sent), { code: "CR-POR-006" });
  assert.deepEqual(await me.ask("notifications/status"), { available: true, phone: me.phone });
  assert.equal((await me.ask("notifications/unsubscribe")).phone, null);
  await addFor(me);
  await caughtUp();
  assert.deepEqual([notices(me), existsSync(fileOf(me))], [[], false]);
});

test("only others' records notify, once an hour, and emergency access does not wait", async () => {
  const me = await subscriber("de");
  await me.person.records.add(utf8("my own note"));
  await caughtUp();
  assert.deepEqual(notices(me), []);
  await addFor(me);
  await until(() => notices(me).length);
  assert.match(notices(me)[0], /^Carecord: In Ihrem Portal gibt es etwas Neues\.\D*$/);
  await addFor(me);
  await caughtUp();
  assert.equal(notices(me).length, 1);
  for (const by of ["registrar-b", "registrar-a"]) await net.run("emergency", "name", "doctor-b", "--as", by);
  await doctor.consent.breakGlass(me.id, "unconscious");
  await until(() => notices(me).length === 2);
  assert.equal(notices(me)[1], notices(me)[0]);
});

test("a refused number is not tried again, also after a restart", async () => {
  const me = await subscriber();
  const schedule = () => JSON.parse(readFileSync(fileOf(me))).schedule;
  Object.assign(sms, { status: 400, body: '{"code": 21610}' });
  await addFor(me);
  await until(() => schedule().is_refused);
  sms.status = 201;
  await configure(SETTINGS);
  assert.deepEqual([schedule().pending, textsTo(me.phone, 400).length, notices(me).length], [null, 1, 0]);
});

test("an emergency's message outlasts a refused sender, an unconfirmed attempt and a restart", async () => {
  const me = await subscriber();
  Object.assign(sms, { status: 400, body: '{"code": 21606}' });
  await doctor.consent.breakGlass(me.id, "unconscious");
  await until(() => textsTo(me.phone, 400).length);
  sms.status = 504;
  await until(() => textsTo(me.phone, 504).length);
  await configure(SETTINGS);
  sms.status = 201;
  await until(() => notices(me).length);
  assert.deepEqual(await me.ask("notifications/status"), { available: true, phone: me.phone });
});

test("news from an outage gives one message, also if the provider fails or blocks are read again", async () => {
  const me = await subscriber();
  kill();
  for (let count = 0; count < 3; count++) await addFor(me);
  sms.status = 503;
  await configure(SETTINGS);
  await until(() => textsTo(me.phone, 503).length);
  sms.status = 201;
  await until(() => notices(me).length);
  await caughtUp();
  kill();
  const stored = JSON.parse(readFileSync(fileOf(me)));
  // Without the rate limit, only the subscriber's own block number prevents a repeat.
  writeFileSync(fileOf(me), JSON.stringify({ ...stored, schedule: { ...stored.schedule, sent: [] } }));
  rmSync(`${home}/notifications/next-block`);
  await configure(SETTINGS);
  await caughtUp();
  assert.equal(notices(me).length, 1);
});

test("polling finds what others did, once, and logs only a patient's first opening of a record", async () => {
  const me = await subscriber();
  const kept = { id: me.id, role: "patient", name: "", encryption: [base64(await me.secrets.encryption(0))] };
  const polls = [
    newsOf(new Session(kept, me.person, portal)),
    newsOf({
      id: doctor.id,
      role: "practitioner",
      purpose: "TREAT",
      contracts: doctor.contracts,
      now: () => Date.now() / 1000,
    }),
  ];
  const news = () => Promise.all(polls.map((it) => it()));
  assert.deepEqual(await news(), [false, false]);
  await addFor(me);
  await until(() => notices(me).length);
  assert.deepEqual(await news(), [true, false]);
  await me.person.records.add(utf8("a message"));
  // After a transaction of their own, the clinician's peer has that record too.
  await doctor.noted("records:Browse", me.id, "TREAT");
  await caughtUp();
  const [patientHasNews, clinicianHasNews] = polls;
  assert.equal(await patientHasNews(), false);
  const log = await all(me.person.contracts.audit.listMine);
  assert.equal(await clinicianHasNews(), true);
  assert.deepEqual(await news(), [false, false]);
  assert.deepEqual(await news(), [false, false]);
  assert.deepEqual(await all(me.person.contracts.audit.listMine), log);
});

test("the operator's daily limit holds news back without losing it", async () => {
  await caughtUp();
  await configure(`${SETTINGS}notifications_a_day = 1`);
  const me = await subscriber();
  // The second round begins only when the first has sent what it may.
  for (let round = 0; round < 2; round++) {
    const before = readFileSync(fileOf(me), "utf8");
    await addFor(me);
    await until(() => readFileSync(fileOf(me), "utf8") !== before);
  }
  assert.deepEqual(notices(me), []);
  await configure(SETTINGS);
  await until(() => notices(me).length);
});

test("a hook for codes alone offers no notifications, and a closed account's number is deleted", async () => {
  const [me, closed] = [await subscriber(), await subscriber()];
  await net.run("identity", "revoke", closed.id);
  await configure(`code_hook = "${sms.origin}"`);
  await until(() => !existsSync(fileOf(closed)));
  assert.deepEqual(await me.ask("notifications/status"), { available: false, phone: me.phone });
});
