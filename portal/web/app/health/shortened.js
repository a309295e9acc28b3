// The short wordings that a row shows in the place of the chart's whole texts, which stay under "More details".

import { at, isObject, items, texts } from "../../../../sdk/javascript/src/care/values.js";
import { labelOf } from "../../../../sdk/javascript/src/care/wording.js";
import { targetOf } from "../sdk/care.js";
import { t, writtenDay } from "../texts.js";
import { said } from "../words.js";
import { nameOf } from "./contacts.js";
import { mentions } from "./phrases.js";
import { isOnlyCode, withoutSemanticTags } from "./plain.js";

/** @import { Entry, Fhir } from "../sdk/care.js" */
/** @import { Words } from "./doses.js" */

const SEVERITIES = { mild: t("mild"), moderate: t("moderate"), severe: t("severe") };
/** Their values are concepts or notes, which other systems load with synonyms and extensions. */
const SHORTENED_KEYS = [
  "note",
  "reason",
  "severity",
  "site",
  "stage",
  "method",
  "outcome",
  "status reason",
  "conclusion code",
];
/** A synonym that names a side says more than the name does. */
const SIDE = /\b(left|right|bilateral|both|link[se]\w?|recht[se]\w?|beid\w+)\b/i;
const QUALIFIES = /\b(not?|non|never|without|ex|former|weak\w*|possibl\w+|probabl\w+|nicht|kein\w*)\b|[\d+]/i;

/** Empty if there is only a code, and the chart has no name for it anywhere. @param {Fhir} concept @param {Words} words */
function conceptText(concept, words) {
  if (!isObject(concept) || concept.modifierExtension) return words.value(concept);
  const own = nameOf(concept);
  const name = own ? words.value(own) : words.value({ ...concept, extension: undefined });
  if (!own && isOnlyCode(name)) return "";
  const sided = !SIDE.test(name) && texts(concept, "coding.display").find((display) => SIDE.test(display));
  const qualifiers = at(concept, "extension.valueCodeableConcept").map(nameOf);
  return withoutSemanticTags([name, sided, ...qualifiers].filter(Boolean).join(", "));
}

/** By the key of the chart's detail. An empty text keeps the detail out of the row. @param {Entry} entry @param {Fhir} resource @param {Words} words */
export function shortDetails(entry, resource, words) {
  /** @type {Record<string, string>} */
  const short = {};
  const keys = (entry.details ?? []).map((detail) => detail.key);
  const fieldsByKey = Map.groupBy(Object.keys(resource), labelOf);
  for (const key of SHORTENED_KEYS.filter((known) => keys.includes(known) && fieldsByKey.has(known))) {
    const values = (fieldsByKey.get(key) ?? []).flatMap((field) => items(resource[field]));
    const parts = values.map((value) => {
      if (key === "note") return words.value(value?.modifierExtension ? value : (value?.text ?? value));
      if (value?.reference && !value.display && !targetOf(entry, value)) return "";
      return key === "stage" && value?.summary ? stageText(value.summary, words) : conceptText(value, words);
    });
    short[key] = [...new Set(parts.filter(Boolean))].join(key === "note" ? "\n" : "; ");
  }
  if (entry.type === "Condition") {
    if (typeof resource.onsetDateTime === "string") short.onset = writtenDay(resource.onsetDateTime);
    if (typeof resource.abatementDateTime === "string") short.ended = writtenDay(resource.abatementDateTime);
  }
  const period = resource.effectivePeriod;
  const repeatsDate = period && !period.end && period.start === entry.date && Date.parse(period.start) < Date.now();
  if (repeatsDate && entry.type.startsWith("Medication")) short.period = "";
  return short;
}

/** A stage such as `pT2` is its own name. @param {Fhir} summary @param {Words} words */
const stageText = (summary, words) => conceptText(summary, words) || readableCode(summary);

/** @param {Fhir} concept */
const readableCode = (concept) =>
  texts(concept, "coding.code").find((code) => /^[a-z]{1,4}\d\w{0,3}$/i.test(code)) ?? "";

/** For a result whose value is a concept. @param {Fhir} part an Observation or a component @param {Words} words */
export function shortValue(part, words) {
  const concept = part?.valueCodeableConcept;
  if (!concept?.coding || !texts(concept, "coding.code").length) return undefined;
  const name = nameOf(concept);
  // A synonym is left out only if it cannot say something else.
  const isRepeat = (/** @type {string} */ display) => mentions(display, name) && !QUALIFIES.test(display);
  const isPlain = !concept.extension && texts(concept, "coding.display").every(isRepeat);
  const text = name ? words.value(isPlain ? name : concept) : conceptText(concept, words) || readableCode(concept);
  return withoutSemanticTags(text) || t("Only a code was sent");
}

/** `Hives (severe)`. Nothing if a reaction has a modifier. @param {Fhir} allergy @param {Words} words */
export function shortReactions(allergy, words) {
  const reactions = items(allergy.reaction);
  if (!reactions.every((reaction) => isObject(reaction) && !reaction.modifierExtension)) return undefined;
  const substances = new Set(reactions.map((reaction) => nameOf(reaction.substance)));
  const parts = reactions.map((reaction) => {
    const substance = substances.size > 1 && withoutSemanticTags(nameOf(reaction.substance));
    const about = [said(SEVERITIES, words.value(reaction.severity)), substance].filter(Boolean);
    return { signs: signsOf(reaction, words), about: about.join(", ") };
  });
  const described = parts
    .filter(({ signs }) => signs)
    .map(({ signs, about }) => (about ? `${signs} (${about})` : signs));
  // Converters send an allergy's severity as a reaction of its own.
  const severity = parts.flatMap(({ signs, about }) => (!signs && about) || []).join(", ");
  if (!described.length) return [t("not described") + (severity && ` (${severity})`)];
  return severity ? [...described, t("also recorded as {severity}", { severity })] : [...new Set(described)];
}

/** A description stands in for one sign that has only a code. @param {Fhir} reaction @param {Words} words */
function signsOf(reaction, words) {
  const names = at(reaction, "manifestation")
    .filter((sign) => sign?.coding || nameOf(sign) || !isObject(sign))
    .map((sign) => conceptText(sign, words));
  const written = [...texts(reaction, "description"), ...texts(reaction, "note.text")].map((text) =>
    words.value(text.startsWith("<div") ? { div: text } : text),
  );
  const isNameMissing = names.filter((name) => !name).length > Math.min(1, written.length);
  const signs = [...names, ...written, isNameMissing ? t("a symptom without a name") : ""].filter(Boolean);
  return [...Map.groupBy(signs, (sign) => sign.toLowerCase()).values()].map(([first]) => first).join(", ");
}
