// A hospital's records keys. The ledger has a copy of each for every officer, encrypted for that officer's own key (decision 88).

import { hex, joined, random, unhex, utf8 } from "../bytes.js";
import * as hpke from "../crypto/hpke.js";
import { encryptionKey } from "../crypto/x25519.js";
import { officeId } from "../custody.js";
import { registration } from "../health/registration.js";
import { attempt } from "../wire/patience.js";
import { kidOf } from "../wrap.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { EncryptionKey } from "../crypto/x25519.js" */
/** @import { Caller } from "../health/caller.js" */
/** @import { KeyCopy, Office } from "../health/model.js" */
/** @typedef {{ kid: string, secret: Bytes, key: EncryptionKey }} RecordsKey */

export const DOMAIN = "carecord-records-key-v1";
const KEY_BYTES = 32;

/** The calling officer's office, and those of its keys that they have, the oldest first. @param {Caller} me */
export async function recordsKeys(me) {
  const office = await me.agreed.office.get();
  const own = office.keys.flatMap((kid) => office.copies.filter((it) => it.kid === kid && it.officer === me.id));
  const opened = await Promise.all(own.flatMap((copy) => me.keys.map((key) => attempt(() => open(copy, key)))));
  return { office, keys: opened.filter((it) => it !== undefined) };
}

/** Gives every approved officer the caller's keys. A new key is added if there is none, or with `rotate`. @param {Caller} me */
export async function shareRecordsKeys(me, rotate = false) {
  const { office, keys } = await recordsKeys(me);
  const added = rotate || !office.keys.length ? await keyFrom(random(KEY_BYTES)) : undefined;
  const approved = office.officers.filter((it) => it.approvedBy);
  const copies = (
    await Promise.all(approved.map((it) => lackingCopies(me, office, keys.concat(added ?? []), it.subject)))
  ).flat();
  const { transport, identity } = me.gateway;
  const signed =
    added &&
    (await registration(transport.channel, await officeId(me.org), added.key.public, identity.key, office.keys));
  if (signed || copies.length) await me.contracts.office.addKeys({ registration: signed, copies });
}

/** @param {Caller} me @param {Office} office @param {RecordsKey[]} keys @param {string} officer @returns {Promise<KeyCopy[]>} */
async function lackingCopies(me, office, keys, officer) {
  const { active, encryptionKey: current } = await me.agreed.identity.get(officer);
  if (!active || !current || current.revoked) return [];
  const to = await me.receiver(officer);
  const theirs = office.copies.filter((it) => it.officer === officer && it.officerKid === to.kid).map((it) => it.kid);
  const seal = async (/** @type {RecordsKey} */ { kid, secret }) => {
    const { enc, ciphertext } = await hpke.seal(secret, to.public, utf8(DOMAIN), utf8(kid), random(KEY_BYTES));
    return { kid, officer, officerKid: to.kid, sealed: hex(joined([enc, ciphertext])) };
  };
  return Promise.all(keys.filter((it) => !theirs.includes(it.kid)).map(seal));
}

/** @param {KeyCopy} copy @param {EncryptionKey} own */
async function open({ kid, sealed }, own) {
  const [enc, ciphertext] = [unhex(sealed).slice(0, KEY_BYTES), unhex(sealed).slice(KEY_BYTES)];
  const opened = await keyFrom(await hpke.open({ enc, ciphertext }, own, utf8(DOMAIN), utf8(kid)));
  return opened.kid === kid ? opened : undefined;
}

/** @param {Bytes} secret @returns {Promise<RecordsKey>} */
async function keyFrom(secret) {
  const key = await encryptionKey(secret);
  return { kid: await kidOf(key.public), secret, key };
}
