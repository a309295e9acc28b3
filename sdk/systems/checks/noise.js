// chart-noise: each alert and notice on the outside data sets has been reviewed, and is listed in noise.json.

import { createHash } from "node:crypto";
import { appendFileSync, cpSync, readFileSync } from "node:fs";
import { DATA } from "../../javascript/test/data.js";
import { filesOf, OUTSIDE_SETS } from "./conservation/sources.js";
import { reader, syncOnce } from "./reading.js";
import { allow, check, expect, HERE, patients, WORK } from "./stage.js";

/** The reasons by document, and by the kind and digest of the text. The texts are not ours, so the list lacks them. */
const REVIEWED = JSON.parse(readFileSync(`${HERE}/noise.json`, "utf8")).documents;

/** A document's subject, or else its first Patient. */
function patientOf({ entries }) {
  const all = entries.filter((it) => it.resource.resourceType === "Patient");
  const subject = entries.find((it) => it.resource.resourceType === "Composition")?.resource.subject?.reference;
  const { resource, fullUrl } = all.find((it) => subject?.endsWith(it.resource.id)) ?? all[0];
  return resource.id ?? fullUrl.replace("urn:uuid:", "");
}

/** Everything that the chart adds to the source's own words in order to warn. */
function warningsOf({ alerts, comparisons: _comparisons, missing, patient: _patient, sources: _sources, ...topics }) {
  const entries = Object.values(topics)
    .flat()
    .flatMap((it) => it.latest ?? it);
  const flawed = entries.flatMap((it) =>
    (it.flaws ?? []).map((flaw) => ({ kind: "flaw", text: `${it.name}: ${flaw}` })),
  );
  return [...alerts, ...missing.map(({ reason, text }) => ({ kind: reason, text })), ...flawed].map(
    ({ kind, text }) => {
      const digest = createHash("sha256")
        .update(text.replace(/[\da-f]{32}/g, "ID"))
        .digest("hex");
      return { key: `${kind} ${digest.slice(0, 8)}`, text };
    },
  );
}

await check(async () => {
  const documents = OUTSIDE_SETS.flatMap((set) =>
    filesOf(DATA, set).map((it) => ({ ...it, label: `${set}/${it.name}` })),
  );
  const people = await patients(1, documents.length);
  await allow(people);
  const get = await reader(people);
  const counts = { alerts: 0, notices: 0, flawed: 0, quiet: 0 };
  for (const [at, document] of documents.entries()) {
    const { label, path } = document;
    cpSync(path, `${WORK}/${at}/document.json`, { preserveTimestamps: true });
    await syncOnce({ source: `${WORK}/${at}`, name: `Source${at}` }, [[people[at], `Patient/${patientOf(document)}`]]);
    const chart = await get(`Patient/${people[at].id}/$chart`);
    expect(chart.patient?.registrations.length > 0, `${label} did not arrive`);
    if (!chart.patient) continue;
    const [found, reviewed] = [warningsOf(chart), REVIEWED[label] ?? {}];
    for (const { key, text } of found) {
      if (!reviewed[key]) appendFileSync(`${WORK}/unreviewed.txt`, `${label}: ${key}: ${text}\n`);
      expect(reviewed[key], `${label} has a new warning, ${key}: ${text}`);
    }
    for (const key of Object.keys(reviewed))
      expect(
        found.some((it) => it.key === key),
        `${label} has lost the warning ${key}`,
      );
    counts.alerts += chart.alerts.length;
    counts.notices += chart.missing.length;
    counts.flawed += found.length - chart.alerts.length - chart.missing.length;
    counts.quiet += Number(found.length === 0);
  }
  const { alerts, notices, flawed, quiet } = counts;
  return `${documents.length} documents: ${alerts} alerts, ${notices} notices, ${flawed} entries marked as flawed; ${quiet} have none`;
});
