// Compares what Carecord's FHIR API serves of a patient with what a test server has.

import { isDeepStrictEqual } from "node:util";
import { factsOf } from "../conservation/facts.js";
import { judge } from "../conservation/judge.js";
import { chartView } from "../conservation/views.js";
import { KEY, MRN } from "./chart.js";

/** Carecord makes these itself. The Patient is compared separately, because Carecord merges it. */
const OWN_TYPES = ["Patient", "OperationOutcome", "DetectedIssue", "Provenance"];

const keyOf = (resource) => resource?.identifier?.find((it) => it.system === KEY)?.value;
const nameOf = (resource) => `${resource.resourceType}/${resource.id}`;
const byName = (resources) => new Map(resources.map((it) => [nameOf(it), it]));

/**
 * @param {import("./chart.js").Chart} chart @param {import("./server.js").Ehr} ehr @param {"search" | "bulk"} via
 * @param {{ resources: any[], model: any }} served The answers of `$everything` and `$chart`.
 * @returns {{ equal: number, differences: string[] }}
 */
export function compare(chart, ehr, via, served) {
  // A withdrawn type was readable before, so its resources are still expected.
  const source = chart.resources.filter((it) => !ehr.vendor.refuseRead?.(it));
  const [wanted, held] = [comparable(source, ehr.base), comparable(served.resources, ehr.base)];
  const differences = [...wanted, ...held].flatMap(([key]) => {
    const withKey = (all) => all.filter(([other]) => other === key).map(([, it]) => it);
    return difference(key, withKey(wanted)[0], withKey(held)) ?? [];
  });
  const equal = wanted.filter(([key]) => !differences.some((it) => it.startsWith(`${key} `))).length;
  const names = byName(source);
  const { lost, listed } = judge(
    factsOf(source, (it) => names.get(it)),
    chartView(served.model),
  );
  const patient = served.resources.find((it) => it.resourceType === "Patient");
  const isPatient = patient?.identifier?.some((it) => it.system === MRN && it.value === chart.mrn);
  return {
    equal,
    differences: [
      ...new Set(differences),
      ...(isPatient ? [] : ["the Patient lacks the medical record number"]),
      ...[...lost, ...listed].map((it) => `$chart does not show ${keyOf(names.get(it.label))}`),
      ...noticeFaults(ehr, via, served.model.missing ?? []),
    ],
  };
}

function difference(key, wanted, copies) {
  if (!wanted) return `${key} is in Carecord, but not in the source`;
  if (copies.length !== 1) return `${key} is in Carecord ${copies.length} times`;
  const elements = Object.keys({ ...wanted, ...copies[0] });
  const unequal = elements.filter((it) => !isDeepStrictEqual(wanted[it], copies[0][it]));
  return unequal.length > 0 ? `${key} differs in ${unequal}` : undefined;
}

/**
 * Each resource with its key, without what Carecord assigns: ids and `meta`. A reference becomes the key of its target,
 * and an attachment becomes its content.
 */
function comparable(resources, base) {
  const names = byName(resources);
  const normalised = (_, value) => {
    if (value?.reference) return value.reference.startsWith("Patient/") ? "patient" : keyOf(names.get(value.reference));
    if (!value?.contentType) return value;
    return { contentType: value.contentType, data: value.data ?? names.get(value.url?.replace(`${base}/`, ""))?.data };
  };
  return resources
    .filter((it) => ![...OWN_TYPES, "Binary"].includes(it.resourceType))
    .map(({ id, meta, ...rest }) => [keyOf(rest) ?? rest.resourceType, JSON.parse(JSON.stringify(rest, normalised))]);
}

/** The reader must be told of each type that the server refused, and of no type that arrived whole. */
function noticeFaults({ vendor, withdrawn }, via, missing) {
  const must = [...vendor.missing[via].must, ...withdrawn].map((it) => it.split("|"));
  const allowed = [...must.flat(), ...vendor.missing[via].may];
  const isUntyped = (notice) => !notice.types?.length;
  // An export's error file has no element for the affected type.
  const isExcused = via === "bulk" && withdrawn.size > 0;
  const isTold = (types) =>
    missing.some((it) => (isUntyped(it) ? isExcused : it.types.some((type) => types.includes(type))));
  const isFalse = (notice) => (isUntyped(notice) ? !isExcused : notice.types.some((it) => !allowed.includes(it)));
  return [
    ...must.filter((it) => !isTold(it)).map((it) => `the reader is not told that ${it.join(" or ")} is incomplete`),
    ...missing.filter(isFalse).map((it) => `a notice for data that arrived whole: ${it.text}`),
  ];
}
