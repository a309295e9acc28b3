// The wording of `$chart`. The model compares and sorts by these texts, so a display language cannot change its results.

import { LABELS } from "./tables.js";
import { inWords, stem } from "./values.js";
import { readable } from "./when.js";

/** @import { Fact } from "./facts.js" */
/** @import { Code, Role } from "./types.js" */
/** @typedef {{ role: Role, organisation: string }} Speaker */

const SPECIAL_LABELS = new Map(LABELS);

/** @param {string} field */
export function labelOf(field) {
  const name = stem(field[0] === "_" ? field.replace(/^_+/, "") : field);
  return SPECIAL_LABELS.get(name) ?? inWords(name);
}

export class Wording {
  isDisplay = false;

  /** A phrase with `{0}`, `{1}` and so on filled in. @param {string} phrase @param {(string | number)[]} values */
  say(phrase, ...values) {
    return values.length ? phrase.replace(/\{(\d)\}/g, (_, place) => `${values[place]}`) : phrase;
  }

  /** A status, a flag or another word of a fixed vocabulary. @param {string} text */
  term(text) {
    return text;
  }

  /** @param {string} label */
  label(label) {
    return label;
  }

  /** Whether a field only serves software. @param {string} _label */
  isTechnical(_label) {
    return false;
  }

  /** @param {string} type of a resource */
  type(type) {
    return inWords(type);
  }

  /** @param {string} decimal */
  number(decimal) {
    return decimal;
  }

  /** @param {string} text a FHIR dateTime */
  date(text) {
    return text;
  }

  /** The value of a field. @param {string} text @param {string} _field */
  string(text, _field) {
    return readable(text);
  }

  /** A message about data that was not delivered. @param {string} text */
  notice(text) {
    return text;
  }

  /** A code without a name: `oral`, or `code 7980 (rxnorm)` if it is not a word. @param {Code} code */
  code({ system, code }) {
    const name = system?.split("/").at(-1);
    return /\d/.test(code) ? `code ${code}${name ? ` (${name === "sct" ? "SNOMED CT" : name})` : ""}` : code;
  }

  /** @param {string} mspId */
  organisation(mspId) {
    return mspId;
  }

  /** A patient belongs to a hospital on the ledger, but does not speak for it. @param {Speaker} author */
  author({ role, organisation }) {
    if (role === "practitioner") return this.organisation(organisation);
    return role === "patient" ? this.say("the patient") : this.say("the patient's representative");
  }

  /** `at HospitalAMSP`, or `according to the patient`. @param {Speaker} author */
  whence(author) {
    const who = this.author(author);
    return author.role === "practitioner" ? this.say("at {0}", who) : this.say("according to {0}", who);
  }

  /** @param {string} id @param {Speaker} author */
  record(id, author) {
    return `Record ${id} from ${this.author(author)}`;
  }

  /** @param {Fact} fact */
  entry(fact) {
    return fact.plain;
  }
}

export const PLAIN = new Wording();
