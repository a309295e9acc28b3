// The wording for people, in English or German. Texts that a source wrote are never translated.

import { codeNames } from "./code-names.js";
import * as ENGLISH from "./english.js";
import { shownEntry, withoutIdentifiers, withSpacedNames } from "./shown.js";
import { ATC, LOINC, RESOURCE_TYPES, RXNORM, SNOMED } from "./tables.js";
import { distinct, ensure, inWords, joined } from "./values.js";
import { readable, whenOf } from "./when.js";
import { Wording } from "./wording.js";

/** @import { Fact } from "./facts.js" */
/** @import { Store } from "./store.js" */
/** @import { Code, Display } from "./types.js" */
/** @import { Speaker } from "./wording.js" */
/** @typedef {Record<keyof typeof ENGLISH, Record<string, string>>} Language */

const TYPES = new Set(RESOURCE_TYPES);
const SYSTEM_NAMES = { [LOINC]: "LOINC", [SNOMED]: "SNOMED CT", [RXNORM]: "RxNorm", [ATC]: "ATC" };
const MONTHS = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(" ");
/** Fields whose strings are codes and not free text. */
const CODED_FIELDS =
  /^(status|\w+Status|severity|criticality|category|type|kind|intent|priority|gender|dayOfWeek|valueCode)$/;
const DATE_FIELDS =
  /date|time|instant|^(start|end|onset|event|created|sent|received|started|authored|issued|last\w+|when\w*)$/i;
const TECHNICAL_LABELS = new Set([
  "link id",
  "text link",
  "definition",
  "uid",
  "sop class",
  "endpoint",
  "implicit rules",
  "criteria",
  "channel",
]);
/** The notices that sync stores in English, by the words that tell them apart. */
export const NOTICES = {
  "was refused by": "The hospital's system refused access to some data.",
  "could not be read from": "Some data could not be read.",
  "was left out by": "The hospital's system left out some data.",
  "does not say clearly which patient": "Some data could not be matched to a patient.",
  "is linked to another registration": "The patient has a second registration there, whose data is not included.",
  "is no longer found in": "Some entries shown here may have been deleted there.",
  "could not be fetched from": "Some attachments could not be fetched.",
  "could not be updated": "Some data could not be updated.",
  "is still being copied": "The chart is still being copied, so entries may be missing.",
  "is not listed as entries": "Some data is not listed as entries. Read its documents and messages among the notes.",
  "that change is not shown":
    "Some data was deleted, moved or joined there, and that change is not shown. Entries may be missing, or may be somebody else's.",
  "has another version in": "Some entries have another version there, which may be newer.",
  "has disappeared from":
    "The hospital's system no longer has the patient. Its entries are shown as they were last read.",
  "were withdrawn": "All entries were withdrawn. They were deleted there, or may have been somebody else's.",
};

/** @param {Record<string, string>} table @param {string} key */
const lookUp = (table, key) => (Object.hasOwn(table, key) ? table[key] : undefined);

class DisplayWording extends Wording {
  isDisplay = true;
  #display;
  #language;
  #isGerman;
  #nameOf;
  /** @type {Map<string, string>} */
  #labels = new Map();
  /** @type {Map<string, string>} */
  #tidied = new Map();

  /** @param {Display} display @param {Language} language @param {Store} store */
  constructor(display, language, store) {
    super();
    this.#display = display;
    this.#language = language;
    this.#isGerman = language !== ENGLISH;
    this.#nameOf = codeNames(store);
  }

  /** @param {string} phrase @param {(string | number)[]} values */
  say(phrase, ...values) {
    return super.say(lookUp(this.#language.PHRASES, phrase) ?? phrase, ...values);
  }

  /** A status that has only a code loses the name of its system. @param {string} text */
  term(text) {
    return lookUp(this.#language.TERMS, text) ?? text.replace(/ \(urn:[^()]*\)/g, "");
  }

  /** An extension can have a number or a UUID for a name. @param {string} label */
  label(label) {
    return ensure(this.#labels, label, () => {
      const key = /^[\d. ]*$|^[\da-f ]{32,}$/.test(label) ? "additional information" : label;
      return (
        lookUp(this.#language.LABELS, key) ??
        lookUp(ENGLISH.LABELS, key) ??
        key.replace(/ (codeable concept|boolean|string|date time)$/, "")
      );
    });
  }

  /** @param {string} label */
  isTechnical(label) {
    return TECHNICAL_LABELS.has(label);
  }

  /** @param {string} type */
  type(type) {
    return lookUp(this.#language.TYPES, type) ?? inWords(type);
  }

  /** A German reader would take 1.125 for 1125. @param {string} decimal */
  number(decimal) {
    return this.#isGerman ? decimal.replace(".", ",") : decimal;
  }

  /** A time stays in the zone of its source. @param {string} text */
  date(text) {
    const found = /^(\d{4})-(\d\d)(?:-(\d\d)(?:[ T](\d\d:\d\d)(?:[:.\d]*| (?:(UTC)|([+-][\d:]{5}))))?)?$/.exec(
      readable(text),
    );
    if (!found || !whenOf(text)) return text;
    const [, year, month, day, time, utc, offset = ""] = found;
    const date = this.#isGerman
      ? joined([day, month, year], day ? "." : "/")
      : joined([day?.replace(/^0/, ""), MONTHS[Number(month) - 1], year], " ");
    return joined([date, time, (utc || offset) && `UTC${offset}`], " ");
  }

  /** @param {string} text @param {string} field */
  string(text, field) {
    if (field === "confidentiality") return this.code({ system: "v3-Confidentiality", code: text });
    return CODED_FIELDS.test(field) ? this.#codeWord(text) : DATE_FIELDS.test(field) ? this.date(text) : text;
  }

  /** @param {string} text */
  notice(text) {
    const known =
      text.includes("the source system ") && Object.entries(NOTICES).find(([words]) => text.includes(words));
    if (!known) return withSpacedNames(withoutIdentifiers(text, this));
    const types = text
      .split(/\W/)
      .filter((it) => TYPES.has(it))
      .map((it) => this.type(it));
    return joined(
      [this.say(known[1]), types.length > 0 && this.say("Affected: {0}.", distinct(types).join(", "))],
      " ",
    );
  }

  /** @param {Code} code */
  code({ system = "", code }) {
    if (!/\d/.test(code)) {
      const isStandard = system.includes("hl7.org");
      return (
        lookUp(this.#language.CODES, `${system.split("/").at(-1)}/${code}`) ??
        (isStandard ? this.#codeWord(code) : code)
      );
    }
    const name =
      lookUp(SYSTEM_NAMES, system) ?? /\b(icd-\d+(-\w+)?|cvx|cpt|ndc|pzn|ops)$/.exec(system)?.[0].toUpperCase();
    return this.#nameOf({ system, code }) ?? this.say("code {0}", name ? `${code} (${name})` : code);
  }

  /** @param {string} mspId */
  organisation(mspId) {
    return this.#display.organisation?.(mspId) || mspId.replace(/(?<=.)MSP$/, "");
  }

  /** @param {string} id @param {Speaker} author */
  record(id, author) {
    const [title, who] = [this.#display.record?.(id), this.author(author)];
    return title ? this.say("The record “{0}” from {1}", title, who) : this.say("A record from {0}", who);
  }

  /** @param {Fact} fact */
  entry(fact) {
    fact.shown ??= shownEntry(fact, this, this.#tidied);
    return fact.shown;
  }

  /** @param {string} code */
  #codeWord(code) {
    if (TYPES.has(code)) return this.type(code);
    return /^[a-z]+(-[a-z]+)*$/.test(code) ? this.term(inWords(code)) : code;
  }
}

/** @param {Display} display @param {Store} store @returns {Promise<Wording>} */
export async function displayWording(display, store) {
  const language = /^de(-|$)/i.test(display.language ?? "") ? await import("./german.js") : ENGLISH;
  return new DisplayWording(display, language, store);
}
