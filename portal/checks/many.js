// portal-many: a patient with 5,000 records.

import { utf8 } from "../../sdk/javascript/src/index.js";
import { fromFolder } from "../../sdk/javascript/src/node/index.js";
import { check } from "./stage.js";

const [RECORDS, AT_ONCE] = [5000, 50];
/** Of the time for a tenth of them. */
const GROWTH_MAX = 15;

await check(async (stage) => {
  await stage.net.run("identity", "register", "alice");
  const alice = await fromFolder(stage.net.dir, "alice", { patienceMs: 60_000 });
  let stored = 0;
  const listed = async (count) => {
    const store = async () => {
      while (stored < count) await alice.records.add(utf8("as expected"), { card: { title: `Result ${++stored}.` } });
    };
    await Promise.all(Array.from({ length: AT_ONCE }, store));
    const patient = await stage.visitor("alice");
    await patient.go("#/records");
    await patient.sees(`Show more (${(count - 50).toLocaleString("en")} left)`);
    return { patient, seconds: (await patient.waited()) / 1000 };
  };
  const [few, many] = [await listed(RECORDS / 10), await listed(RECORDS)];
  await many.patient.shot("many");
  await many.patient.fill({ "chart-search": "result 4321." });
  await many.patient.click("Result 4321.");
  await many.patient.sees("as expected");
  if (many.seconds > GROWTH_MAX * few.seconds) stage.wrong.push("the wait grows faster than the list");
  return `signing in, the overview and the list take ${few.seconds.toFixed(1)} s with ${RECORDS / 10} records and ${many.seconds.toFixed(1)} s with ${RECORDS}`;
});
