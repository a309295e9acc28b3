// Who says who a patient is. A patient can write, retitle and replace any of their records, so each source is checked on the ledger.

import { pieces } from "../../../../sdk/javascript/src/bytes.js";
import { isDate } from "../../../../sdk/javascript/src/formats/date.js";
import { isPastName, presentName } from "../../../../sdk/javascript/src/formats/human-name.js";
import { texts } from "../../../../sdk/javascript/src/formats/json.js";
import { unlessOlderPeer } from "../../../../sdk/javascript/src/health/refusals.js";
import { jsonIn, list, object, text, textOf } from "../sdk.js";
import { NAME_CHARACTERS_MAX, recordIdOf, verifiedDetails } from "./details.js";

/** @import { PatientConfirmation, Purpose } from "../model.js" */
/** @import { Bytes, Json, Listed, Person } from "../sdk.js" */
/** @typedef {{ name: string, birthDate?: string, recordNumber?: string, record: string }} Source */
/**
 * @typedef {object} Evidence
 * @property {(Source & { org: string })[]} confirmed by hospitals: first what their staff checked, then what their EHRs say
 * @property {Source} [claimed] what the patient entered
 * @property {string[]} withdrawn hospitals that have undone their confirmation
 * @property {string[]} unreadable hospitals whose confirmed details are missing, hidden or changed
 * @property {boolean} isIncomplete whether a record that may matter could not be opened
 */
/**
 * @typedef {object} Reader
 * @property {Person} person
 * @property {Purpose} purpose
 * @property {(records: Listed[]) => Promise<Map<string, { content?: Bytes }>>} open
 * @property {Map<string, { content?: Bytes }>} [opened] records that are open already; only these count without a card
 */
/** @typedef {Pick<Reader, "person" | "purpose">} Asker */

/** Most patients in one query, as the contract has it. */
const PATIENTS_AT_ONCE = 100;
/** A larger record without a card is not searched for a registration. */
const UNTITLED_BYTES_MAX = 1 << 20;
/** What synchronisation stores in a Patient's own record. */
const REGISTRATION_TYPES = "Patient Organization Practitioner PractitionerRole RelatedPerson Location Endpoint".split(
  " ",
);

/** The author of a record's version never changes, so a confirmed one is remembered. @type {WeakMap<Person, Map<string, Promise<boolean>>>} */
const authorChecks = new WeakMap();

/** @param {Person} person @param {string[]} patients */
export async function confirmationsOf(person, patients) {
  return (await person.perChannel(patients, (id) => id, confirmationsHere)).flat();
}

/** Asked on the patients' own channel, so that only its holders learn who is looked up. @param {Person} person @param {string[]} patients */
async function confirmationsHere(person, patients) {
  const asked = pieces(patients, PATIENTS_AT_ONCE).map((some) =>
    person.crossChecked.identity.confirmations(some).catch(unlessOlderPeer),
  );
  return (await Promise.all(asked)).flatMap((it) => it ?? []);
}

/** @param {Reader} reader @param {Listed[]} chart one patient's, with cards @param {PatientConfirmation[]} confirmations that patient's */
export async function evidenceOf(reader, chart, confirmations) {
  const records = chart.filter((it) => it.status === "active").sort((a, b) => b.created - a.created);
  const ids = confirmations.map((it) => it.commitment && recordIdOf(it.commitment));
  const mayRegister = (/** @type {Listed} */ it) =>
    it.card ? isRegistration(it) : reader.opened?.get(it.id)?.content && it.size <= UNTITLED_BYTES_MAX;
  const wanted = records.filter((it) => ids.includes(it.id) || mayRegister(it));
  const contents = await reader.open(wanted);
  const isIncomplete = wanted.some((it) => (it.card || ids.includes(it.id)) && !contents.get(it.id)?.content);
  /** @type {Evidence} */
  const evidence = { confirmed: [], claimed: profileIn(records), withdrawn: [], unreadable: [], isIncomplete };
  for (const { org, commitment } of [...confirmations].sort((a, b) => b.at - a.at)) {
    const content = commitment && contents.get(recordIdOf(commitment))?.content;
    const details = content && (await verifiedDetails(content, commitment));
    if (details) evidence.confirmed.push({ ...details, org, record: recordIdOf(commitment) });
    else evidence[commitment ? "unreadable" : "withdrawn"].push(org);
  }
  for (const record of wanted.filter(mayRegister)) {
    const source = registrationIn(record, contents.get(record.id)?.content);
    if (!source) continue;
    if (!(await checkAuthor(reader, record))) evidence.claimed ??= { ...source, recordNumber: undefined };
    else if (!evidence.withdrawn.includes(record.org)) evidence.confirmed.push({ ...source, org: record.org });
  }
  return evidence;
}

/** @param {Listed[]} records the newest first @returns {Source | undefined} */
function profileIn(records) {
  const profile = records.find((it) => it.card?.kind === "profile" && it.author === it.owner);
  return profile?.card && { name: profile.card.title, birthDate: profile.card.date, record: profile.id };
}

/** @param {Listed} record */
const isRegistration = ({ card, retitled }) => card?.kind === "patient" && !retitled;

/** Starts the checks of `evidenceOf` that need no content. @param {Asker} reader @param {Listed[]} chart with cards */
export function checkAuthors(reader, chart) {
  for (const record of chart.filter(isRegistration)) checkAuthor(reader, record);
}

/** @param {Asker} reader @param {Listed} record */
function checkAuthor({ person, purpose }, record) {
  /** @type {Map<string, Promise<boolean>>} */
  const checks = authorChecks.get(person) ?? new Map();
  const key = [record.owner, record.org, record.id, record.version, record.commitment].join();
  const check =
    checks.get(key) ?? person.forPatient(record.owner, (it) => isByClinician({ person: it, purpose }, record));
  authorChecks.set(person, checks.set(key, check));
  const forget = () => checks.delete(key);
  check.then((holds) => holds || forget(), forget);
  return check;
}

/** Whether a clinician of the record's hospital wrote its current version. @param {Asker} reader @param {Listed} record */
async function isByClinician({ person, purpose }, record) {
  if (record.author === record.owner) return false;
  const current = (await person.crossChecked.records.history(record.id, purpose)).at(-1);
  if (current?.version !== record.version) return false;
  const author = await person.crossChecked.identity.get(current.author);
  return author.role === "practitioner" && author.msp === record.org;
}

/** @param {Listed} record @param {Bytes} [content] @returns {Source | undefined} */
function registrationIn(record, content) {
  const whole = object(content && jsonIn(textOf(content)));
  const resources = whole.resourceType === "Bundle" ? list(whole.entry).map((it) => object(it.resource)) : [whole];
  // A document or a claim may only repeat the name that the patient gave.
  if (!record.card && !resources.every((it) => REGISTRATION_TYPES.includes(text(it.resourceType)))) return undefined;
  const isReplaced = (/** @type {Json} */ it) => list(it.link).some((link) => link.type === "replaced-by");
  const patient = resources.find((it) => it.resourceType === "Patient" && !isReplaced(it) && nameIn(it));
  if (!patient) return undefined;
  const birthDate = [text(patient.birthDate)].find(isDate);
  return { name: nameIn(patient), birthDate, recordNumber: numberIn(patient), record: record.id };
}

/** A past name does not confirm who the patient is now. @param {Json} patient */
function nameIn(patient) {
  const name = presentName(list(patient.name).filter((it) => !isPastName(it))) ?? {};
  const spelt = [...texts(name.given), text(name.family)].join(" ").trim();
  return (text(name.text) || spelt).slice(0, 2 * NAME_CHARACTERS_MAX);
}

/** Any other identifier could be a social security or passport number. @param {Json} patient */
function numberIn(patient) {
  const isRecordNumber = (/** @type {Json} */ it) =>
    list(object(it.type).coding).some((coding) => coding.code === "MR") || /\bmrn\b/i.test(text(it.system));
  return text(list(patient.identifier).find((it) => it.use !== "old" && isRecordNumber(it))?.value) || undefined;
}
