// How the resources reach sync: in two exports of each EHR, some of them late, and in no order.

import { createHash } from "node:crypto";
import { mkdirSync, utimesSync, writeFileSync } from "node:fs";
import { LISTED } from "./contexts.js";
import { referenceTo } from "./fhir.js";

/** @import { Chance } from "./chance.js" */
/** @typedef {import("./filing.js").Write & { pass: number }} Delivery */

export const PASSES = [1, 2];

/**
 * In one history of three, each event may miss the first export, whatever its date.
 * @param {import("./filing.js").Write[]} writes @param {Chance} dice @returns {Delivery[]}
 */
export function scheduled(writes, dice) {
  const events = dice.happens(1 / 3) ? new Set(writes.map((it) => it.event)) : [];
  const late = [...events].filter((it) => it && dice.happens(0.4));
  return writes.map((it) => ({ ...it, pass: late.includes(it.event) ? 2 : 1 }));
}

/** Whether a delivery arrives after one about a later event of the same item. @param {Delivery} late @param {Delivery[]} all */
export const isOvertaken = ({ pass, event }, all) =>
  all.some((it) => it.pass < pass && it.event && it.event.item === event.item && it.event.day > event.day);

/**
 * The resources in an EHR's export. With version numbers, it has the versions that arrived last, even if they are older.
 * @param {Delivery[]} deliveries @param {import("./fhir.js").Ehr} ehr @param {number} pass @returns {any[]}
 */
export function exportOf(deliveries, ehr, pass) {
  const arrived = deliveries.filter((it) => it.ehr === ehr && it.pass <= pass);
  const merge = arrived.find((it) => it.event?.kind === "merge");
  // Sync keeps nothing of a registration that is not yet linked to a patient. To displace its newest version would lose that
  // version, and not deliver it late.
  const wasUnlinked = ({ pass: own, resource }) =>
    own < merge?.pass && (resource.subject ?? resource.patient)?.reference === referenceTo(merge.resource).reference;
  const isNewer = (other, it) => arrived.indexOf(other) > arrived.indexOf(it);
  const displaces = (other, it) =>
    ehr.isVersioned ? other.pass > it.pass && (isNewer(other, it) || !wasUnlinked(it)) : isNewer(other, it);
  return arrived
    .filter((it) => !arrived.some((other) => other.resource.id === it.resource.id && displaces(other, it)))
    .map((it) => it.resource);
}

/**
 * Writes an export that sync takes at once, because it is not fresh.
 * @param {string} directory @param {import("./fhir.js").Ehr} ehr @param {any[][]} charts @param {number} pass @param {Chance} dice
 */
export function writeExport(directory, ehr, charts, pass, dice) {
  const isOfSummary = (it) => it.resourceType === "Composition" || it.id.endsWith(LISTED);
  const shuffled = charts.map((chart) => dice.shuffled(chart.filter((it) => !isOfSummary(it))));
  const files = ehr.hasDocuments ? shuffled.flatMap(documents) : filesByType(shuffled.flat());
  mkdirSync(directory, { recursive: true });
  for (const [name, text] of [...files, ...charts.flatMap((it) => summaries(it, ehr))]) {
    writeFileSync(`${directory}/${name}`, text);
    utimesSync(`${directory}/${name}`, pass, pass);
  }
}

/** Each version of a summary is a FHIR document in a file of its own. */
const summaries = (chart, ehr) =>
  chart
    .filter((it) => it.resourceType === "Composition")
    .map((summary) => {
      const resources = [summary, ...chart.filter((it) => it.id === summary.id + LISTED)];
      const entry = resources.map((resource) => ({
        fullUrl: ehr.hasDocuments ? referenceTo(resource).reference : undefined,
        resource,
      }));
      const bundle = { resourceType: "Bundle", type: "document", entry };
      return [
        `${summary.id}-${summary.meta?.versionId ?? 1}.json`,
        JSON.stringify(bundle, ehr.hasDocuments ? withUrns : undefined),
      ];
    });

const filesByType = (resources) =>
  [...new Set(resources.map((it) => it.resourceType))].map((type) => [
    `${type}.ndjson`,
    resources.map((it) => (it.resourceType === type ? `${JSON.stringify(it)}\n` : "")).join(""),
  ]);

/** A twin has a document of her own. Its Patient has the same id, as if made from the family name and date of birth. */
function documents(resources, at) {
  const isTwins = (it) => it.id.endsWith("-twin");
  return [resources.filter((it) => !isTwins(it)), resources.filter(isTwins)]
    .filter((it) => it.length > 0)
    .map((own, person) => {
      const entry = own.map((it) => ({
        fullUrl: referenceTo(it).reference,
        resource: { ...it, id: it.id.replace(/-twin$/, "") },
      }));
      return [`${at}-${person}.json`, JSON.stringify({ resourceType: "Bundle", type: "collection", entry }, withUrns)];
    });
}

function withUrns(key, value) {
  if (!["reference", "fullUrl"].includes(key) || value.startsWith("#")) return value;
  const digest = createHash("sha256").update(value).digest("hex");
  return digest.replace(/(.{8})(.{4})(.{3})(.{3})(.{12}).*/, "urn:uuid:$1-$2-4$3-8$4-$5");
}
