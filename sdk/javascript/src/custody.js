// Emergency access without an escrow key: a data key in shares, each sealed to one custodian organisation.

import { framed, hex, joined } from "./bytes.js";
import { sha256 } from "./crypto/hash.js";
import * as hpke from "./crypto/hpke.js";
import { SEALING, seedOf, stream } from "./crypto/seed.js";
import { join, split } from "./crypto/shares.js";
import { associatedData } from "./seal.js";

/** @import { Bytes } from "./bytes.js" */
/** @import { EncryptionKey } from "./crypto/x25519.js" */
/** @import { Keyed, Receiver, Wrap } from "./wrap.js" */

const OFFICE_PREFIX = "0ff1ce0ff1ce";
const STORED = "carecord-share-v1";
const RELEASED = "carecord-share-released-v1";

/** The name under which an organisation signs the key of its vault. @param {string} org */
export const custodianId = async (org) => hex((await sha256(["carecord-custodian-v1", org])).subarray(0, 16));

/** @param {Bytes} dataKey @param {Keyed} record @param {number} share from 1 @param {Receiver} to @returns {Promise<Wrap>} */
export async function sealShare(dataKey, record, share, to) {
  const [bytes, seed] = [await shareOf(dataKey, record, share), await seedFor(dataKey, record, to.kid)];
  const [info, aad] = [joined([STORED, to.kid]), boundTo(record, share, "")];
  const sealed = await hpke.seal(bytes, to.public, info, aad, stream(seed, SEALING, 32));
  return { ...sealed, dataKeyId: record.dataKey, recipientId: to.id, recipientKid: to.kid, share };
}

/**
 * The data key of what two custodians released for a transaction. A wrong share gives a wrong key, which decrypts nothing.
 * @param {[Wrap, Wrap]} released @param {Keyed} record @param {EncryptionKey} own @param {string} txId
 */
export async function joinReleased(released, record, own, txId) {
  const opening = released.map(async (it) => ({
    number: it.share,
    bytes: await hpke.open(it, own, joined([RELEASED, it.recipientKid]), boundTo(record, it.share, txId)),
  }));
  const [one, other] = await Promise.all(opening);
  return join(one, other);
}

/** @param {Bytes} dataKey @param {Keyed} record @param {number} share */
const shareOf = async (dataKey, record, share) =>
  split(dataKey, share, await seedFor(dataKey, record, ""))[share - 1].bytes;

/** @param {Bytes} dataKey @param {Keyed} record @param {string} kid */
const seedFor = (dataKey, record, kid) => seedOf(dataKey, [STORED, associatedData(record), record.dataKey, kid]);

/** @param {Keyed} record @param {number} share @param {string} txId */
const boundTo = (record, share, txId) =>
  joined([associatedData(record), framed([record.dataKey, Uint8Array.of(share), txId])]);

/** The reader that stands for a hospital's records office. @param {string} org */
export const officeId = async (org) => `${OFFICE_PREFIX}${hex(await sha256([org]))}`.slice(0, 32);

/** Whether a reader is a hospital's records office. @param {string | null | undefined} id */
export const isOffice = (id) => Boolean(id?.startsWith(OFFICE_PREFIX));
