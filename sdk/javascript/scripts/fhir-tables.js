// node scripts/fhir-tables.js DIR: writes the tables of sdk/systems/definitions from HL7's definitions of FHIR R4, unpacked in DIR.
import { readFileSync, writeFileSync } from "node:fs";

/** @typedef {{ path: string, min: number, max: string, base: { path: string }, type?: { code: string }[], contentReference?: string }} Element */
/** @typedef {{ resourceType: string, id: string, kind: string, derivation?: string, snapshot: { element: Element[] } }} Structure */
/** @typedef {{ code: string, type: string, base: string[], expression?: string }} Parameter */

const KINDS =
  `AllergyIntolerance Appointment CarePlan CareTeam Claim ClinicalImpression Communication Composition Condition Consent
Coverage DetectedIssue Device DeviceUseStatement DiagnosticReport DocumentReference Encounter EpisodeOfCare ExplanationOfBenefit
FamilyMemberHistory Flag Goal ImagingStudy Immunization Location Medication MedicationAdministration MedicationDispense
MedicationRequest MedicationStatement Observation Organization Patient Practitioner PractitionerRole Procedure QuestionnaireResponse
RelatedPerson ServiceRequest Specimen Task`.split(/\s+/);
const HEAD = "# Written by sdk/javascript/scripts/fhir-tables.js from HL7's definitions of FHIR R4 (CC0).";
const INHERITED = /^(Element|BackboneElement|Resource|DomainResource)\./;

/** @template T @param {string} name @returns {T[]} */
const read = (name) =>
  JSON.parse(readFileSync(`${process.argv[2]}/${name}.json`, "utf8")).entry.map(
    (/** @type {{ resource: T }} */ it) => it.resource,
  );
/** @param {string} name @param {string[]} lines */
const write = (name, lines) =>
  writeFileSync(new URL(`../../systems/definitions/${name}.txt`, import.meta.url), `${[HEAD, ...lines].join("\n")}\n`);
/** @param {string} word */
const capital = (word) => word[0].toUpperCase() + word.slice(1);

/** @type {Structure[]} */
const structures = [...read("profiles-types"), ...read("profiles-resources")];
const elements = structures
  .filter(
    (it) =>
      KINDS.includes(it.id) ||
      (it.kind === "complex-type" && it.derivation === "specialization" && it.id !== "ElementDefinition"),
  )
  .flatMap((it) => it.snapshot.element)
  .filter((it) => it.path.includes(".") && !INHERITED.test(it.base.path) && !it.path.startsWith("Meta."));

/** @param {Element} element */
function typeOf({ path, type = [], contentReference }) {
  const codes = type.map(({ code }) => (code.includes("/") ? "string" : code));
  if (contentReference) return contentReference.slice(1);
  return /^(Backbone)?Element$/.test(codes[0]) ? path : codes.join("|");
}

/** @type {Map<string, string[]>} */
const types = new Map(KINDS.map((kind) => [kind, ["resource"]]));
for (const element of elements) {
  const [, parent, name] = /(.*)\.(\w+)/.exec(element.path) ?? [];
  const marks = `${element.max === "*" ? "*" : ""}${element.min ? "!" : ""}`;
  types.set(parent, [...(types.get(parent) ?? []), `${name}=${typeOf(element)}${marks}`]);
}
write("elements", Array.from(types, ([name, words]) => `${name} ${words.join(" ")}`).sort());

/** The plain paths of one part of an expression; none if it takes more to find its values. @param {string} part */
function pathsOf(part) {
  const [, path, as] =
    /^\(?([\w.]+?)(?:\.where\(resolve\(\) is Patient\))?(?:(?: as |\.as\()(\w+)\))?$/.exec(part) ?? [];
  const choice = elements.find((it) => it.path === `${path}[x]`)?.type?.map((it) => it.code);
  const endings = as ? [as] : (choice ?? []);
  return path ? (endings.length ? endings.map((it) => path + capital(it)) : [path]) : [];
}

/** @type {Parameter[]} */
const parameters = read("search-parameters");
const searched = KINDS.map((kind) => {
  const own = parameters.filter(
    (it) => it.base.includes(kind) && !["composite", "special"].includes(it.type) && it.code !== "phonetic",
  );
  const words = own.flatMap(({ code, type, expression = "" }) => {
    const parts = expression.split(" | ").filter((part) => part.replace("(", "").startsWith(`${kind}.`));
    const paths = parts.flatMap(pathsOf).map((path) => path.slice(kind.length + 1));
    return paths.length ? [`${code}:${type}:${paths.join("|")}`] : [];
  });
  return `${kind} ${words.sort().join(" ")}`;
});
write("search", searched);
