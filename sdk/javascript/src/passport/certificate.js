// What verifying needs of X.509: a certificate's key, its extensions, and whether another has signed it.

import { hex, textOf } from "../bytes.js";
import { body, children } from "../crypto/der.js";
import { sideBySide } from "../crypto/signature.js";

/** @import { Bytes } from "../bytes.js" */

const [ALTERNATIVE_NAMES, KEY_USAGES, COMMON_NAME, UNIT] = ["551d11", "551d25", "550403", "55040b"];
const [URI, VERSION, EXTENSIONS, UTC_TIME] = [0x86, 0xa0, 0xa3, 0x17];
const ED25519 = "2b6570";
/** @type {Record<string, [string, number]>} by its identifier a curve's name, and the bytes of its numbers */
const CURVES = { "2a8648ce3d030107": ["P-256", 32], "2b81040022": ["P-384", 48], "2b81040023": ["P-521", 66] };
/** @type {Record<string, string>} of ECDSA */
const HASHES = { "2a8648ce3d040302": "SHA-256", "2a8648ce3d040303": "SHA-384", "2a8648ce3d040304": "SHA-512" };
/** @type {Record<string, string>} of RSA with PKCS #1 padding */
const RSA_HASHES = {
  "2a864886f70d01010b": "SHA-256",
  "2a864886f70d01010c": "SHA-384",
  "2a864886f70d01010d": "SHA-512",
};

/** @param {Bytes} der */
export function certificate(der) {
  const [, , , , subject, spki, ...rest] = fieldsOf(der);
  const extensions = rest.filter((it) => it[0] === EXTENSIONS).flatMap((it) => children(body(it)).map(children));
  const listIn = (/** @type {string} */ id) =>
    extensions.filter(([it]) => oid(it) === id).flatMap((parts) => children(body(parts[parts.length - 1])));
  return {
    spki,
    name: partsOf(subject, COMMON_NAME).join(", "),
    addresses: listIn(ALTERNATIVE_NAMES)
      .filter((it) => it[0] === URI)
      .map((it) => textOf(body(it))),
    usages: listIn(KEY_USAGES).map(oid),
  };
}

/** What a channel's membership rules look at. Serial number and issuer are DER. @param {Bytes} der */
export function identityIn(der) {
  const [serial, , issuer, validity, subject, spki] = fieldsOf(der);
  const [notBeforeMs, notAfterMs] = children(validity).map(timeOf);
  return { serial, issuer, notBeforeMs, notAfterMs, units: partsOf(subject, UNIT), spki };
}

/** By ECDSA, Ed25519 or RSA. @param {Bytes} der @param {Bytes} above */
export async function isSignedBy(der, above) {
  const [[signed, algorithm, bits], { spki }] = [children(der), certificate(above)];
  const [kind, signature] = [oid(children(algorithm)[0]), body(bits).subarray(1)];
  const check = async (/** @type {Algorithm & { hash?: string, namedCurve?: string }} */ how, raw = signature) =>
    crypto.subtle.verify(how, await crypto.subtle.importKey("spki", spki, how, false, ["verify"]), raw, signed);
  if (kind === ED25519) return check({ name: "Ed25519" });
  if (Object.hasOwn(RSA_HASHES, kind)) return check({ name: "RSASSA-PKCS1-v1_5", hash: RSA_HASHES[kind] });
  const [namedCurve, bytes] = curveOf(spki);
  return check({ name: "ECDSA", namedCurve, hash: HASHES[kind] }, sideBySide(signature, bytes));
}

/** Its name, and the bytes of its numbers. @param {Bytes} spki */
export const curveOf = (spki) => CURVES[oid(children(children(spki)[0])[1])];

/** @param {Bytes} element */
const oid = (element) => hex(body(element));

/** The signed fields, from the serial number on. @param {Bytes} der */
const fieldsOf = (der) => children(children(der)[0]).filter((it) => it[0] !== VERSION);

/** The values of one attribute in a distinguished name. @param {Bytes} name @param {string} attribute */
const partsOf = (name, attribute) =>
  children(name)
    .flatMap((it) => children(it).map(children))
    .filter(([id]) => oid(id) === attribute)
    .map(([, value]) => textOf(body(value)));

/** Milliseconds since 1970. @param {Bytes} time a UTCTime or a GeneralizedTime */
function timeOf(time) {
  const written = textOf(body(time));
  const century = time[0] !== UTC_TIME ? "" : written < "50" ? "20" : "19";
  return Date.parse((century + written).replace(/^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)Z$/, "$1-$2-$3T$4:$5:$6Z"));
}
