// The FHIR inside a health card: what a record gives for one, and what a verifier asks of it.

import { inside, list, object, text } from "../formats/json.js";
import { uncertifiable, unreadable } from "./refusals.js";

/** @import { Json } from "../formats/json.js" */
/** @typedef {{ family: string, given: string, birthDate: string }} Holder as on their papers */

const PATIENT = { reference: "resource:0" };
const NAME_LETTERS_MAX = 80;
/** What a card says of a fact. */
const TOLD = `status vaccineCode occurrenceDateTime lotNumber isSubpotent protocolApplied code effectiveDateTime
  valueCodeableConcept valueQuantity valueString referenceRange`.split(/\s+/);
/** What nobody needs to verify it. */
const NEEDLESS = "id text display gender identifier address telecom managingOrganization extension".split(" ");

/** The vaccinations that were given and the final results in a resource or bundle, and whose it says they are. @param {unknown} content */
export function certifiable(content) {
  const whole = object(content);
  const resources = whole.resourceType === "Bundle" ? list(whole.entry).map((it) => object(it.resource)) : [whole];
  const patients = resources.filter((it) => it.resourceType === "Patient");
  const facts = resources.filter(isFact);
  const isOfOne =
    patients.length < 2 && new Set(facts.map((it) => object(it.patient ?? it.subject).reference)).size < 2;
  return { facts: isOfOne ? facts : [], holder: patients.length === 1 ? holderOf(patients[0]) : undefined };
}

/** @param {Json} patient @returns {Holder} */
export function holderOf({ name, birthDate }) {
  const { family, given, text: whole } = list(name).find((it) => it.use === "official") ?? list(name)[0] ?? {};
  return { family: text(family ?? whole), given: [given].flat().map(text).join(" "), birthDate: text(birthDate) };
}

/** @param {Holder} holder */
export function checkHolder({ family, given, birthDate }) {
  if (!family.trim() || [family, given].some((it) => it.length > NAME_LETTERS_MAX || /\p{Cc}/u.test(it)))
    throw uncertifiable(`a passport has a family name, and names of at most ${NAME_LETTERS_MAX} letters`, "holder");
  if (!/^(19|20)\d\d(-\d\d){0,2}$/.test(birthDate) || !new Date(birthDate).toJSON()?.startsWith(birthDate))
    throw uncertifiable("a date of birth is written YYYY-MM-DD", "holder/birthDate");
}

/** @param {Holder} holder @param {Json[]} facts */
export function bundleOf({ family, given, birthDate }, facts) {
  const name = [{ family, given: given.trim() ? given.trim().split(/\s+/) : undefined }];
  const resources = [{ resourceType: "Patient", name, birthDate }, ...facts.map(shortened)];
  const entry = resources.map((resource, at) => ({ fullUrl: `resource:${at}`, resource }));
  return { resourceType: "Bundle", type: "collection", entry };
}

/** Refuses what could be misread; answers remarks on the rest. @param {Json} bundle */
export function checkBundle(bundle) {
  const [parts, resources] = [inside(bundle), list(bundle.entry).map((it) => object(it.resource))];
  const patients = resources.filter((it) => it.resourceType === "Patient");
  const vaccinations = resources.filter((it) => it.resourceType === "Immunization");
  const metas = resources.flatMap((it) => (it.meta && typeof it.meta === "object" ? [object(it.meta)] : []));
  const faults = {
    "is of several patients": patients.length > 1,
    "refers to something outside it": parts.some(
      ([name, it]) => ["fullUrl", "reference"].includes(name) && !/^resource:\d+$/.test(text(it)),
    ),
    "has an empty element": parts.some(
      ([, it]) => it === "" || (typeof it === "object" && !Object.keys(it ?? {}).length),
    ),
    "has a vaccination that was not completed": vaccinations.some((it) => it.status !== "completed"),
    "has a vaccination without one date": vaccinations.some((it) => !it.occurrenceDateTime === !it.occurrenceString),
    "has a vaccination without a code": vaccinations.some((it) => !codesOf(it.vaccineCode).length),
    "has a label without a code": metas.some((it) => list(it.security).some((label) => !label.code)),
  };
  const fault = Object.entries(faults).find(([, isSo]) => isSo);
  if (fault) throw unreadable(`its FHIR ${fault[0]}`, "content");
  const hasMore = resources.some((it) => ["gender", "address", "telecom", "text"].some((name) => name in it));
  const remarks = {
    "it names nobody": !patients.length,
    "it holds more than a card needs": hasMore || metas.some((it) => `${Object.keys(it)}` !== "security"),
  };
  return Object.entries(remarks).flatMap(([remark, isSo]) => (isSo ? remark : []));
}

/** Each as `system|code`. @param {unknown} concept */
export const codesOf = (concept) =>
  list(object(concept).coding).flatMap(({ system, code }) => (system && code ? [`${system}|${code}`] : []));

/** None whose meaning hangs on a part that the card would leave out. @param {Json} it */
function isFact(it) {
  if (it.modifierExtension || it.component) return false;
  if (it.resourceType === "Immunization")
    return it.status === "completed" && codesOf(it.vaccineCode).length > 0 && Boolean(it.occurrenceDateTime);
  const hasValue = codesOf(it.valueCodeableConcept).length > 0 || Boolean(it.valueQuantity ?? it.valueString);
  const isFinal = ["final", "amended", "corrected"].includes(text(it.status)) && Boolean(it.effectiveDateTime);
  return it.resourceType === "Observation" && isFinal && hasValue && codesOf(it.code).length > 0;
}

/** @param {Json} fact */
function shortened(fact) {
  const { resourceType } = fact;
  const told = Object.fromEntries(TOLD.map((name) => [name, without(fact[name])]));
  return { resourceType, ...told, [resourceType === "Immunization" ? "patient" : "subject"]: PATIENT };
}

/** @param {unknown} value @returns {unknown} */
function without(value) {
  if (typeof value !== "object") return value === "" ? undefined : value;
  const kept = Object.entries(value ?? {})
    .map(
      ([name, it]) =>
        /** @type {const} */ ([name, [...NEEDLESS, "reference"].includes(name) ? undefined : without(it)]),
    )
    .filter(([, it]) => it !== undefined);
  if (!kept.length) return undefined;
  return Array.isArray(value) ? kept.map(([, it]) => it) : Object.fromEntries(kept);
}
