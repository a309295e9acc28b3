// An encryption key counts only if its owner's certificate key has signed it.

import { base64, bigEndian, framed, hex, unbase64 } from "../bytes.js";
import { sha256 } from "../crypto/hash.js";
import { verifies } from "../crypto/signature.js";
import { untrusted } from "../error.js";
import { mainOf } from "../routing/names.js";
import { kidOf, SUITE } from "../wrap.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { SigningKey } from "../crypto/signature.js" */
/** @import { Receiver } from "../wrap.js" */
/** @import { EncryptionKey, KeyRegistration } from "./model.js" */

/** Of somebody's next key. @param {string} channel @param {string} owner @param {Bytes} key @param {SigningKey} signing @param {string[]} earlier the ids of their keys so far @returns {Promise<KeyRegistration>} */
export async function registration(channel, owner, key, signing, earlier = []) {
  const said = {
    kid: await kidOf(key),
    suite: SUITE,
    key: base64(key),
    seq: earlier.length + 1,
    previous: earlier.at(-1),
  };
  return { ...said, signature: base64(await signing.sign(statement(channel, owner, said))) };
}

/** @param {string} channel @param {string} owner @param {EncryptionKey | null | undefined} registered @returns {Promise<Receiver>} */
export async function verified(channel, owner, registered) {
  if (!registered) throw untrusted("the reader has no encryption key");
  const { registration: said, signer, signerKey } = registered;
  const [key, spki] = [unbase64(said.key), unbase64(signerKey)];
  const holds =
    said.suite === SUITE &&
    said.kid === (await kidOf(key)) &&
    signer === hex(await sha256([spki])) &&
    (await verifies(spki, statement(channel, owner, said), unbase64(said.signature)));
  if (!holds) throw untrusted("a registered key is not signed by its owner");
  return { id: owner, kid: said.kid, public: key };
}

/** @param {string} channel @param {string} owner @param {Omit<KeyRegistration, "signature">} said */
const statement = (channel, owner, { kid, suite, key, seq, previous }) =>
  framed([
    "carecord-encryption-key-v1",
    mainOf(channel),
    owner,
    kid,
    bigEndian(suite, 4),
    unbase64(key),
    bigEndian(seq, 8),
    previous ?? "",
  ]);
