// The input of a chart, with the authors' organisations and roles from the ledger.

import { hasCode, invalid, untrusted } from "../error.js";
import { unlessAbsent, unlessOlderPeer, WRONG_ROLE } from "../health/refusals.js";
import { limited, started } from "../wire/patience.js";
import { SYSTEM_MARK } from "./tables.js";
import { ensure, string } from "./values.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { Purpose, Record } from "../health/model.js" */
/** @import { Person } from "../health/person.js" */
/** @import { Fhir, Input, InputRecord, Role } from "./types.js" */
/** A listed record with its content, or with the error that kept it closed. @typedef {{ record: Record, content?: Bytes, reading?: Bytes, error?: unknown }} Opened */

/** The most answers of the ledger that are remembered for one reader. */
const ANSWERS_MAX = 10_000;
/** Enough for the mark of a synchronised record, with the longest name. */
const MARKED_BYTES = 128;
/** @type {WeakMap<Person, Map<string, Promise<unknown>>>} */
const ANSWERS = new WeakMap();

/** Asks once for something that never changes. A failure is not remembered. @template T @param {Person} person @param {string} key @param {() => Promise<T>} ask @returns {Promise<T>} */
async function remembered(person, key, ask) {
  const known = ANSWERS.get(person) ?? new Map();
  ANSWERS.set(person, known);
  if (known.size >= ANSWERS_MAX) known.clear();
  try {
    return await ensure(known, key, ask);
  } catch (error) {
    known.delete(key);
    throw error;
  }
}

/** Who wrote the record's version, and when. The record itself names only its first author. @param {Person} person @param {Record} record @param {Purpose} purpose */
function versionOf(person, { id, version, author, created, owner }, purpose) {
  if (version === 1) return { author, at: created };
  return remembered(person, `${id}/${version}`, async () => {
    const history = await person.forPatient(owner, (it) => it.contracts.records.history(id, purpose));
    const found = history.find((it) => it.version === version);
    if (!found) throw untrusted("the record's history lacks the version that was opened");
    return found;
  });
}

/** @param {Person} person @param {string} id */
const authorOf = (person, id) => remembered(person, id, () => person.contracts.identity.get(id));

/** What an author is to the patient. Only a records officer writes with the role auditor, and does so for the hospital. @param {Person} person @param {string} id @param {string} role @param {string} patient @returns {Promise<Role>} */
async function roleOf(person, id, role, patient) {
  if (role === "practitioner" || role === "auditor") return "practitioner";
  return id === patient || (await isEarlierAccount(person, id, patient)) ? "patient" : "representative";
}

/** Whether `id` is a duplicate account whose records the patient has. The ledger does not tell every reader. @param {Person} person @param {string} id @param {string} patient */
const isEarlierAccount = (person, id, patient) =>
  remembered(person, `${id} of ${patient}`, async () => {
    const account = await person
      .forPatient(patient, (caller) => caller.contracts.office.account(patient))
      .catch((error) => (hasCode(error, WRONG_ROLE) ? undefined : unlessAbsent(error)));
    return account?.duplicates?.includes(id) ?? false;
  });

/** Its author is not looked up, because nothing is shown in their name. @param {Record} record @param {Fhir} error @returns {InputRecord} */
const closed = ({ id, created, size, author, org, owner }, error) => ({
  id,
  size,
  stored: created,
  author: { id: author, organisation: org, role: author === owner ? "patient" : "practitioner" },
  unopened: string(error?.code) ?? "no content",
});

/** @param {Person} person @param {Opened} opened @param {Purpose} purpose @returns {Promise<InputRecord>} */
async function inputRecord(person, { record, content, reading, error }, purpose) {
  if (!content) return closed(record, error);
  const version = await Promise.resolve(versionOf(person, record, purpose)).catch((refusal) => ({ refusal }));
  if ("refusal" in version) return closed(record, version.refusal);
  const { author: id, at: stored } = version;
  const { msp, role } = await authorOf(person, id);
  return {
    id: record.id,
    created: record.created,
    size: record.size,
    stored,
    content: reading ?? content,
    author: { id, organisation: msp, role: await roleOf(person, id, role, record.owner) },
    firstAuthor: { id: record.author, organisation: record.org },
  };
}

/** Asks the ledger once for each synchronised system how current it is. @param {Person} person @param {string} patient @param {InputRecord[]} records @param {Purpose} purpose */
async function addFeeds(person, patient, records, purpose) {
  /** @type {Map<string, Promise<{ read?: number | null, ended?: boolean }>>} */
  const states = new Map();
  const adding = records.map(async (record) => {
    const head = record.content ? new TextDecoder().decode(record.content.subarray(0, MARKED_BYTES)) : "";
    const name = head.startsWith(SYSTEM_MARK) && /^[a-z\d.-]{1,64}(?=")/i.exec(head.slice(SYSTEM_MARK.length))?.[0];
    if (!name) return;
    // A system whose state cannot be read is shown with the date of its newest record.
    const ask = () =>
      person.forPatient(patient, (it) => it.contracts.records.getFeed(record.id, name, purpose)).catch(() => ({}));
    record.feed = { name, ...(await ensure(states, `${record.firstAuthor?.id}/${name}`, ask)) };
  });
  await Promise.all(adding);
}

/**
 * The input for `buildChart`. Retracted and erased records are left out, and one whose history cannot be read counts as unopened.
 * @param {Person} person the reader @param {string} patient @param {Opened[]} opened
 * @param {Purpose} purpose for which the records were opened @returns {Promise<Input>}
 */
export async function chartInput(person, patient, opened, purpose = person.id === patient ? "PATRQT" : "TREAT") {
  return prepareInput(person, patient, [], purpose)(opened);
}

/**
 * Starts the queries that need no content, so that they run while the records are opened. Returns the rest of `chartInput`.
 * @param {Person} person @param {string} patient @param {Record[]} listed the patient's @param {Purpose} purpose
 * @returns {(opened: Opened[]) => Promise<Input>}
 */
export function prepareInput(person, patient, listed, purpose) {
  const screening =
    person.id === patient
      ? undefined
      : started(person.contracts.records.getScreening(patient, purpose).catch(unlessOlderPeer));
  started(limited(listed, async (it) => authorOf(person, (await versionOf(person, it, purpose)).author)));
  return async (opened) => {
    if (opened.some((it) => it.record?.owner !== patient))
      throw invalid("each item needs a `record` that belongs to the patient");
    const active = opened.filter((it) => it.record.status === "active");
    const records = await limited(active, (it) => inputRecord(person, it, purpose));
    await addFeeds(person, patient, records, purpose);
    return { patient, records, ...((await screening)?.withheld && { withheld: true }) };
  };
}
