// Twenty charts that other projects published: every kind of source in the test data, and those with the most to answer.

import { readdirSync, readFileSync } from "node:fs";
import { DATA } from "../../../sdk/javascript/test/data.js";
import { bundle } from "../people.js";

const CHOSEN = {
  "synthea-r4": /^(Alfreda|Antonio|Carin|Chet_Thompson|Edward|Judson|Kermit|Louis|María|Vito)/,
  ips: /^Bundle-(IPS-examples|bundle-ips-all|bundle-minimal)/,
  "converted-charts": /^(170|Consultation_Note|Operative|Referral|Transfer)/,
};

const filesIn = (folder, pattern) =>
  readdirSync(`${DATA}/${folder}`)
    .filter((it) => pattern.test(it))
    .map((name) => ({ name, text: readFileSync(`${DATA}/${folder}/${name}`, "utf8").replace(/^\ufeff/, "") }));

/** Each has a name and the text of one Bundle. US Core's example patient comes as one file per resource. */
export function charts() {
  const examples = filesIn("us-core-examples", /\.json$/).map((it) => JSON.parse(it.text));
  const belongs = (it) =>
    [(it.subject ?? it.patient)?.reference, `${it.resourceType}/${it.id}`].includes("Patient/example") ||
    it.resourceType === "Medication";
  const usCore = { name: "US Core", text: JSON.stringify(bundle(...examples.filter(belongs))) };
  return [...Object.entries(CHOSEN).flatMap(([folder, pattern]) => filesIn(folder, pattern)), usCore];
}
