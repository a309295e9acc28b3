// What verifying needs of X.509: a certificate's key, its extensions, and whether another has signed it.

import { hex, textOf } from "../bytes.js";
import { body, children } from "../crypto/der.js";
import { sideBySide } from "../crypto/signature.js";

/** @import { Bytes } from "../bytes.js" */

const [ALTERNATIVE_NAMES, KEY_USAGES, COMMON_NAME] = ["551d11", "551d25", "550403"];
const [URI, VERSION, EXTENSIONS] = [0x86, 0xa0, 0xa3];
/** @type {Record<string, [string, number]>} by its identifier a curve's name, and the bytes of its numbers */
const CURVES = { "2a8648ce3d030107": ["P-256", 32], "2b81040022": ["P-384", 48], "2b81040023": ["P-521", 66] };
/** @type {Record<string, string>} of ECDSA */
const HASHES = { "2a8648ce3d040302": "SHA-256", "2a8648ce3d040303": "SHA-384", "2a8648ce3d040304": "SHA-512" };

/** @param {Bytes} der */
export function certificate(der) {
  const [, , , , subject, spki, ...rest] = children(children(der)[0]).filter((it) => it[0] !== VERSION);
  const extensions = rest.filter((it) => it[0] === EXTENSIONS).flatMap((it) => children(body(it)).map(children));
  const listIn = (/** @type {string} */ id) =>
    extensions.filter(([it]) => oid(it) === id).flatMap((parts) => children(body(parts[parts.length - 1])));
  const names = children(subject).flatMap((it) => children(it).map(children));
  return {
    spki,
    name: names
      .filter(([id]) => oid(id) === COMMON_NAME)
      .map(([, name]) => textOf(body(name)))
      .join(", "),
    addresses: listIn(ALTERNATIVE_NAMES)
      .filter((it) => it[0] === URI)
      .map((it) => textOf(body(it))),
    usages: listIn(KEY_USAGES).map(oid),
  };
}

/** By ECDSA. @param {Bytes} der @param {Bytes} above */
export async function isSignedBy(der, above) {
  const [[signed, algorithm, signature], { spki }] = [children(der), certificate(above)];
  const [namedCurve, bytes] = curveOf(spki);
  const how = { name: "ECDSA", namedCurve, hash: HASHES[oid(children(algorithm)[0])] };
  const key = await crypto.subtle.importKey("spki", spki, how, false, ["verify"]);
  return crypto.subtle.verify(how, key, sideBySide(body(signature).subarray(1), bytes), signed);
}

/** Its name, and the bytes of its numbers. @param {Bytes} spki */
export const curveOf = (spki) => CURVES[oid(children(children(spki)[0])[1])];

/** @param {Bytes} element */
const oid = (element) => hex(body(element));
