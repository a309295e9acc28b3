// Stores a draft as a record. A correction is a new record, after which the earlier one is retracted (decision 54).

import { oneLine } from "../chart.js";
import { explained } from "../explained.js";
import { plainText } from "../files.js";
import { hex, jsonIn, object, sha256, utf8 } from "../sdk.js";
import { t } from "../texts.js";
import { Mistake } from "../trouble.js";
import { contextOf, KINDS } from "./kinds.js";
import { newEntryId } from "./replacing.js";

/** @import { Health } from "../health/load.js" */
/** @import { Listed } from "../sdk.js" */
/** @import { Draft, Drafts } from "./drafts.js" */

/** In `meta.source`, followed by the kind. The editor can reproduce such a resource without losing a field. */
const SOURCE = "urn:carecord:portal:";
/** No entry of the editor is larger. */
const ENTRY_BYTES_MAX = 128 << 10;

/** Returns the new record's id. @param {Health} health @param {Drafts} drafts @param {string} key @param {Draft} draft */
export async function sign({ me, patient }, drafts, key, draft) {
  const { kind, values, replaces } = draft;
  const text = hex(await sha256([JSON.stringify(values)]));
  const isRetry = draft.attempt?.text === text;
  const earlier = replaces ? await me.contracts.records.authored(replaces) : undefined;
  if (earlier && !isRetry && (earlier.status !== "active" || earlier.hidden))
    throw new Mistake(
      t("The entry that you are correcting is no longer in the chart. Copy your text, and discard this draft."),
    );
  const attempt = (isRetry && draft.attempt) || {
    id: newEntryId(replaces),
    at: contextOf(me, patient, values.at).at,
    text,
  };
  drafts.set(key, { ...draft, attempt });
  await drafts.save();
  const resource = {
    ...KINDS[kind].toFhir(values, contextOf(me, patient, attempt.at)),
    id: attempt.id,
    meta: { source: SOURCE + kind },
  };
  const card = {
    title: oneLine(values.name),
    kind,
    date: attempt.at.slice(0, 10),
    source: replaces && t("Correction"),
  };
  await me.person.records
    .add(utf8(JSON.stringify(resource)), { patient, card, id: attempt.id })
    .catch(
      explained(
        "CR-CC-030",
        t("You may not write in this chart. The patient may have ended your access. Your draft is kept."),
      ),
    );
  if (earlier?.status === "active") await me.contracts.records.retract(earlier.id);
  drafts.set(key, undefined);
  await drafts.save();
  return attempt.id;
}

/** A draft that corrects the record, if the caller wrote it in this editor. @param {Health} health @param {Listed} record @returns {Draft | undefined} */
export function correctionOf({ me, contents }, { id, author, version, size }) {
  const content = author === me.id && version === 1 && size <= ENTRY_BYTES_MAX && contents.get(id)?.content;
  const text = content ? (plainText(content) ?? "") : "";
  const resource = text.includes(SOURCE) ? object(jsonIn(text)) : {};
  const kind = Object.keys(KINDS).find((it) => object(resource.meta).source === SOURCE + it);
  return kind && resource.id === id ? { kind, values: KINDS[kind].fromFhir(resource), replaces: id } : undefined;
}
