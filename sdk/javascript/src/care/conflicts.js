// Where entries contradict each other. All of them stay in the chart, and an alert names them.

import { specificTokens } from "./concept.js";
import { covers, deniedScope } from "./denials.js";
import { dosagesOf } from "./dosage.js";
import { substanceKey } from "./drugs.js";
import { valuesText } from "./measurement.js";
import { hasValue } from "./series.js";
import { FORBIDDEN, QUOTED_MAX } from "./tables.js";
import {
  asciiLower,
  distinct,
  ensure,
  groupBy,
  inKeyOrder,
  items,
  joined,
  sortedBy,
  target,
  texts,
  word,
  words,
} from "./values.js";
import { day, isBefore, whenOf } from "./when.js";
import { PLAIN } from "./wording.js";

/** @import { Fact } from "./facts.js" */
/** @import { Finding } from "./model.js" */
/** @import { History } from "./series.js" */
/** @import { Wording } from "./wording.js" */

const DOSAGE_PARTS = ["doseAndRate", "timing", "route", "text", "asNeededBoolean", "maxDosePerPeriod"];

/** @param {Fact[]} facts @param {(fact: Fact) => string | undefined} aspect */
const differ = (facts, aspect) => facts.length > 1 && distinct(facts.map(aspect).filter(Boolean)).length > 1;
/** @param {Fact[]} facts */
const systemsOf = (facts) => new Set(facts.flatMap((it) => it.items).map((it) => it.system));
/** @param {Fact[]} facts */
const firstAndRest = ([first, ...rest]) => [[first], rest];

/** Among the allergies, the problems or the medications. @param {Fact[]} facts */
export function disagreements(facts) {
  /** @type {Map<string, string>} */
  const byCodes = new Map();
  const standing = facts.filter(
    (it) => !it.isUnnamed && it.type !== "MedicationDispense" && it.type !== "MedicationAdministration",
  );
  const things = groupBy(standing, (fact) => {
    const site = fact.detail("site").toLowerCase();
    const codes = specificTokens(fact.codes)
      .map((it) => it + site)
      .join("\0");
    const named = () => (fact.topic === "Problem" ? words(fact.name).join(" ") + site : substanceKey(fact.name));
    // An allergy's code may be as general as "food allergy".
    return !codes || fact.topic === "Allergy" ? named() : ensure(byCodes, codes, named);
  });
  return [...inKeyOrder(things).flatMap(disagreement), ...contradictedDenials(facts)];
}

/** @param {Fact[]} said about one thing */
function disagreement(said) {
  const open = said.filter((it) => it.mayApply);
  if (!open.length) return [];
  const [heard, start] = [systemsOf(open), sortedBy(open, (it) => it.when)[0].when];
  // A system's own entry that has ended is history beside its open one. A refutation never is.
  const opposed = said.filter((fact) => {
    const end = fact.status === "completed" ? fact.when : whenOf(word(fact.resource.abatementDateTime));
    if (fact.mayApply || isBefore(end, start)) return false;
    const before = heard.size;
    for (const it of fact.items) heard.add(it.system);
    return heard.size > before || fact.plain.phase === "refuted";
  });
  const restriction = (/** @type {Fact} */ fact) =>
    [FORBIDDEN, "on hold"].find((it) => fact.status.startsWith(it)) ?? "none";
  const dosesDiffer =
    open[0].topic === "Medication" && (dosagesDiffer(open) || differ(open, strength) || differ(open, restriction));
  const risksDiffer = differ(open, (it) => it.detail("criticality").replaceAll("unable-to-assess", ""));
  const sides = opposed.length ? [open, opposed] : firstAndRest(open);
  return dosesDiffer || risksDiffer || opposed.length
    ? [conflict(dosesDiffer ? "high" : "moderate", sides, stance)]
    : [];
}

/** Coded dosages differ only in a part that both give. Others differ unless they read the same. @param {Fact[]} open */
function dosagesDiffer(open) {
  const dosed = open.filter((it) => it.plain.dose);
  const part = (/** @type {Fact} */ { resource, writer }, /** @type {string} */ name) =>
    joined(
      dosagesOf(resource)
        .flatMap((it) => items(it?.[name]))
        .map((it) => writer.text(it)),
      " ",
    ).toLowerCase();
  if (dosed.some((it) => !part(it, "doseAndRate")))
    return differ(dosed, (it) => it.plain.dose?.join(" ").toLowerCase());
  return DOSAGE_PARTS.some((name) => differ(dosed, (it) => part(it, name)));
}

/** The numbers in a drug's name, and the strengths of its ingredients. @param {Fact} fact */
const strength = (fact) =>
  distinct(`${fact.name} ${fact.detail("ingredient")}`.split(/[^\d.]/).filter((it) => /\d/.test(it)))
    .sort()
    .join(" ");

/** @param {Fact[]} facts */
function contradictedDenials(facts) {
  const byScope = groupBy(
    facts.filter((it) => it.mayApply),
    deniedScope,
  );
  return [...byScope].flatMap(([scope, denials]) => {
    const against = byScope.get(undefined)?.filter((it) => scope && covers(scope, it)) ?? [];
    return against.length
      ? [conflict(denials[0].topic === "Allergy" ? "high" : "moderate", [denials, against], stance)]
      : [];
  });
}

/** A critical latest result, and two sources with different values for one moment. @param {History} series @returns {Finding[]} */
export function resultAlerts({ latest }) {
  const byMoment = groupBy(
    latest.filter((it) => it.when && hasValue(it)),
    (it) => `${it.when}`,
  );
  // One laboratory may well report two findings for one moment.
  const differing = [...byMoment.values()]
    .reverse()
    .filter((said) => systemsOf(said).size > 1 && distinct(said.map((it) => values(it, PLAIN))).length > 1);
  const critical = latest.filter((it) => it.isCritical && it.status !== "cancelled");
  return [
    ...critical.map(criticalResult),
    ...differing.map((said) => conflict("moderate", firstAndRest(said), values)),
  ];
}

/** @param {Fact} fact @returns {Finding} */
function criticalResult(fact) {
  const text = (/** @type {Wording} */ w) => {
    const [entry, date] = [w.entry(fact), fact.bestDate && w.say("on {0}", w.date(day(fact.bestDate)))];
    return w.say("{0}: {1} {2}", entry.name, valuesText(entry, w), joined([date, fact.whence(w)], " "));
  };
  return { kind: "criticalResult", severity: "high", text, items: fact.items };
}

/** Facts that still stand, although their report or a copy of them is marked as entered in error. @param {Fact[]} facts @param {Fact[]} inError */
export function retractions(facts, inError) {
  const retracted = new Map(inError.flatMap((fact) => [...copyKeys(fact), ...resultsOf(fact)].map((it) => [it, fact])));
  if (!retracted.size) return [];
  // A report that was issued again vouches for its results.
  for (const name of facts.flatMap(resultsOf)) retracted.delete(name);
  return facts.flatMap((fact) => {
    const other = [...fact.items.map((it) => it.name), ...copyKeys(fact)].map((it) => retracted.get(it)).find(Boolean);
    return other
      ? [conflict("moderate", [[fact], [other]], (it, w) => joined([values(it, w), stance(it, w)], ", "))]
      : [];
  });
}

/** @param {Fact} fact */
const resultsOf = ({ resource }) =>
  [...texts(resource, "result.reference"), ...texts(resource, "hasMember.reference")].flatMap((it) => target(it) ?? []);

/** Copies share an identifier and their content. A correction shares only the identifier. @param {Fact} fact */
const copyKeys = (fact) =>
  fact.items
    .flatMap((it) => items(it.value.identifier))
    .filter((it) => typeof it?.system === "string" && typeof it.value === "string")
    .map((it) => JSON.stringify([it.system, it.value, fact.type, fact.name, values(fact, PLAIN), fact.plain.dose]));

/** @param {Fact} fact @param {Wording} w */
function stance(fact, w) {
  const [{ status, dose = [] }, risk] = [w.entry(fact), fact.detail("criticality", w)];
  return joined(
    [status ?? w.say("listed"), risk && w.say("criticality {0}", risk), ...(fact.mayApply ? dose : [])],
    ", ",
  );
}

/** @param {Fact} fact @param {Wording} w */
function values(fact, w) {
  const { value, components = [] } = w.entry(fact);
  return joined([value, ...components.map((it) => it.value)], " / ");
}

/** FHIR does not say when an order was stopped, so this is the entry's own date. @param {Fact} fact @param {Wording} w */
const dateIfEnded = ({ topic, mayApply, bestDate }, w) =>
  topic === "Medication" && !mayApply && bestDate ? w.say("(entry dated {0})", w.date(day(bestDate))) : "";

/**
 * `Gout: active at A, but resolved at B and refuted at C`.
 * @param {Finding["severity"]} severity @param {Fact[][]} sides the two that disagree @param {typeof stance} describe
 * @returns {Finding}
 */
function conflict(severity, sides, describe) {
  const shown = sides.map((it) => it.slice(0, QUOTED_MAX));
  const [all, quoted] = [sides.flat(), shown.flat()];
  const text = (/** @type {Wording} */ w) => {
    const quote = (/** @type {Fact} */ fact) => {
      const last = quoted[quoted.indexOf(fact) - 1];
      const label = last && asciiLower(fact.name) === asciiLower(last.name) ? "" : `${w.entry(fact).name}:`;
      return joined([label, describe(fact, w), fact.whence(w), dateIfEnded(fact, w)], " ");
    };
    const listed = shown.map((it) => it.map(quote).join(w.say(" and "))).join(w.say(", but "));
    const more = all.length - quoted.length;
    return more ? w.say("{0}. Other entries that differ: {1}", listed, more) : listed;
  };
  return { kind: "conflict", severity, text, items: all.flatMap((it) => it.items) };
}
