// A laboratory's interpretation of a result. A code counts only with HL7's system, and then outranks the words beside it.

import { codesOf, conceptName, otherName } from "./concept.js";
import {
  ABNORMAL_CODES,
  CRITICAL_CODES,
  CRITICAL_WORDS,
  FLAG_SYSTEMS,
  FLAG_WORDS,
  FLAGS,
  NOT_CRITICAL,
} from "./tables.js";
import { hasPhrase, items, joined, words } from "./values.js";

/** @import { Fhir } from "./types.js" */
/** @import { Wording } from "./wording.js" */

/** @param {Fhir} part @param {Wording} w */
export const flagsOf = (part, w) => items(part?.interpretation).map((it) => flagOf(it, w));

/** The meaning of the standard code, and the laboratory's own words if they say something else. @param {Fhir} concept @param {Wording} w */
function flagOf(concept, w) {
  const [own, all] = [conceptName(concept), codesOf(concept)];
  const standard = all.filter(({ system = "" }) => FLAG_SYSTEMS.some((it) => system.toLowerCase().includes(it)));
  const said = joined([own, otherName(all, own)], ", ");
  const saysCritical = hasPhrase(said, CRITICAL_WORDS) && !hasPhrase(said, NOT_CRITICAL);
  const [code, meaning] = FLAGS.find(([known]) => standard.some((it) => it.code === known)) ?? [];
  if (!code || !meaning) {
    const [isUnderstood, shown] = [
      hasPhrase(said, FLAG_WORDS),
      joined([conceptName(concept, w), otherName(all, own)], ", "),
    ];
    // A bare HH may mean something else, but to ignore it would be the worse mistake.
    const isCritical = saysCritical || words(said).some((it) => CRITICAL_CODES.includes(it.toUpperCase()));
    return {
      text: isUnderstood || !said ? shown : w.say("{0} (flag not understood)", shown),
      isCritical,
      isUnderstood,
    };
  }
  const addsNothing =
    own.split(", ").every((part) => all.some((it) => it.code === part)) ||
    own
      .toLowerCase()
      .split(" ")
      .every((word) => meaning.split(" ").some((it) => it.startsWith(word)));
  return {
    text: addsNothing ? w.term(meaning) : `${w.term(meaning)} (${conceptName(concept, w)})`,
    isCritical: CRITICAL_CODES.includes(code) || (saysCritical && ABNORMAL_CODES.includes(code)),
    isUnderstood: true,
  };
}
