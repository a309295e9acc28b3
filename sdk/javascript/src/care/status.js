// An entry's status as its source gives it. No status is made up.

import { conceptName } from "./concept.js";
import { CLINICAL, CURRENT, ENTERED_IN_ERROR, FORBIDDEN, PAST, PROPOSALS, VERIFICATION } from "./tables.js";
import { choice, inWords, texts, word } from "./values.js";

/** @import { Entry, Fhir } from "./types.js" */
/** @import { Wording } from "./wording.js" */

const CLINICAL_WORDS = new Map(CLINICAL);
const VERIFICATION_WORDS = new Map(VERIFICATION.map((it) => [it, inWords(it)]));

/** The first code that has words, or else whatever the concept says. @param {Fhir} concept @param {Map<string, string>} known */
const coded = (concept, known) =>
  concept
    ? (texts(concept, "coding.code")
        .map((it) => known.get(it.toLowerCase()))
        .find(Boolean) ?? inWords(conceptName(concept)))
    : "";

/** @param {Fhir} resource @param {Wording} w @returns {Pick<Entry, "status" | "phase" | "certainty">} */
export function statusOf(resource, w) {
  const verification = coded(resource.verificationStatus, VERIFICATION_WORDS);
  const status = coded(resource.clinicalStatus, CLINICAL_WORDS) || inWords(conceptName(resource.status));
  // "Active" is often only a default, and would contradict a refutation or a prohibition.
  const overriding = (/** @type {string} */ it) =>
    status && status !== "active" ? `${w.term(it)} (${w.term(status)})` : w.term(it);
  if (verification === ENTERED_IN_ERROR) return { status: w.term(verification), phase: "past" };
  if (verification === "refuted") return { status: overriding(verification), phase: "refuted" };
  const prohibition =
    resource.doNotPerform === true &&
    (word(resource.resourceType).startsWith("Medication") ? FORBIDDEN : "must not be done");
  return {
    status: prohibition ? overriding(prohibition) : w.term(status),
    phase: phaseOf(resource, status),
    certainty: w.term(verification),
  };
}

/** @param {Fhir} resource @param {string} status */
function phaseOf(resource, status) {
  if (CURRENT.includes(status)) return PROPOSALS.includes(resource.intent) ? "unknown" : "current";
  const hasEnded = status ? PAST.includes(status) : ![undefined, false].includes(choice(resource, "abatement"));
  return hasEnded ? "past" : "unknown";
}
