// Which entries, other than allergies, describe the patient's own reaction to a substance.

import { ingredients } from "./drugs.js";
import { isFamilyHistory, namesReaction } from "./subject.js";
import {
  ALLERGY_STATUS,
  CAUSES,
  FORBIDDEN,
  FREE_OF,
  HARMS,
  OMISSIONS,
  REMEDIES,
  STOPPED,
  TOLERATED,
  WITHOUT,
} from "./tables.js";
import { hasPhrase, joined, words } from "./values.js";

/** @import { Fact } from "./facts.js" */
/** @import { Wording } from "./wording.js" */

/** @param {string} text */
const namesDrug = (text) => ingredients(text).length > 0;
/** @param {string} text */
export const namesHarm = (text) => hasPhrase(text, HARMS);

/** @param {Fact} fact */
export const isReaction = ({ codes, name }) =>
  codes.some((it) => it.system?.includes("icd-10") && it.code.startsWith(ALLERGY_STATUS)) ||
  ((namesReaction(name) || isHarm(untolerated(name))) && !isFamilyHistory(name));

/** The drug must be in the clause that gives the cause. "Drug-induced" points to any drug in the name. @param {string} name */
const isHarm = (name) =>
  namesHarm(name) &&
  namesDrug(name) &&
  name.split(",").some((it) => hasPhrase(it, CAUSES) && (hasPhrase(it, "drug") || namesDrug(it)));

/** Whether an AdverseEvent says only that a dose was not given. @param {Fact} fact */
export const isOmission = ({ name }) => hasPhrase(name, OMISSIONS) && !namesReaction(name) && !namesHarm(name);

/** Why a drug was stopped or paused. Empty if the entry does not say. @param {Fact} fact @param {Wording} [wording] */
export function stopReason(fact, wording) {
  const note = fact.detail("note", wording);
  // The reason of any other order is what the drug is taken for.
  const against = fact.status.startsWith(FORBIDDEN) && fact.detail("reason", wording);
  return joined([fact.detail("status reason", wording), against, hasPhrase(note, STOPPED) && note], "; ");
}

/** A text without clauses such as "tolerates cefalexin" and "treated with adrenaline". @param {string} text */
export const untolerated = (text) =>
  text
    .split(/[(),;.]/)
    .flatMap(accusingPart)
    .join(",");

/** The part of a clause that can name the cause of a reaction. In doubt, that is all of it. @param {string} clause */
function accusingPart(clause) {
  const said = `${words(clause).join(" ")} `;
  if (said.startsWith("treated with ") && hasPhrase(clause, REMEDIES)) return [];
  const [, before = "", remedy = ""] = /^(.*?) treated with (.*)/s.exec(clause) ?? [];
  if (hasPhrase(remedy, REMEDIES) && hasPhrase(before, "to") && !hasPhrase(before, "when,while,being")) return [before];
  const opening = TOLERATED.split(",").find((it) => said.startsWith(`${it} `));
  if (!opening) return [clause];
  // "Not allergic to X but anaphylaxis with Y" and "tolerates X but not Y" clear X. "Tolerates X but only with Y" does not.
  const rest = clause.split(" but ").slice(1).join(" but ");
  const isContrast = rest.startsWith("not ") && !hasPhrase(rest, "with,without");
  if ((isContrast || (opening.includes("allerg") && namesReaction(rest))) && namesDrug(rest)) return [rest];
  return hasPhrase(clause, "but,except") ? [clause] : [];
}

/** A drug's name without what it says that the drug lacks, as in "non-aspirin" and "heparin-free". @param {string} name */
export function affirmed(name) {
  const said = words(name);
  const kept = said.filter((_, place) => !WITHOUT.includes(said[place - 1]) && !FREE_OF.includes(said[place + 1]));
  return kept.length === said.length ? name : kept.join(" ");
}
