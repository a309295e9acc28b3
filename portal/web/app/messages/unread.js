// Unread marks, which all of a user's devices share. Senders do not see them.

import { byKeepers, grouped, idsOf } from "../../../../sdk/javascript/src/health/chart.js";
import { needed } from "../../../../sdk/javascript/src/health/keepers.js";
import { isMessage } from "../chart.js";
import { readPrivate, updatePrivate } from "../private-store.js";
import { isMarked, withMarks } from "./marks.js";

/** @import { Listed } from "../sdk.js" */
/** @import { Session } from "../session.js" */

const STORE = "read-messages";
/** Beyond this, the marks of the patient who was listed longest ago are forgotten. */
const MARKED_PATIENTS_MAX = 4000;

/** What a colleague writes in a chart is addressed to the patient. @param {Session} me @param {Listed[]} records */
function incoming(me, records) {
  const staff = new Set(me.directory.staff.map((it) => it.id));
  return records.filter(
    ({ author, owner, status }) =>
      status === "active" && author !== me.id && (owner === me.id || author === owner || !staff.has(author)),
  );
}

/** The records that could be unread messages. It needs no metadata, so it leaves no entry in an access log. @param {Session} me @param {Listed[]} records */
export async function unseenRecords(me, records) {
  const candidates = incoming(me, records);
  const marks = candidates.length ? await readPrivate(me, STORE) : undefined;
  return candidates.filter((it) => !isMarked(marks?.[it.owner], it));
}

/** @param {Session} me @param {Listed[]} records with their metadata */
export const unreadMessages = (me, records) => unseenRecords(me, records.filter(isMessage));

/** @param {Session} me @param {Listed[]} records all visible records of the patients concerned @param {Listed[]} done */
export function markSeen(me, records, done) {
  const doneOf = grouped(incoming(me, done), (it) => it.owner);
  return updatePrivate(me, STORE, (old) => {
    const marks = new Map(Object.entries(old ?? {}));
    for (const [patient, items] of grouped(incoming(me, records), (it) => it.owner)) {
      const next = withMarks(marks.get(patient), items, doneOf.get(patient) ?? [], me.now());
      marks.delete(patient);
      marks.set(patient, next);
    }
    return Object.fromEntries([...marks].slice(-MARKED_PATIENTS_MAX));
  });
}

/**
 * `unknown` are records whose metadata exists but could not be decrypted, for example because the key has not arrived yet.
 * @param {Session} me @param {Listed[]} records with their metadata
 */
export async function sortOut(me, records) {
  const finding = byKeepers(records.filter((it) => !it.card)).map((alike) =>
    me.person.atVaults(alike[0].keepers, needed(alike[0]), undefined, (vault) => vault.findCards(idsOf(alike))),
  );
  const unknown = new Set((await Promise.all(finding)).flat(2));
  return {
    messages: records.filter(isMessage),
    others: records.filter((it) => !isMessage(it) && !unknown.has(it.id)),
    unknown: unknown.size,
  };
}
