// What an EU Digital COVID Certificate says (schema 1.3): out of FHIR, checked, and as FHIR again for who reads it.

import { hex } from "../bytes.js";
import { list, object, text } from "../formats/json.js";
import { codesOf } from "./bundle.js";
import { uncertifiable, unreadable } from "./refusals.js";

/** @import { Json } from "../formats/json.js" */
/** @import { Holder } from "./bundle.js" */
/** @import { Issuing } from "./passport.js" */
/**
 * What FHIR does not say, or need not.
 * @typedef {object} Particulars
 * @property {string} country two capitals
 * @property {number} [dose] which one it was
 * @property {number} [doses] of how many
 * @property {string} [standardName] as the machine-readable lines of a passport have it: `MUELLER<<ERIKA`
 */

const [COVID, MRNA, OTHER, NUCLEIC_ACID] = ["840539006", "1119349007", "J07BX03", "LP6464-4"];
const [DETECTED, NOT_DETECTED] = ["260373001", "260415000"];
const VACCINES = [
  { cvx: ["207"], name: "Spikevax", vp: MRNA, mp: "EU/1/20/1507", ma: "ORG-100031184" },
  { cvx: ["208", "217"], name: "Comirnaty", vp: MRNA, mp: "EU/1/20/1528", ma: "ORG-100030215" },
  { cvx: ["210"], name: "Vaxzevria", vp: OTHER, mp: "EU/1/21/1529", ma: "ORG-100001699" },
  { cvx: ["211"], name: "Nuvaxovid", vp: OTHER, mp: "EU/1/21/1618", ma: "ORG-100032020" },
  { cvx: ["212"], name: "Jcovden", vp: OTHER, mp: "EU/1/20/1525", ma: "ORG-100001417" },
];
const TESTS = ["94500-6", "94309-2", "94531-1"].map((it) => `http://loinc.org|${it}`);
/** @type {Record<string, string>} of SNOMED CT, "positive" and "negative" among them */
const RESULTS = { [DETECTED]: DETECTED, 10828004: DETECTED, [NOT_DETECTED]: NOT_DETECTED, 260385009: NOT_DETECTED };
/** @type {Record<string, string>} ICAO 9303; other marks are dropped */
const SPELT = { Ä: "AE", Å: "AA", Æ: "AE", Ö: "OE", Ø: "OE", Œ: "OE", Ü: "UE", Þ: "TH", Ð: "D", Đ: "D", Ł: "L" };
/** What each kind of entry has. */
const FIELDS = { v: "tg vp mp ma dt co is ci", t: "tg tt sc tr co is ci", r: "tg fr df du co is ci" };

/** Whether the EU has words for it. @param {Json} fact */
export const isForEu = (fact) => Boolean(vaccineOf(fact) ?? resultOf(fact));

/** @param {Issuing} by @param {Holder} holder @param {Json} fact @param {Particulars} particulars */
export function euContent({ name, rid }, { family, given, birthDate }, fact, particulars) {
  const { country, standardName = `${standard(family)}<<${standard(given)}` } = particulars;
  const [, fnt, gnt] = /^([A-Z]+(?:<[A-Z]+)*)(?:<<([A-Z<]*))?$/.exec(standardName) ?? [];
  if (!/^[A-Z]{2}$/.test(country)) throw uncertifiable("a country has two capitals", "country");
  if (!fnt || standardName.length > 80)
    throw uncertifiable("the name is needed in Latin capitals, too", "standardName");
  const always = { tg: COVID, co: country, is: name, ci: `URN:UVCI:01:${country}:${hex(rid).toUpperCase()}` };
  const entry = vaccineOf(fact)
    ? { v: [{ ...always, ...vaccination(fact, particulars) }] }
    : { t: [{ ...always, ...test(fact), tc: name }] };
  return {
    ver: "1.3.0",
    nam: { fn: family, fnt, gn: given || undefined, gnt: gnt || undefined },
    dob: birthDate,
    ...entry,
  };
}

/** Its one entry, and its kind. @param {Json} content */
export function entryOf(content) {
  const kinds = /** @type {const} */ (["v", "t", "r"]).filter((it) => content[it]);
  const [[kind], entries, { fnt, gnt }] = [kinds, kinds.flatMap((it) => list(content[it])), object(content.nam)];
  if (entries.length !== 1) throw unreadable("it has not exactly one vaccination, test or recovery", "content");
  const [entry] = entries;
  const isWhole =
    [content.ver, content.dob, fnt ?? gnt, ...FIELDS[kind].split(" ").map((it) => entry[it])].every(
      (it) => typeof it === "string",
    ) &&
    (kind !== "v" || [entry.dn, entry.sd].every(isCount));
  if (!isWhole) throw unreadable("it lacks what the schema asks for", "content");
  return { kind, entry };
}

/** @param {Json} content @returns {Holder} */
export function euHolder({ nam, dob }) {
  const { fn, fnt, gn, gnt } = object(nam);
  return { family: text(fn ?? fnt), given: text(gn ?? gnt), birthDate: text(dob) };
}

/** @param {ReturnType<typeof entryOf>} said @returns {Json} */
export function asFact({ kind, entry }) {
  const disease = entry.tg === COVID ? "COVID-19" : text(entry.tg);
  if (kind === "r")
    return {
      resourceType: "Condition",
      code: { text: disease },
      clinicalStatus: { text: "resolved" },
      onsetDateTime: entry.fr,
      validFrom: entry.df,
      validUntil: entry.du,
    };
  if (kind === "t") {
    const result = { [DETECTED]: "detected", [NOT_DETECTED]: "not detected" }[text(entry.tr)] ?? entry.tr;
    const code = {
      text: `${disease} (${entry.tt === NUCLEIC_ACID ? "NAAT" : entry.tt === "LP217198-3" ? "RAT" : entry.tt})`,
    };
    return { resourceType: "Observation", code, valueCodeableConcept: { text: result }, effectiveDateTime: entry.sc };
  }
  const vaccineCode = { text: `${disease} (${VACCINES.find((it) => it.mp === entry.mp)?.name ?? entry.mp})` };
  const protocolApplied = [{ doseNumberPositiveInt: entry.dn, seriesDosesPositiveInt: entry.sd }];
  return { resourceType: "Immunization", vaccineCode, occurrenceDateTime: entry.dt, protocolApplied };
}

/** @param {Json} fact @param {Particulars} particulars */
function vaccination(fact, { dose, doses }) {
  const [{ vp, mp, ma }, [applied]] = [object(vaccineOf(fact)), list(fact.protocolApplied)];
  const dn = Number(applied?.doseNumberPositiveInt ?? applied?.doseNumberString ?? dose);
  const sd = Number(applied?.seriesDosesPositiveInt ?? applied?.seriesDosesString ?? doses);
  const dt = /^\d{4}-\d\d-\d\d/.exec(text(fact.occurrenceDateTime))?.[0];
  if (![dn, sd].every(isCount)) throw uncertifiable("it is not said which dose of how many this was", "dose");
  if (!dt) throw uncertifiable("the vaccination has no day");
  return { vp, mp, ma, dn, sd, dt };
}

/** @param {Json} fact */
function test(fact) {
  const [tr, taken] = [resultOf(fact), text(fact.effectiveDateTime)];
  if (!tr) throw uncertifiable("an EU certificate is of a vaccination against COVID-19, or a nucleic acid test for it");
  if (!/T.*(Z|[+-]\d\d:\d\d)$/.test(taken) || !Date.parse(taken)) throw uncertifiable("the test has no time of day");
  return { tt: NUCLEIC_ACID, tr, sc: `${new Date(taken).toISOString().slice(0, 19)}Z` };
}

/** @param {Json} fact */
const vaccineOf = ({ vaccineCode }) =>
  VACCINES.find(({ cvx }) => cvx.some((it) => codesOf(vaccineCode).includes(`http://hl7.org/fhir/sid/cvx|${it}`)));

/** @param {Json} fact */
function resultOf({ code, valueCodeableConcept }) {
  const results = Object.entries(RESULTS).filter(([it]) =>
    codesOf(valueCodeableConcept).includes(`http://snomed.info/sct|${it}`),
  );
  return codesOf(code).some((it) => TESTS.includes(it)) && results.length === 1 ? results[0][1] : undefined;
}

/** @param {unknown} value */
const isCount = (value) => Number.isInteger(value) && Number(value) > 0;

/** Letters of other scripts stay, and are refused. @param {string} name */
const standard = (name) =>
  name
    .trim()
    .normalize("NFC")
    .toUpperCase()
    .replace(/./g, (letter) => SPELT[letter] ?? letter)
    .normalize("NFD")
    .replace(/[\p{M}'’.]/gu, "")
    .replace(/[\s,-]+/g, "<");
