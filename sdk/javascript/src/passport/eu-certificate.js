// EU Digital COVID Certificates: CBOR, signed by COSE, packed, in Base45 after `HC1:`.

import { base64url, unhex } from "../bytes.js";
import { sideBySide } from "../crypto/signature.js";
import { base45, unbase45 } from "../formats/base45.js";
import { cbor, tagged, uncbor } from "../formats/cbor.js";
import { object, text } from "../formats/json.js";
import { packed, unpacked } from "../formats/zip.js";
import { attempt } from "../wire/patience.js";
import { curveOf } from "./certificate.js";
import { asFact, entryOf, euContent, euHolder } from "./eu-content.js";
import { altered, checkTime, reading, uncertifiable, unknownIssuer, unreadable } from "./refusals.js";
import { shortId } from "./trust.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { Json } from "../formats/json.js" */
/** @import { Holder } from "./bundle.js" */
/** @import { Particulars } from "./eu-content.js" */
/** @import { Issuing, Verified } from "./passport.js" */
/** @import { Trust } from "./trust.js" */

export const PREFIX = "HC1:";
const [SIGN1, ALGORITHM, KEY_ID, ES256, PS256] = [18, 1, 4, -7, -37];
const [COUNTRY, EXPIRES, ISSUED, HEALTH, EU] = [1, 4, 6, -260, 1];
const [VACCINATION_SECONDS, TEST_SECONDS] = [365 * 86_400, 7 * 86_400];
const PAYLOAD_BYTES_MAX = 1 << 16;
/** 1.3.6.1.4.1.1847.2021.1.N, which some write with a 0 before 1847: a signer who has any of these signs only those kinds. */
const USAGE = /^2b06010401(?:00)?8e378f65010([123])$/;
const KINDS = " tvr";

/** @param {Issuing} by @param {Holder} holder @param {Json} fact @param {Particulars} particulars */
export async function makeEuCertificate(by, holder, fact, particulars) {
  const [content, issued] = [euContent(by, holder, fact, particulars), by.issued ?? by.now];
  const expires = content.t ? Date.parse(content.t[0].sc) / 1000 + TEST_SECONDS : issued + VACCINATION_SECONDS;
  if (expires <= by.now) throw uncertifiable("the test is more than a week old");
  const header = cbor(new Map().set(ALGORITHM, ES256).set(KEY_ID, await shortId(by.spki)));
  const claims = new Map().set(COUNTRY, particulars.country).set(EXPIRES, expires).set(ISSUED, issued);
  const payload = cbor(claims.set(HEALTH, new Map().set(EU, content)));
  const signature = sideBySide(await by.key.sign(toBeSigned(header, payload)), 32);
  return PREFIX + base45(await packed(tagged(SIGN1, [header, {}, payload, signature]), "deflate"));
}

/** @param {string} code @param {Trust} trust @param {number} now @returns {Promise<Verified>} */
export async function verifyEuCertificate(code, trust, now) {
  const bytes = await reading("base45", () => unbase45(code.slice(PREFIX.length)));
  const message = await reading("compression", () => unpacked(bytes, "deflate", PAYLOAD_BYTES_MAX));
  const { algorithm, kid, signed, signature, payload } = await reading("cose", () => opened(message));
  const { name, spki, usages, check } = await trust.byHash(kid);
  if (!(await attempt(() => fits(algorithm, spki, signature, signed))))
    throw altered("the signature does not fit", "signature");
  const { issued, expires, content } = await reading("content", () => claimsIn(payload));
  const { kind, entry } = entryOf(content);
  const allowed = usages.flatMap((it) => KINDS[Number(USAGE.exec(it)?.[1])] ?? []);
  if (allowed.length && !allowed.includes(kind)) throw unknownIssuer("its signer may not sign this kind", "usage");
  const rid = base64url(unhex(/:([0-9A-F]{32})$/.exec(text(entry.ci))?.[1] ?? ""));
  check(rid, issued);
  checkTime(issued, expires, now);
  return {
    format: "eu-certificate",
    issuer: name,
    spki,
    rid,
    issued,
    expires,
    holder: euHolder(content),
    facts: [asFact({ kind, entry })],
    content,
    remarks: [],
  };
}

/** Some states sign ES256 on a larger curve. @param {number} algorithm @param {Bytes} spki @param {Bytes} signature @param {Bytes} signed */
async function fits(algorithm, spki, signature, signed) {
  const kind =
    algorithm === ES256 ? { name: "ECDSA", namedCurve: curveOf(spki)[0] } : { name: "RSA-PSS", saltLength: 32 };
  const how = { ...kind, hash: "SHA-256" };
  const key = await crypto.subtle.importKey("spki", spki, how, false, ["verify"]);
  return [ES256, PS256].includes(algorithm) && crypto.subtle.verify(how, key, signature, signed);
}

/** @param {Bytes} header @param {Bytes} payload */
const toBeSigned = (header, payload) => cbor(["Signature1", header, new Uint8Array(), payload]);

/** What is protected counts before what is not. @param {Bytes} message */
function opened(message) {
  const [header, loose, payload, signature] = /** @type {unknown[]} */ (uncbor(message));
  const said = new Map([...mapOf(loose), ...(bytesOf(header).length ? mapOf(uncbor(bytesOf(header))) : [])]);
  return {
    algorithm: Number(said.get(ALGORITHM)),
    kid: bytesOf(said.get(KEY_ID)),
    signed: toBeSigned(bytesOf(header), bytesOf(payload)),
    signature: bytesOf(signature),
    payload: bytesOf(payload),
  };
}

/** @param {Bytes} payload */
function claimsIn(payload) {
  const claims = mapOf(uncbor(payload));
  const [issued, expires] = [claims.get(ISSUED), claims.get(EXPIRES)];
  if (typeof issued !== "number" || typeof expires !== "number" || !Number.isFinite(issued + expires))
    throw unreadable("it does not say from when to when it holds", "time");
  return { issued, expires, content: object(plain(mapOf(mapOf(claims.get(HEALTH)).get(EU)))) };
}

/** @param {unknown} value @returns {unknown} */
function plain(value) {
  if (value instanceof Map) return Object.fromEntries(Array.from(value, ([name, it]) => [name, plain(it)]));
  return Array.isArray(value) ? value.map(plain) : value;
}

/** @param {unknown} value @returns {Map<unknown, unknown>} */
function mapOf(value) {
  if (value instanceof Map) return value;
  throw new TypeError("no map");
}

/** @param {unknown} value @returns {Bytes} */
function bytesOf(value) {
  if (value instanceof Uint8Array) return new Uint8Array(value);
  throw new TypeError("no bytes");
}
