// Gives a bare code the name that the same code has elsewhere in the chart.

/** @import { Entry, Fhir } from "../sdk/care.js" */

/** As the chart writes a code without a name, in English or German. */
const BARE = /\b[Cc]ode (\w[\w.-]*\w)(?: \((?:SNOMED CT|LOINC|RxNorm|ATC|CVX|CPT|NDC|PZN|OPS|ICD[\w-]*)\))?/g;

/** A code that occurs in two systems gets no name. @param {Fhir[]} resources */
function namesIn(resources) {
  /** @type {Map<string, { systems: Set<unknown>, name?: string }>} */
  const found = new Map();
  JSON.stringify(resources, (_, value) => {
    if (typeof value?.code !== "string" || !value.system) return value;
    const known = found.get(value.code) ?? { systems: new Set() };
    if (typeof value.display === "string") known.name ||= value.display.trim();
    known.systems.add(value.system);
    found.set(value.code, known);
    return value;
  });
  return new Map([...found].map(([code, { systems, name }]) => [code, systems.size === 1 && name]));
}

/** The resources are searched only if there is a bare code. @param {Entry[]} entries @param {(entry: Entry) => Fhir} resourceOf */
export function nameCodes(entries, resourceOf) {
  /** @type {ReturnType<typeof namesIn> | undefined} */
  let names;
  const named = (/** @type {string} */ text) =>
    text.replace(BARE, (all, code) => {
      names ??= namesIn(entries.map(resourceOf));
      return names.get(code) || all;
    });
  for (const entry of entries) {
    for (const part of [entry, ...(entry.components ?? [])]) {
      part.name = named(part.name);
      part.value &&= named(part.value);
    }
    entry.dose &&= entry.dose.map(named);
    entry.reactions &&= entry.reactions.map(named);
    for (const it of entry.details ?? []) if (it.key !== "note") it.text = named(it.text);
  }
}
