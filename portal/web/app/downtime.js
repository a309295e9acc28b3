// Asks the hospital's downtime reader (decision 109). The portal between the two sees neither answers nor notes.

import * as hpke from "../../../sdk/javascript/src/crypto/hpke.js";
import { base64, encryptionKey, hex, random, randomId, sha256, textOf, unbase64, utf8 } from "./sdk.js";
import { t } from "./texts.js";
import { Mistake } from "./trouble.js";

/** @import { Session } from "./session.js" */
/** @import { InputRecord } from "../../../sdk/javascript/src/care/types.js" */
/** @typedef {{ patient: string, author: string, title: string, text: string, at: number }} Note one that is not filed yet */
/** @typedef {{ patients: Record<string, { names: string[], birthDates: string[] }>, notes: Note[] }} Census */
/**
 * @typedef {object} Copy
 * @property {string} emergency under which the reading is reviewed
 * @property {boolean} isNew whether this reading began that emergency
 * @property {number | null} confirmed when it was last known to be current, in seconds since 1970
 * @property {{ input: InputRecord, content: string | null }[]} records
 * @property {number} leftOut
 * @property {boolean} isSelection
 * @property {boolean} withheld
 * @property {Note[]} notes
 * @property {string} noteKey the reader's public key
 */

const INFO = utf8("carecord-downtime-v1");
const NO_DATA = new Uint8Array();
const KEY_BYTES = 32;

/** @returns {Record<string, string>} */
const refusals = () => ({
  notDesignated: t(
    "You are not authorised for emergency access. Ask an authorised colleague, or contact your registrar.",
  ),
  noCopy: t("There is no downtime copy of this patient for you. That does not rule out allergies or medications."),
  noOutage: t(
    "This patient's records can be opened, so the downtime copy is closed. Use the chart or emergency access.",
  ),
  noteNotKept: t("The note was not kept. Copy its text, and write it down elsewhere."),
});

/** @param {Session} me @param {object} question */
async function ask(me, question) {
  const own = await encryptionKey(random(KEY_BYTES));
  const { enc, ciphertext } = await me.ask("downtime", { ...question, replyTo: base64(own.public) });
  const sealed = { enc: unbase64(enc), ciphertext: unbase64(ciphertext) };
  const answer = JSON.parse(textOf(await hpke.open(sealed, own, INFO, NO_DATA)));
  if (!answer.refusal) return answer;
  const failed = t("The downtime reader has failed ({code}). Contact your hospital's IT service.", {
    code: answer.refusal.failed ?? answer.refusal,
  });
  throw new Mistake(refusals()[answer.refusal] ?? failed);
}

/** @param {Session} me @returns {Promise<Census>} */
export const censusOf = (me) => ask(me, { ask: "list" });

/** The reader logs a commitment to the reason. `proof` opens it, for the auditor. @param {Session} me @param {string} patient @param {string} reason @returns {Promise<{ copy: Copy, proof: string }>} */
export async function readCopy(me, patient, reason) {
  const proof = randomId() + reason;
  return { copy: await ask(me, { ask: "read", patient, reason: hex(await sha256([proof])) }), proof };
}

/** @param {Session} me @param {string} patient @param {Copy} copy @param {{ id: string, title: string, text: string }} note */
export async function keepNote(me, patient, copy, { id, title, text }) {
  const written = utf8(JSON.stringify({ author: me.name, title, text }));
  const { enc, ciphertext } = await hpke.seal(written, unbase64(copy.noteKey), INFO, NO_DATA, random(KEY_BYTES));
  await ask(me, { ask: "note", patient, id, note: { enc: base64(enc), ciphertext: base64(ciphertext) } });
}
