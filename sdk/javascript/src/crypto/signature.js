// Signatures as Fabric wants them: ECDSA over SHA-256 in DER with a low s, or Ed25519.

import { bigEndian, bigint, hex, joined } from "../bytes.js";
import { invalid } from "../error.js";
import { body, children, element, integer, SEQUENCE } from "./der.js";
import { sha256 } from "./hash.js";

/** @import { Bytes } from "../bytes.js" */
/**
 * All that is asked of it, so that it may lie in a device.
 * @typedef {{ sign(message: Bytes): Promise<Bytes> }} SigningKey
 */

const KINDS = [
  {
    oid: "06082a8648ce3d030107",
    how: { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" },
    order: 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n,
  },
  {
    oid: "06052b81040022",
    how: { name: "ECDSA", namedCurve: "P-384", hash: "SHA-256" },
    order: 0xffffffffffffffffffffffffffffffffffffffffffffffffc7634d81f4372ddf581a0db248b0a77aecec196accc52973n,
  },
  { oid: "06032b6570", how: { name: "Ed25519" } },
];

/** A key that cannot be exported. @param {Bytes} pkcs8 @returns {Promise<SigningKey>} */
export async function signingKey(pkcs8) {
  const { how, order } = kindOf(children(pkcs8)[1]);
  const key = await crypto.subtle.importKey("pkcs8", pkcs8, how, false, ["sign"]);
  return {
    async sign(message) {
      const raw = new Uint8Array(await crypto.subtle.sign(how, key, message));
      return order ? lowDer(halves(raw), order) : raw;
    },
  };
}

/** A key in a device, which signs digests. @param {(digest: Bytes) => Uint8Array | Promise<Uint8Array>} sign @param {Bytes} certificate DER @returns {SigningKey} */
export function signingKeyIn(sign, certificate) {
  const { order } = kindOf(children(children(children(certificate)[0])[6])[0]);
  if (!order) throw invalid("a key of Ed25519 signs no digest", "let the user have a key of P-256");
  return {
    async sign(message) {
      const made = new Uint8Array(await sign(await sha256([message])));
      const isRaw = made.length === order.toString(16).length;
      return lowDer(isRaw ? halves(made) : children(made).map((it) => bigint(body(it))), order);
    },
  };
}

/** @param {Bytes} raw */
const halves = (raw) => [bigint(raw.subarray(0, raw.length / 2)), bigint(raw.subarray(raw.length / 2))];

/** @param {bigint[]} numbers @param {bigint} order */
const lowDer = ([r = 0n, s = 0n], order) => element(SEQUENCE, [integer(r), integer(s > order / 2n ? order - s : s)]);

/** @param {Bytes} spki @param {Bytes} message @param {Bytes} signature */
export async function verifies(spki, message, signature) {
  try {
    const { how, order } = kindOf(children(spki)[0]);
    const key = await crypto.subtle.importKey("spki", spki, how, false, ["verify"]);
    const raw = order ? sideBySide(signature, order.toString(16).length / 2) : signature;
    return await crypto.subtle.verify(how, key, raw, message);
  } catch {
    return false;
  }
}

/** The two numbers of ECDSA's DER, as WebCrypto, JOSE and COSE want them. @param {Bytes} signature @param {number} bytes of each */
export const sideBySide = (signature, bytes) =>
  joined(children(signature).map((it) => bigEndian(bigint(body(it)), bytes)));

/** @param {Bytes | undefined} algorithm */
function kindOf(algorithm) {
  const kind = KINDS.find(({ oid }) => algorithm && hex(algorithm).endsWith(oid));
  if (!kind) throw invalid("the key is neither P-256, P-384 nor Ed25519 in PKCS#8");
  return kind;
}
