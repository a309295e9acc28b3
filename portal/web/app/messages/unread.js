// Unread marks, which all of a user's devices share. Senders do not see them.

import { carded } from "../../../../sdk/javascript/src/health/cards.js";
import { grouped, idsOf, ownerOf } from "../../../../sdk/javascript/src/health/chart.js";
import { isMessage } from "../chart.js";
import { readPrivate, updatePrivate } from "../private-store.js";
import { bounded, unmarked, withMarks } from "./marks.js";

/** @import { Listed } from "../sdk.js" */
/** @import { Session } from "../session.js" */

const STORE = "read-messages";

/** What a colleague writes in a chart is addressed to the patient. @param {Session} me @param {Listed[]} records */
export function incoming(me, records) {
  const staff = new Set(me.directory.staff.map((it) => it.id));
  return records.filter(
    ({ author, owner, status }) =>
      status === "active" && !me.isOwn(author) && (me.role === "patient" || author === owner || !staff.has(author)),
  );
}

/** The records that could be unread messages. It needs no metadata, so it leaves no entry in an access log. @param {Session} me @param {Listed[]} records */
export async function unseenRecords(me, records) {
  const candidates = incoming(me, records);
  const marks = candidates.length ? await readPrivate(me, STORE) : undefined;
  return [...grouped(candidates, (it) => it.owner)].flatMap(([patient, items]) => unmarked(marks?.[patient], items));
}

/** @param {Session} me @param {Listed[]} records a whole chart, with its metadata */
export const unreadMessages = async (me, records) => (await unseenRecords(me, records)).filter(isMessage);

/** @param {Session} me @param {Listed[]} records all visible records of the patients concerned @param {Listed[]} done with their metadata */
export function markSeen(me, records, done) {
  const doneOf = grouped(incoming(me, done), (it) => it.owner);
  return updatePrivate(me, STORE, (old) => {
    const marks = new Map(Object.entries(old ?? {}));
    for (const [patient, items] of grouped(incoming(me, records), (it) => it.owner)) {
      const own = doneOf.get(patient) ?? [];
      const next = withMarks(
        marks.get(patient),
        items,
        own.filter(isMessage),
        own.filter((it) => !isMessage(it)),
      );
      marks.delete(patient);
      marks.set(patient, next);
    }
    return bounded(marks);
  });
}

/**
 * `unknown` are records whose metadata exists but could not be decrypted, for example because the key has not arrived yet.
 * @param {Session} me @param {Listed[]} records with their metadata
 */
export async function sortOut(me, records) {
  const untitled = records.filter((it) => !it.card);
  const unknown = new Set(idsOf((await me.person.perChannel(untitled, ownerOf, carded)).flat()));
  return {
    messages: records.filter(isMessage),
    others: records.filter((it) => !isMessage(it) && !unknown.has(it.id)),
    unknown: unknown.size,
  };
}
