// FHIR values as text. A field that no rule here knows is still written, under its own name.

import { codesOf, conceptName, otherName } from "./concept.js";
import { decimal } from "./decimal.js";
import { repeatText } from "./dosage.js";
import { narrativeText } from "./markup.js";
import { targetName } from "./names.js";
import { ATTACHMENT, QUANTITY } from "./tables.js";
import { choiceFields, clean, fieldsOf, inWords, isObject, items, joined, string, word } from "./values.js";
import { labelOf } from "./wording.js";

/** @import { Store } from "./store.js" */
/** @import { Detail, Fhir } from "./types.js" */
/** @import { Wording } from "./wording.js" */

/** Writes the values of one resource. It follows references only to name their targets. */
export class Writer {
  /** @type {Map<unknown, Fhir> | undefined} */
  #contained;

  /** @param {Store} store @param {Fhir} container the resource that holds the contained ones @param {Wording} wording */
  constructor(store, container, wording) {
    this.store = store;
    this.container = container;
    this.wording = wording;
  }

  /** The resource to which a Reference leads. @param {Fhir} reference @returns {Fhir} */
  resolve(reference) {
    const address = string(reference?.reference);
    if (!address?.startsWith("#")) return address ? this.store.resource(address) : undefined;
    this.#contained ??= new Map(
      items(this.container.contained)
        .toReversed()
        .map((it) => [it?.id, it]),
    );
    return this.#contained.get(address.slice(1));
  }

  /** The writer for a resource to which a reference led. @param {Fhir} resource @returns {Writer} */
  within(resource) {
    return resource.contained === undefined ? this : new Writer(this.store, resource, this.wording);
  }

  /** Any value. Empty if it says nothing. @param {Fhir} value @param {string} field that holds it @returns {string} */
  text(value, field = "") {
    if (value === undefined || value === null) return "";
    if (typeof value === "string") return clean(this.wording.string(value, field));
    if (typeof value === "number") return this.number(value);
    if (typeof value !== "object") return this.wording.term(`${value}`);
    if (!Array.isArray(value)) {
      const [text, used] = knownType(this, value);
      return this.withRest(text, value, used);
    }
    const all = value.map((it) => this.text(it, field));
    return joined(all, all.some((it) => it.includes(", ")) ? " | " : ", ");
  }

  /** @param {Fhir} value */
  number(value) {
    return typeof value === "number" ? this.wording.number(decimal(value) ?? "") : clean(value);
  }

  /** `<0.5 mg/dL`. UCUM writes "no unit" as 1. @param {Fhir} value */
  quantity(value) {
    const unit = string(value?.unit) ?? value?.code;
    return joined([clean(value?.comparator) + this.number(value?.value), unit !== "1" && clean(unit)], " ");
  }

  /** `text`, followed by the fields of `value` that it has not used. @param {string} text @param {Fhir} value @param {string[]} used */
  withRest(text, value, used) {
    const rest = this.rest(value, (it) => used.includes(it));
    return text && rest ? `${text} (${rest})` : text + rest;
  }

  /** The details in one line. @param {Fhir} value @param {(field: string) => boolean} isSkipped */
  rest(value, isSkipped, between = ", ") {
    return this.#line(
      this.details(value, isSkipped).filter((it) => !this.wording.isTechnical(it.label)),
      between,
    );
  }

  /** The fields of an object, with the labels of `$chart`. @param {Fhir} value @param {(field: string) => boolean} isSkipped @returns {Detail[]} */
  details(value, isSkipped) {
    const fields = fieldsOf(value).filter((it) => it !== "id" && !isSkipped(it));
    if (!fields.length) return [];
    const details = fields.sort().flatMap((field) => {
      if (field === "extension") return this.#extensions(value[field]);
      const text =
        field === "modifierExtension"
          ? this.#line(this.#extensions(value[field]), ", ")
          : this.text(value[field], field);
      return { label: labelOf(field), text };
    });
    return details.filter((it) => it.text);
  }

  /** @param {Detail[]} details @param {string} between */
  #line(details, between) {
    return joined(
      details.map((it) => `${this.wording.label(it.label)}: ${it.text}`),
      between,
    );
  }

  /** @param {Fhir} extensions @returns {Detail[]} */
  #extensions(extensions) {
    return items(extensions).map((it) => {
      const [field = ""] = choiceFields(it, "value");
      const label = inWords(word(it?.url).split(/[/:#]/).at(-1) ?? "");
      return { label, text: this.withRest(field && this.text(it[field], field), it, ["url", field]) };
    });
  }
}

/** Recognises a data type by its fields. Returns its text, and the fields which that covers. @param {Writer} writer @param {Fhir} value @returns {[string, string[]]} */
function knownType(writer, value) {
  const w = writer.wording;
  const has = (/** @type {string} */ field) => value[field] !== undefined;
  const part = (/** @type {string} */ field) => writer.text(value[field], field);
  if (has("coding")) return [conceptText(value, w), ["coding", "text"]];
  if ((has("reference") && !isObject(value.reference)) || (has("display") && !has("code")))
    return [
      targetName(writer, value) || w.say("not in this chart"),
      ["reference", "display", "type", "identifier", "system"],
    ];
  if (typeof value.value === "number" || (has("value") && (has("unit") || has("comparator"))))
    return [writer.quantity(value), QUANTITY];
  if (typeof value.code === "string" && (has("system") || has("display")) && !has("unit")) {
    const name =
      string(value.display) ?? (w.isDisplay ? w.code({ system: word(value.system), code: value.code }) : value.code);
    return [clean(name), ["system", "version", "code", "display", "userSelected"]];
  }
  if (has("low") || has("high")) return [span(w, part("low"), part("high"), false), ["low", "high"]];
  if (has("start") || has("end")) return [span(w, part("start"), part("end"), true), ["start", "end"]];
  if (has("numerator") || has("denominator")) return [ratioText(writer, value), ["numerator", "denominator"]];
  if (has("div")) return [clean(narrativeText(word(value.div), w)), ["div", "status"]];
  if (has("itemCodeableConcept") || has("itemReference")) {
    const parts = [
      part("itemCodeableConcept") + part("itemReference"),
      part("strength"),
      value.isActive === false && w.say("(inactive)"),
    ];
    return [joined(parts, " "), ["itemCodeableConcept", "itemReference", "strength", "isActive"]];
  }
  if (has("repeat")) return [repeatText(writer, value.repeat), ["repeat"]];
  if (has("contentType")) return [clean(string(value.title) ?? w.say("attachment")), ATTACHMENT];
  if (has("origin") && has("dimensions"))
    return [
      w.say("a sampled waveform"),
      ["origin", "period", "factor", "lowerLimit", "upperLimit", "dimensions", "data"],
    ];
  if (typeof value.value === "string" && has("system")) return [part("value"), ["value", "system", "use"]];
  return has("text") ? [part("text"), ["text", "authorString", "authorReference", "time"]] : ["", []];
}

/** @param {Fhir} concept @param {Wording} w */
function conceptText(concept, w) {
  const name = conceptName(concept, w);
  const other = otherName(codesOf(concept), name);
  return name && other ? `${name} (${other})` : name || w.term("unknown");
}

/** @param {Wording} w @param {string} first @param {string} last @param {boolean} isPeriod */
function span(w, first, last, isPeriod) {
  if (first && last) return w.isDisplay && first === last ? first : w.say("{0} to {1}", first, last);
  if (first) return isPeriod ? w.say("from {0}", first) : w.say("at least {0}", first);
  return last && (isPeriod ? w.say("until {0}", last) : w.say("up to {0}", last));
}

/** `5 mg per 1 mL`, or a titre such as `1:64`. @param {Writer} writer @param {Fhir} ratio */
function ratioText(writer, ratio) {
  const parts = [writer.quantity(ratio.numerator), writer.quantity(ratio.denominator)];
  return joined(parts, parts.some((it) => it.includes(" ")) ? writer.wording.say(" per ") : ":");
}
