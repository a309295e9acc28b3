// Runs on the first host. It stores a registration and 99 visits, which the visiting doctor may read.

import { fromFolder } from "../../../sdk/javascript/src/node/index.js";
import { bundle, share, store, times } from "../people.js";
import { daysAhead, note, prescription, registration, result } from "../resources.js";

/** @param {number} host @param {string} name */
const userAt = (host, name) => fromFolder(`${process.argv[2]}/${host}`, name, { patienceMs: 60_000 });
const [patient, author] = [await userAt(1, "patient"), await userAt(1, "author")];

await share(patient, await userAt(4, "visitor"));
await store(author, patient, registration("Ann Example", "1970-01-01", "4711"), { title: "Patient", kind: "patient" });
await times(99, (at) => {
  const day = daysAhead(-7 * at - 1);
  const orders = at % 10 ? [] : [prescription(`Medicine ${"ABCDEFGHIJ"[at / 10]}`, "Once daily")];
  const visit = bundle(result(`Test ${at % 20}`, day, 4), ...orders, note(day, "The patient is well. ".repeat(40)));
  return store(author, patient, visit, { title: `Visit ${at}`, kind: "visit" });
});
