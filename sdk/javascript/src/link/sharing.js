// A patient shares records by a link: the ledger counts, a portal keeps a sealed copy, and the key is in the link alone.

import { base64, base64url, hex, random, randomId, textOf, utf8 } from "../bytes.js";
import { hmac, sha256 } from "../crypto/hash.js";
import { hasCode, invalid } from "../error.js";
import { jsonIn, object } from "../formats/json.js";
import { STATE, unlessAbsent } from "../health/refusals.js";
import { attempt } from "../wire/patience.js";
import { passcodeOf, sealFile, writeLink } from "./link.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { Listed } from "../health/cards.js" */
/** @import { Person } from "../health/person.js" */
/** @import { Portal } from "../portal.js" */
/** @import { File } from "./link.js" */
/** @typedef {{ content: Bytes, records: Listed[] }} Excerpt FHIR that was taken from these records. They are not shared, but the link follows them. */
/** @typedef {{ until: number, openings: number, passcode?: string, label?: string, excerpt?: Excerpt }} Terms who has the link reads its label */

/** 8 MiB, and what sealing adds. */
export const SHARED_BYTES_MAX = (8 << 20) + 4096;
const FHIR = "application/fhir+json";
const LABEL_LETTERS_MAX = 80;
/** By how files begin. */
const TYPES = { "89504e47": "image/png", ffd8ff: "image/jpeg", 25504446: "application/pdf" };

/** Answers the link, which nobody can show again, and its id on the ledger. @param {Person} me @param {Portal} portal @param {Listed[]} records @param {Terms} terms */
export function shareByLink(me, portal, records, terms) {
  const parts = [JSON.stringify([followed(records, terms), terms.openings, terms.label])];
  const makePlan = () => ({ id: "" });
  return me.resumable("link", parts, makePlan, async (me, plan) => {
    // Nobody has learnt the address of a link that failed halfway, so a repeat ends it and makes a new one.
    if (plan.id)
      await me.contracts.links.revoke(plan.id).catch((error) => hasCode(error, STATE) || unlessAbsent(error));
    plan.id = randomId();
    return share(me, portal, records, { ...terms, id: plan.id });
  });
}

/** The ids of the records that pause or end the link. @param {Listed[]} records @param {Terms} terms */
const followed = (records, { excerpt }) => [
  ...records.map((record) => record.id),
  ...(excerpt?.records ?? []).map((record) => record.id).filter((id) => records.every((whole) => whole.id !== id)),
];

/** @param {Person} me @param {Portal} portal @param {Listed[]} records @param {Terms & { id: string }} terms */
async function share(me, portal, records, terms) {
  const [{ id, until, openings, label, excerpt }, passcode] = [terms, passcodeOf(terms.passcode)];
  if ((label?.length ?? 0) > LABEL_LETTERS_MAX) throw invalid(`a label has at most ${LABEL_LETTERS_MAX} letters`);
  if (records.reduce((sum, it) => sum + it.size, excerpt?.content.length ?? 0) > SHARED_BYTES_MAX)
    throw invalid(`a link takes at most ${SHARED_BYTES_MAX >> 20} MiB of records`);
  const [secret, key, { organisation, address }] = [base64url(random(32)), random(32), portal.network];
  // Nothing in the link may match its entry on the ledger: the id is random, and the link does not state its expiry.
  const [lookup, alias] = [hex((await sha256([secret])).subarray(0, 16)), randomId()];
  const ids = followed(records, terms);
  const { versions } = await me.contracts.links.share({ id, portal: organisation, records: ids, until, openings });
  try {
    const files = await Promise.all(records.map((record) => sealed(me, record, key, alias)));
    if (excerpt) {
      if (excerpt.records.some((record) => versions[ids.indexOf(record.id)] !== record.version))
        throw invalid("a record has changed since the excerpt was made", "load the chart again");
      const content = utf8(textOf(excerpt.content).replaceAll(me.id, alias));
      files.unshift([FHIR, await sealFile(key, { type: FHIR, content })]);
    }
    await portal.ask(
      "link",
      { id, lookup, files, passcode: passcode ? hex(await hmac(utf8(secret), [passcode])) : null },
      me.gateway.identity,
    );
  } catch (error) {
    await attempt(() => me.contracts.links.revoke(id));
    throw error;
  }
  const link = {
    url: `${address}/links/${secret}`,
    key: base64url(key),
    flag: passcode ? "P" : undefined,
    label: label || undefined,
  };
  return { id, link: `${address}/#${writeLink(link)}` };
}

/** @param {Person} me @param {Listed} record @param {Bytes} key @param {string} alias takes the place of the patient's pseudonym */
async function sealed(me, record, key, alias) {
  const { content, reading } = await me.records.open(record.id, "PATRQT");
  const file = fileOf(record, reading ?? content, (text) => text.replaceAll(me.id, alias));
  return [file.type, await sealFile(key, file)];
}

/**
 * FHIR and health cards go as they are, all else as an attachment. FHIR that the facade or a message wrote names the pseudonym.
 * @param {Listed} record @param {Bytes} content @param {(text: string) => string} disguised @returns {File}
 */
function fileOf({ card }, content, disguised) {
  const written = textOf(content);
  const { resourceType, verifiableCredential } = object(jsonIn(written));
  if (verifiableCredential) return { type: "application/smart-health-card", content };
  if (resourceType) return { type: FHIR, content: disguised(written) === written ? content : utf8(disguised(written)) };
  const attachment = {
    contentType: typeOf(content),
    title: card?.title,
    creation: card?.date,
    data: base64(content) || undefined,
  };
  const document = { resourceType: "DocumentReference", status: "current", content: [{ attachment }] };
  return { type: FHIR, content: utf8(JSON.stringify(document)) };
}

/** @param {Bytes} content */
function typeOf(content) {
  const known = Object.entries(TYPES).find(([begins]) => hex(content.subarray(0, 4)).startsWith(begins));
  return known?.[1] ?? (/[\0\ufffd]/.test(textOf(content)) ? "application/octet-stream" : "text/plain; charset=utf-8");
}
