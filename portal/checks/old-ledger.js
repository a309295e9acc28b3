// old-ledger-pages: the first page of a long audit log and of a long patient list, beside those of a tenth of the size.

import { Portal, utf8 } from "../../sdk/javascript/src/index.js";
import { personOf, signUp } from "../../sdk/javascript/test/network.js";
import { IS_FULL_SIZE, scaled } from "../../sdk/javascript/test/tier.js";
import { allowManySignUps, newUser, share, store, times, userOf } from "./people.js";
import { check } from "./stage.js";

const [ENTRIES, PATIENTS, ROUNDS] = [scaled(100_000, 2000), scaled(5000, 60), scaled(5, 1)];
const [RECORDS, GROWTH_MAX] = [scaled(100, 20), 2];

/** The portal closes each connection after five minutes. A browser repeats a request that meets the close, and Node does not. */
function repeatOnClosedConnection() {
  const once = fetch;
  const isClosed = (error) => ["UND_ERR_SOCKET", "ECONNRESET", "EPIPE"].includes(error.cause?.code);
  globalThis.fetch = (...request) =>
    once(...request).catch((error) => (isClosed(error) ? once(...request) : Promise.reject(error)));
}

/** Doctor B makes all but the newest access. */
async function fillLog(stage, name, entries) {
  const patient = await newUser(stage, name);
  const [usual, latest, ids] = [await userOf(stage, "doctor-b"), await userOf(stage, "doctor-a"), []];
  await times(RECORDS, async () => ids.push((await store(patient, patient, utf8("well"), { title: "Note" })).id));
  await share(patient, usual);
  await times(entries / RECORDS, () => usual.contracts.records.openMany(patient.id, ids, "TREAT"));
  await latest.contracts.records.open(ids[0], "TREAT");
}

/** Each North American area code has 100 fictional numbers. */
const phoneOf = (at) => `+1${201 + Math.floor(at / 100)}5550${100 + (at % 100)}`;

/** The patients sign up at the portal, because each user of the directory would cost a process and a longer network file. */
async function fillLists(stage) {
  const [few, many] = [
    await newUser(stage, "new-doctor", "practitioner"),
    await newUser(stage, "old-doctor", "practitioner"),
  ];
  const portal = await Portal.at(stage.net.url);
  await times(PATIENTS, async (at) => {
    const patient = await personOf(portal, await signUp(portal, stage.net.url, phoneOf(at)), { patienceMs: 60_000 });
    for (const doctor of at % 10 ? [many] : [few, many]) await share(patient, doctor);
    await store(patient, patient, utf8("{}"), { title: `Ann Listed${at}`, kind: "profile" });
  });
}

/** Each round has a new browser, and counts the waiting from the sign-in until `show` is done. */
async function compare(stage, what, users, show) {
  const waits = users.map(() => []);
  for (let round = 0; round < ROUNDS; round++)
    for (const [at, user] of users.entries()) {
      const visitor = await stage.visitor(user);
      await show(visitor);
      waits[at].push((await visitor.waited()) / 1000);
      await visitor.page.context().close();
    }
  const [few, many] = waits.map((all) => all.sort((a, b) => a - b)[all.length >> 1]);
  // In a smaller run, the tenth does not fill its first page.
  if (IS_FULL_SIZE && many > GROWTH_MAX * few) stage.wrong.push(`${what} take over twice as long as a tenth`);
  return `${many.toFixed(1)} s with ${what} and ${few.toFixed(1)} s with a tenth`;
}

async function reachTheRest(stage) {
  const patient = await (await stage.visitor("old-patient")).go("#/activity");
  const covered = () => patient.page.getByText("This covers the time since").count();
  if (!(await covered())) stage.wrong.push("a part of the log passes for the whole");
  for (let read = 0; read < ENTRIES && (await covered()); read += 1000) await patient.click("Show earlier activity");
  await patient.misses("This covers the time since");
  const doctor = await (await stage.visitor("old-doctor")).click("Patients");
  await doctor.sees("These are some of your patients");
  await doctor.fill({ search: "Ann" });
  await (await doctor.settled()).sees(` of ${PATIENTS.toLocaleString("en")}`);
}

await check(async (stage) => {
  repeatOnClosedConnection();
  await allowManySignUps(stage.net);
  await fillLog(stage, "new-patient", ENTRIES / 10);
  await fillLog(stage, "old-patient", ENTRIES);
  await fillLists(stage);
  const log = await compare(stage, `${ENTRIES} audit entries`, ["new-patient", "old-patient"], async (it) =>
    (await it.go("#/activity")).sees("Denied attempts: 1", `opened ${RECORDS} records`),
  );
  const list = await compare(stage, `${PATIENTS} patients`, ["new-doctor", "old-doctor"], async (it) =>
    (await it.click("Patients")).sees("Ann Listed"),
  );
  await reachTheRest(stage);
  return `signing in and the first page take ${log}; ${list}`;
});
