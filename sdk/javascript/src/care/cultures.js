// The organism that a culture has found. Another organism does not displace it, and neither does a second sample of that day.

import { CULTURES, CULTURES_APART_S, FAILURES, NEGATIONS } from "./tables.js";
import { hasPhrase, words } from "./values.js";

/** @import { Fact } from "./facts.js" */

/** In lower case. Empty for a negative culture, and for every other kind of result. @param {Fact} fact */
export function organismOf({ type, name, codes, plain: { quantity, value } }) {
  if (type !== "Observation" || quantity || !value) return "";
  const isCulture = hasPhrase(name, CULTURES) || codes.some((code) => hasPhrase(code.display ?? "", CULTURES));
  if (!isCulture || hasPhrase(value, FAILURES)) return "";
  // Only the first word counts, because of "Gram negative rods".
  return NEGATIONS.split(" ").includes(words(value)[0]) ? "" : value.toLowerCase();
}

/** Whether a negative culture at this time shows that the organism is gone. @param {Fact} positive @param {Fact["when"]} negative */
export const isCleared = ({ when }, negative) => !!when && !!negative && when[0] + CULTURES_APART_S <= negative[0];
