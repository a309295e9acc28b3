// Which panel, report or finding each result belongs to.

import { ownName } from "./names.js";
import { FAILURES, PANEL_DEPTH_MAX } from "./tables.js";
import { hasPhrase, inKeyOrder, items, joined, word } from "./values.js";
import { PLAIN } from "./wording.js";
import { Writer } from "./writer.js";

/** @import { Item } from "./item.js" */
/** @import { Store } from "./store.js" */
/** @import { Fhir } from "./types.js" */
/** @import { Wording } from "./wording.js" */
/** A resource, and the item that is or contains it. @typedef {{ resource: Fhir, item: Item }} Placed */

/** The links between results, the weakest first. Only `derivedFrom` leads to the parent. */
const LINKS = ["result", "derivedFrom", "hasMember"];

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
          else if (this.#text(other, PLAIN)) this.#parents.set(own.resource, other);
  }

  /** `Type/id` of the report or panel. @param {Fhir} result */
  parent(result) {
    return this.#parents.get(result)?.item.name;
  }

  /** The nearest finding above a result, such as `Culture: Escherichia coli`. @param {Fhir} result @param {Wording} w */
  finding(result, w) {
    let above = this.#parents.get(result);
    for (let depth = 0; above && depth < PANEL_DEPTH_MAX; depth++) {
      if (this.#text(above, PLAIN)) return this.#text(above, w);
      above = this.#parents.get(above.resource);
    }
    return "";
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
