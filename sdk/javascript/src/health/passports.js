// An issuer makes passports out of records, and revokes them. A passport is a record of its patient (decision 34).

import { base64, hex, randomId, savedText, unbase64, unhex, utf8 } from "../bytes.js";
import { sha256 } from "../crypto/hash.js";
import { hasCode, invalid } from "../error.js";
import { exactJsonIn } from "../formats/decimals.js";
import { certifiable, checkHolder } from "../passport/bundle.js";
import { makeEuCertificate } from "../passport/eu-certificate.js";
import { makeHealthCard } from "../passport/health-card.js";
import { uncertifiable } from "../passport/refusals.js";
import { Portal, spkiOf } from "../portal.js";
import { attempt } from "../wire/patience.js";
import { all } from "./contracts.js";

/** @import { Holder } from "../passport/bundle.js" */
/** @import { Particulars } from "../passport/eu-content.js" */
/** @import { Verified } from "../passport/passport.js" */
/** @import { Issuer, Record } from "./model.js" */
/** @import { Person } from "./person.js" */
/**
 * @typedef {object} Wish
 * @property {Holder} holder as the issuer has seen it on their papers
 * @property {string} title of the new record
 * @property {number[]} [facts] which of those that `certifiable` finds; all, if not said
 * @property {Particulars & { hospital: string }} [eu] makes it an EU certificate, which is of one fact
 * @property {Portal} [portal] the hospital's, which revokes the passport with its record; the one at the issuer's address if not given
 */
/** @typedef {{ made?: { version: number, text: string, record: string } }} Plan what an interrupted call had signed, of which version, to be stored under which id */

export const PASSPORT = "passport";
const DAY_SECONDS = 86_400;

/** The caller as an issuer, if they were ever named. @param {Person} me */
export async function issuerOf(me) {
  const spki = base64(spkiOf(me.gateway.identity.certificate));
  return (await all(me.contracts.passport.issuers)).find((it) => it.spki === spki);
}

/** Answers the new record, and its text. @param {Person} me @param {string} id of the record that it is made of @param {Wish} wish */
export function issuePassport(me, id, wish) {
  const { holder, title, facts, eu } = wish;
  const parts = [JSON.stringify([id, holder, title, facts, eu])];
  return me.resumable(
    "passport",
    parts,
    () => /** @type {Plan} */ ({}),
    (me, plan) => issue(me, id, wish, plan),
  );
}

/** @param {Person} me @param {string} id @param {Wish} wish @param {Plan} plan */
async function issue(me, id, { holder, title, facts: places, eu, portal }, plan) {
  const now = Math.floor(me.gateway.transport.now() / 1000);
  checkHolder(holder, now);
  const issuer = await issuerOf(me);
  if (issuer?.standing !== "active") throw uncertifiable("the caller's hospital has not named them an issuer");
  const { record, content } = await me.records.open(id, "TREAT");
  await me.forPatient(record.owner, (there) => checkWriters(there, record));
  const found = certifiable(exactJsonIn(savedText(content)), now);
  const facts = found.facts.filter((_, at) => places?.includes(at) ?? true);
  if (!facts.length)
    throw uncertifiable(
      "the record has no completed vaccination or final result of one patient in FHIR, with code and date and without reservation",
    );
  if (eu && facts.length > 1) throw uncertifiable("an EU certificate is of one vaccination or test", "facts");
  const by = {
    iss: `${issuer.address}/issuers/${issuer.org}`,
    name: eu?.hospital ?? "",
    spki: unbase64(issuer.spki),
    key: me.gateway.identity.key,
    rid: unhex(await registeredId(me, issuer, record, portal ?? (await Portal.at(issuer.address)))),
    now,
    // The exact time would match the transaction that stores the passport for its patient.
    issued: now - (now % DAY_SECONDS),
  };
  if (plan.made?.version !== record.version) {
    const text = await (eu ? makeEuCertificate(by, holder, facts[0], eu) : makeHealthCard(by, holder, facts));
    plan.made = { version: record.version, text, record: randomId() };
  }
  const { text } = plan.made;
  const stored = await me.records.add(utf8(text), {
    id: plan.made.record,
    patient: record.owner,
    card: { title, kind: PASSPORT },
  });
  await me.contracts.records.derive(stored.id, id).catch(async (error) => {
    // It would stay readable after its source was hidden.
    await attempt(() => me.contracts.records.retract(stored.id).then(() => Object.assign(plan, { made: undefined })));
    throw error;
  });
  return { text, record: stored };
}

/** All that the caller has made of a record so far; they need not be able to open it. @param {Person} me @param {string} id */
export async function revokePassportsOf(me, id) {
  if (!/^[0-9a-f]{32}$/.test(id)) throw invalid("a record's id has 32 hexadecimal digits, in lower case");
  const issuer = await issuerOf(me);
  if (!issuer) throw uncertifiable("the caller was never an issuer");
  await me.operation(async (me) => {
    for (const rid of await unrevoked(me, issuer, id)) await me.contracts.passport.revoke(issuer.key, rid);
  });
}

/** One that is at hand, by its issuer or their registrar. @param {Person} me @param {Verified} passport */
export const revokePassport = async (me, { spki, rid }) =>
  me.contracts.passport.revoke(hex(await sha256([spki])), hex(unbase64(rid)));

/**
 * A revocation id that the portal knows to stand for this version of the record.
 * @param {Person} me @param {Issuer} issuer @param {Record} record @param {Portal} portal
 */
async function registeredId(me, issuer, { id, version, owner }, portal) {
  const asker = { spki: unbase64(issuer.spki), key: me.gateway.identity.key };
  const register = async (/** @type {string} */ rid) =>
    (await portal.ask("passport", { rid, patient: owner, certifies: { record: id, version } }, asker)).registered;
  const [first] = await unrevoked(me, issuer, id);
  if (await register(first)) return first;
  // Passports of an earlier version have this id. They have lapsed, and the ledger has not been told yet.
  await me.contracts.passport
    .revoke(issuer.key, first)
    .catch((error) => hasCode(error, "CR-CC-040") || Promise.reject(error));
  const [next] = await unrevoked(me, { ...issuer, revoked: issuer.revoked + 1 }, id);
  if (await register(next)) return next;
  throw uncertifiable("the record was changed while the passport was being made");
}

/** Nobody gets a passport for what they have written themselves. @param {Person} me @param {Record} record */
async function checkWriters(me, { id, version, author }) {
  const last = version > 1 ? (await me.contracts.records.history(id, "TREAT")).at(-1)?.author : author;
  if ((await me.agreed.identity.get(last ?? "")).role !== "practitioner")
    throw uncertifiable("the record was not written by a clinician");
}

/**
 * The id that passports of a record have now, under each of the issuer's keys. Nobody else can tell the record from it.
 * @param {Person} me @param {Issuer} issuer @param {string} record
 */
async function unrevoked(me, issuer, record) {
  const revoked = new Set(issuer.revoked ? await me.contracts.passport.revoked(issuer.key) : []);
  return Promise.all(
    me.keys.map(async (key) => {
      for (let round = 0; ; round++) {
        const rid = hex((await me.secret(`passport ${record} ${round}`, key)).subarray(0, 16));
        if (!revoked.has(rid)) return rid;
      }
    }),
  );
}
