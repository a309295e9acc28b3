// A claim's encrypted record holds its codes in clear, and the key to the member's account.

import { textOf } from "../bytes.js";
import { hasCode, untrusted } from "../error.js";
import { jsonIn, list, object, text } from "../formats/json.js";
import { ABSENT } from "../health/refusals.js";
import { commitment, tagOf } from "./opening.js";

/** @import { Claim, Purpose } from "../health/model.js" */
/** @import { Person } from "../health/person.js" */
/** @typedef {{ tag: string, diagnoses: string[], charge: number, units: number, minutes: number }} Line without units, one more code of the line before */
/** @typedef {Awaited<ReturnType<typeof openRecord>>} ClaimRecord */

/** Each service with the lines of all its codes. @template {Line} L @param {L[]} lines */
export function services(lines) {
  /** @type {L[][]} */
  const all = [];
  for (const line of lines) {
    const isCode = all.length && !(line.units || line.charge || line.minutes || line.diagnoses.length);
    isCode ? all[all.length - 1].push(line) : all.push([line]);
  }
  return all;
}

/**
 * Opens the record, which is noted in the audit log. With the plan's key, the codes are checked against their tags.
 * @param {Person} me on the claim's channel @param {Claim} claim @param {Purpose} purpose @param {string} [tagKey]
 */
export async function openRecord(me, claim, purpose, tagKey) {
  const sealed = object(jsonIn(textOf((await me.records.open(claim.record, purpose)).content)));
  if ((await commitment("claim", text(sealed.lines))) !== claim.lines)
    throw untrusted("the lines are not those of the claim on the ledger");
  /** @type {{ from: number, until: number, lines: Line[] }} */
  const { from, until, lines } = JSON.parse(text(sealed.lines));
  const items = list(sealed.items);
  if (items.length !== lines.length || (tagKey && !(await hasTags(items, lines, tagKey))))
    throw untrusted("the lines are not those of the sealed claim");
  return {
    text: text(sealed.lines),
    from,
    until,
    lines: lines.map((line, at) => ({ ...line, code: text(items[at][0]) })),
    authorised: list(sealed.authorised).map(({ salt, tag }) => ({ salt: text(salt), tag: text(tag) })),
    /** Empty in a record that an earlier release wrote. */
    key: text(sealed.key),
    whole: { services: list(sealed.services), asSent: asSent(object(sealed.asSent)) },
  };
}

/** @param {ReturnType<typeof object>} sent */
function asSent(sent) {
  if (!sent.text) return null;
  const referenced = Object.entries(object(sent.referenced)).map(([name, json]) => [name, jsonIn(text(json))]);
  return { format: text(sent.format), claim: jsonIn(text(sent.text)), referenced: Object.fromEntries(referenced) };
}

/** For `catch`: nothing if the record is gone or lost, or the caller has no access or no key. @param {unknown} error @returns {Promise<undefined>} */
export const unlessClosed = async (error) =>
  [ABSENT, "CR-VLT-029", "CR-VLT-031"].some((code) => hasCode(error, code)) ? undefined : Promise.reject(error);

/** @param {ReturnType<typeof list>} items @param {Line[]} lines @param {string} tagKey */
async function hasTags(items, lines, tagKey) {
  const tag = (/** @type {unknown} */ code) => tagOf(tagKey, text(code));
  const tagged = items.map(async (it) => [
    await tag(it[0]),
    await Promise.all(Object.values(object(it[1])).map(tag)),
    it[2],
  ]);
  return (
    JSON.stringify(await Promise.all(tagged)) === JSON.stringify(lines.map((it) => [it.tag, it.diagnoses, it.charge]))
  );
}
