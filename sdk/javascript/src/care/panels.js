// Which panel, report or finding each result belongs to.

import { conceptName } from "./concept.js";
import { ownName } from "./names.js";
import { FAILURES, PANEL_DEPTH_MAX, SUSCEPTIBILITIES } from "./tables.js";
import { hasPhrase, inKeyOrder, items, joined, texts, word } from "./values.js";
import { PLAIN } from "./wording.js";
import { Writer } from "./writer.js";

/** @import { Item } from "./item.js" */
/** @import { Store } from "./store.js" */
/** @import { Fhir } from "./types.js" */
/** @import { Wording } from "./wording.js" */
/** A resource, and the item that is or contains it. @typedef {{ resource: Fhir, item: Item }} Placed */

/** The links between results, the weakest first. Only `derivedFrom` leads to the parent. */
const LINKS = ["result", "derivedFrom", "hasMember"];

/** @param {Fhir} result */
function isSusceptibility(result) {
  const paths = ["valueCodeableConcept", "valueString", "interpretation"];
  const said = paths.flatMap((it) => items(result[it])).flatMap((it) => [conceptName(it), ...texts(it, "coding.code")]);
  return said.some((it) => SUSCEPTIBILITIES.includes(it.toLowerCase()));
}

export class Panels {
  /** @type {Map<Fhir, Placed>} */
  #parents = new Map();
  #store;

  /** @param {Store} store */
  constructor(store) {
    this.#store = store;
    const results = inKeyOrder(store.items).filter((it) => it.type === "DiagnosticReport" || it.type === "Observation");
    const all = results.flatMap((item) =>
      [item.value, ...items(item.value.contained)].map((resource) => ({ resource, item })),
    );
    for (const field of LINKS)
      for (const own of all.filter(({ resource }) => resource?.[field] && resource.status !== "entered-in-error"))
        for (const other of items(own.resource[field]).flatMap((it) => this.#linked(own.item, it)))
          if (field !== "derivedFrom") this.#parents.set(other.resource, own);
          else if (this.#text(other, PLAIN) || isSusceptibility(own.resource)) this.#parents.set(own.resource, other);
  }

  /** `Type/id` of the report or panel. @param {Fhir} result */
  parent(result) {
    return this.#parents.get(result)?.item.name;
  }

  /**
   * The nearest finding above a result, such as `Culture: Escherichia coli`. For a susceptibility, the names of the Observations
   * on the way count too, because a laboratory may name the organism there.
   * @param {Fhir} result @param {Wording} w
   */
  finding(result, w) {
    const names = [];
    for (const above of this.#above(result)) {
      if (this.#text(above, PLAIN)) return joined([...names, this.#text(above, w)], ", ");
      if (above.resource.resourceType === "Observation" && isSusceptibility(result))
        names.push(ownName(above.resource, w));
    }
    return joined(names, ", ");
  }

  /** Whether it is a susceptibility without a finding above it. @param {Fhir} result */
  isIsolated(result) {
    return isSusceptibility(result) && !this.#above(result).some((it) => this.#text(it, PLAIN));
  }

  /** The nearest first. @param {Fhir} result */
  #above(result) {
    const all = [];
    for (let it = this.#parents.get(result); it && all.length < PANEL_DEPTH_MAX; it = this.#parents.get(it.resource))
      all.push(it);
    return all;
  }

  /** What a lay person writes does not regroup a hospital's results. @param {Item} from @param {Fhir} reference @returns {Placed[]} */
  #linked(from, reference) {
    const resource = new Writer(this.#store, from.value, PLAIN).resolve(reference);
    const item = this.#store.item(word(reference?.reference)) ?? from;
    const counts = resource?.resourceType === "Observation" && item.isByPractitioner === from.isByPractitioner;
    return counts ? [{ resource, item }] : [];
  }

  /** @param {Placed} parent @param {Wording} w */
  #text({ resource, item }, w) {
    const writer = new Writer(this.#store, item.value, w);
    const value = writer.text(resource.valueCodeableConcept) + writer.text(resource.valueString);
    return value && !hasPhrase(value, FAILURES) ? joined([ownName(resource, w), value], ": ") : "";
  }
}
