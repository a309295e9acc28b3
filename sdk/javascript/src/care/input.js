// The input of a chart, with the authors' organisations and roles from the ledger.

import { hasCode, invalid, untrusted } from "../error.js";
import { ABSENT, unlessOlderPeer } from "../health/refusals.js";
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

/** The author of the record's version, and what they are to the patient. @param {Person} person @param {string} id @param {Record} record @param {Purpose} purpose @returns {Promise<{ id: string, organisation: string, role: Role }>} */
async function describedAuthor(person, id, record, purpose) {
  const { msp: organisation, role } = await authorOf(person, id);
  // Only a records officer writes with the role auditor, and does so for the hospital.
  if (role === "practitioner" || role === "auditor") return { id, organisation, role: "practitioner" };
  const isPatient = id === record.owner || (await isEarlierAccount(person, id, record, purpose));
  return { id, organisation, role: isPatient ? "patient" : "representative" };
}

/** Whether the record's author is an account that was linked to its patient's. A peer of an older release cannot tell. @param {Person} person @param {string} author @param {Record} record @param {Purpose} purpose */
const isEarlierAccount = (person, author, { id, version, owner }, purpose) =>
  remembered(person, `${author} of ${owner}`, () =>
    person.forPatient(owner, (caller) => caller.contracts.records.isByOwner(id, version, purpose)),
  ).catch(unlessOlderPeer);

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
  const author = await describedAuthor(person, id, record, purpose).catch((refusal) =>
    // The record has been closed since it was opened.
    hasCode(refusal, ABSENT) ? { refusal } : Promise.reject(refusal),
  );
  if ("refusal" in author) return closed(record, author.refusal);
  return {
    id: record.id,
    created: record.created,
    size: record.size,
    stored,
    content: reading ?? content,
    author,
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
