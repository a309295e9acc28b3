// The facts of a bill that select its benefits, as sdk/rust/src/fhir/claim/annex.rs reads them from FHIR.

import { invalid } from "../error.js";
import { canonicalCode, counterparts, serviceCodes, systemsOf } from "./codes.js";
import { dayNumber } from "./days.js";
import { tagOf } from "./opening.js";

/** @import { Bill, Item } from "./bill.js" */
/** @import { Paper } from "./plan.js" */
/** @typedef {{ codes: string[], diagnoses: string[] }} Coded */

const TOTAL_LINE = canonicalCode("revenue|0001");
const [REVENUE, ...DRUG_SYSTEMS] = systemsOf(["revenue|"]).concat(systemsOf(["ndc|", "rxnorm|"]));
/** The group of everything that has an NDC or an RxNorm code. */
const MEDICATIONS = "group|medication";

/** @param {Paper} paper @param {Bill} bill @param {Coded[]} services one for each item */
export const annexOf = async (paper, { type, stay, patientPaid = 0, otherPayer, items }, services) => ({
  claimType: type,
  statedOriginal: false,
  stay: stay && { from: dayNumber(stay.from), until: dayNumber(stay.until) },
  patientPaid,
  otherAllowed: otherPayer?.allowed,
  lines: await Promise.all(items.map((it, at) => lineOf(paper, it, services[at]))),
});

/** @param {Paper} paper @param {Item} item @param {Coded} service */
async function lineOf(paper, item, { codes, diagnoses }) {
  const [{ tagKey }, { place, revenue, units = 1, otherPayer }] = [paper, item];
  const tags = (/** @type {string[]} */ all) => Promise.all(all.map((it) => tagOf(tagKey, it)));
  const centres = revenue ? [canonicalCode(`revenue|${revenue.padStart(4, "0")}`)] : [];
  if ([...codes, ...centres].includes(TOTAL_LINE)) throw invalid("a total line is not a service", "omit that item");
  if (place !== undefined && !/^\d\d$/.test(place)) throw invalid("a place of service has two digits");
  const { shared, systems } = await groupsOf(paper, item, codes);
  return {
    codes: await tags([...counterparts(codes), ...centres]),
    systems: await tags(systemsOf(codes)),
    diagnosisSystems: await tags(systemsOf(diagnoses)),
    place: place && (await tagOf(tagKey, `place|${place}`)),
    thousandths: Number.isInteger(units) ? undefined : Math.round(units * 1000),
    otherPayer,
    groups: shared.length ? { codes: await tags(shared), systems: await tags(systems) } : undefined,
  };
}

/** What a line can share with a different service: a revenue code, or being a medication. @param {Paper} paper @param {Item} item @param {string[]} all the line's codes */
async function groupsOf(paper, { code = "", codes = [code] }, all) {
  const specific = codes.filter((it) => !canonicalCode(it).startsWith(REVENUE));
  const own = specific.length ? specific : codes;
  const [systems, spelt] = [systemsOf(own), (await Promise.all(own.map((it) => serviceCodes(paper, it)))).flat()];
  const shared = all.filter((it) => !spelt.includes(it));
  return { shared: DRUG_SYSTEMS.some((it) => systems.includes(it)) ? [...shared, MEDICATIONS] : shared, systems };
}
