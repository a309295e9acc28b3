// The input of a chart, with the authors' organisations and roles from the ledger.

import { pieces } from "../bytes.js";
import { invalid } from "../error.js";
import { distinct, ensure, string } from "./values.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { Record } from "../health/model.js" */
/** @import { Person } from "../health/person.js" */
/** @import { Author, Fhir, Input, InputRecord } from "./types.js" */
/** A listed record with its content, or with the error that kept it closed. @typedef {{ record: Record, content?: Bytes, stored?: number, error?: unknown }} Opened */
/** @typedef {{ msp: string, role: string }} Subject */

/** The most authors that are remembered for one reader. */
const AUTHORS_MAX = 10_000;
const LOOKUPS_AT_ONCE = 6;
/** Neither the organisation nor the role changes once a person is registered. @type {WeakMap<object, Map<string, Promise<Subject>>>} */
const SUBJECTS = new WeakMap();

/** @param {Pick<Person, "contracts">} person @param {string} id @param {string} patient @returns {Promise<Author>} */
async function authorOf(person, id, patient) {
  const known = SUBJECTS.get(person) ?? new Map();
  SUBJECTS.set(person, known);
  if (known.size >= AUTHORS_MAX) known.clear();
  try {
    const { msp, role } = await ensure(known, id, () => person.contracts.identity.get(id));
    return {
      id,
      organisation: msp,
      role: role === "practitioner" ? role : id === patient ? "patient" : "representative",
    };
  } catch (error) {
    known.delete(id);
    throw error;
  }
}

/** @param {Opened} opened @param {Map<string, Author>} authors @returns {InputRecord} */
function inputRecord({ record, content, stored = record.created, error }, authors) {
  const { id, created, size, author, org, owner } = record;
  return {
    id,
    created,
    stored,
    size,
    // The author of a closed record is not looked up, because nothing is shown in their name.
    author: (content && authors.get(author)) ?? {
      id: author,
      organisation: org,
      role: author === owner ? "patient" : "practitioner",
    },
    ...(content ? { content } : { unopened: string(/** @type {Fhir} */ (error)?.code) ?? "no content" }),
  };
}

/**
 * The input for `buildChart`. Retracted and erased records are left out. It fails if the ledger cannot say who an author is.
 * @param {Pick<Person, "contracts">} person the reader @param {string} patient @param {Opened[]} opened @returns {Promise<Input>}
 */
export async function chartInput(person, patient, opened) {
  if (opened.some((it) => it.record?.owner !== patient))
    throw invalid("each item needs a `record` that belongs to the patient");
  const active = opened.filter((it) => it.record.status === "active");
  /** @type {Map<string, Author>} */
  const authors = new Map();
  for (const ids of pieces(distinct(active.filter((it) => it.content).map((it) => it.record.author)), LOOKUPS_AT_ONCE))
    for (const author of await Promise.all(ids.map((id) => authorOf(person, id, patient))))
      authors.set(author.id, author);
  return { patient, records: active.map((it) => inputRecord(it, authors)) };
}
