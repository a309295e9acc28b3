// The keys by which two entries are certainly of one drug, and those by which they may be.

import { codesOf, conceptName, isSpecific, token } from "./concept.js";
import { dosagesOf } from "./dosage.js";
import { namesDrug, substanceKey } from "./drugs.js";
import { ATC, ROUTES, RXNORM, SNOMED } from "./tables.js";
import { distinct, hasPhrase, joined } from "./values.js";

/** @import { Fact } from "./facts.js" */

/** Equal only for one drug by one route. A combination has the codes of its ingredients, so all of a system count together. @param {Fact} fact */
export function provingKeys(fact) {
  const own = fact.codes.filter(namesDrug);
  const sets = [RXNORM, ATC].map((system) =>
    distinct(own.filter((it) => it.system === system).map(token))
      .sort()
      .join(" "),
  );
  const named = fact.isUnnamed ? [] : fact.tokens.map((it) => `${it} ${substanceKey(fact.name)}`);
  const route = routeOf(fact);
  return [...sets.filter(Boolean), ...named].map((it) => `${it} ${route}`);
}

/** The codes and names under which entries may be of one drug. @param {Fact} fact */
export function similarKeys({ codes, name, isUnnamed }) {
  const ofSnomed = codes.filter((it) => it.system === SNOMED && isSpecific(it));
  const own = [...codes.filter(namesDrug), ...(ofSnomed.length === 1 ? ofSnomed : [])];
  const names = [...own.map((it) => it.display ?? ""), isUnnamed ? "" : name];
  return [...own.map(token), ...names.map(substanceKey)].filter(Boolean);
}

/** The routes that its name, form and dosages show. Empty for a drug that is taken by mouth. @param {Fact} fact */
function routeOf(fact) {
  const shown = (/** @type {string} */ text) =>
    ROUTES.filter(([phrases]) => hasPhrase(text, phrases)).map(([, it]) => it);
  const given = dosagesOf(fact.resource).flatMap((dosage) => {
    const text = [conceptName(dosage?.route), ...codesOf(dosage?.route).map((it) => it.code)].join(" ");
    return shown(text).length ? shown(text) : conceptName(dosage?.route).toLowerCase();
  });
  return joined(distinct([...shown(`${fact.name} ${fact.detail("form")}`), ...given]).sort(), " ");
}
