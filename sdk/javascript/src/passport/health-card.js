// SMART Health Cards: FHIR, packed and signed as a JWS; in a file, or in the digits of a QR code.

import { base64url, textOf, unbase64, utf8 } from "../bytes.js";
import { sideBySide } from "../crypto/signature.js";
import { exactJson, parseExactly } from "../formats/decimals.js";
import { jsonIn, list, object, text, texts } from "../formats/json.js";
import { packed, unpacked } from "../formats/zip.js";
import { bundleOf, checkBundle, codesOf, holderOf } from "./bundle.js";
import { altered, checkTime, reading, unreadable } from "./refusals.js";
import { thumbprint } from "./trust.js";

/** @import { Json } from "../formats/json.js" */
/** @import { Holder } from "./bundle.js" */
/** @import { Issuing, Verified } from "./passport.js" */
/** @import { Trust } from "./trust.js" */

const TYPE = "https://smarthealth.cards#";
const ES256 = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
const [HYPHEN, QR_LETTERS_MAX, PAYLOAD_BYTES_MAX] = [45, 1195, 1 << 20];
const COVID = /cvx\|(20[78]|21[0-3789]|22[18-9]|30[0-289]|31[0-3])$|loinc\.org\|(94500-6|94309-2|94531-1|94558-4)$/;
/** Later than this, a time was written in milliseconds. */
const SECONDS_MAX = 1e11;

/** Answers the text of its file. @param {Issuing} by @param {Holder} holder @param {Json[]} facts */
export async function makeHealthCard({ iss, spki, key, rid, now, issued = now }, holder, facts) {
  const credentialSubject = { fhirVersion: "4.0.1", fhirBundle: bundleOf(holder, facts) };
  const vc = { type: typesOf(facts), credentialSubject, rid: base64url(rid) };
  const header = utf8(JSON.stringify({ zip: "DEF", alg: "ES256", kid: await thumbprint(spki) }));
  const payload = await packed(utf8(exactJson({ iss, nbf: issued, vc })), "deflate-raw");
  const signed = `${base64url(header)}.${base64url(payload)}`;
  const signature = sideBySide(await key.sign(utf8(signed)), 32);
  return JSON.stringify({ verifiableCredential: [`${signed}.${base64url(signature)}`] });
}

/** What its QR code says, unless it is too long for one. @param {string} jws */
export const inDigits = (jws) =>
  jws.length > QR_LETTERS_MAX
    ? undefined
    : `shc:/${jws.replace(/./g, (it) => `${it.charCodeAt(0) - HYPHEN}`.padStart(2, "0"))}`;

/** The signed cards in a file, in a server's answer, in scanned codes, or standing alone. @param {string} given */
export function cardsIn(given) {
  const unwrapped = given.replace(/\s/g, "");
  if (/^shc:/i.test(given)) return [ofDigits([...new Set(unwrapped.split(/(?=shc:)/i))])];
  const { verifiableCredential, parameter } = object(jsonIn(given));
  const answered = list(parameter).flatMap((it) => (it.name === "verifiableCredential" ? [it.valueString] : []));
  return unwrapped.startsWith("eyJ") ? [unwrapped] : texts(verifiableCredential ?? answered);
}

/** @param {string} jws @param {Trust} trust @param {number} now @returns {Promise<Verified>} */
export async function verifyHealthCard(jws, trust, now) {
  const { kid, signed, signature, payload, isPadded } = await opened(jws);
  const [{ nbf, exp }, vc] = [payload, object(payload.vc)];
  const signer = await trust.byAddress(text(payload.iss), kid);
  const key = await crypto.subtle.importKey("spki", signer.spki, ES256, false, ["verify"]).catch(() => undefined);
  if (!key || !(await crypto.subtle.verify(ES256, key, signature, signed)))
    throw altered("the signature does not fit", "signature");
  if (typeof nbf !== "number" || !(exp === undefined || (typeof exp === "number" && exp < SECONDS_MAX)))
    throw unreadable("its times are not in seconds", "time");
  signer.check(vc.rid === undefined ? undefined : text(vc.rid), nbf);
  checkTime(nbf, exp, now);
  const bundle = object(object(vc.credentialSubject).fhirBundle);
  const resources = list(bundle.entry).map((it) => object(it.resource));
  const remarks = [...checkTypes(texts(vc.type), resources), ...(await reading("content", () => checkBundle(bundle)))];
  if (isPadded) remarks.push("there are blanks around what is signed");
  if (jws.length > QR_LETTERS_MAX) remarks.push("it is too long for one QR code");
  const holder = holderOf(object(resources.find((it) => it.resourceType === "Patient")));
  const facts = resources.filter((it) => it.resourceType !== "Patient");
  return {
    format: "health-card",
    issuer: signer.name,
    spki: signer.spki,
    rid: text(vc.rid),
    issued: nbf,
    expires: exp,
    holder,
    facts,
    remarks,
  };
}

/** @param {string} jws */
async function opened(jws) {
  const [, head, packedPayload, signature] = /^([\w-]+)\.([\w-]+)\.([\w-]+)$/.exec(jws) ?? [];
  const { zip, alg, kid, crit } = await reading("header", () => object(JSON.parse(textOf(unbase64(head)))));
  if (zip !== "DEF" || alg !== "ES256" || typeof kid !== "string" || crit)
    throw unreadable("its header is not that of a health card", "header");
  if (signature.length !== 86) throw unreadable("its signature has not 64 bytes", "signature");
  const bytes = await reading("compression", () => unpacked(unbase64(packedPayload), "deflate-raw", PAYLOAD_BYTES_MAX));
  const payload = await reading("payload", () => object(parseExactly(textOf(bytes))));
  const isPadded = textOf(bytes.subarray(0, 1)) + textOf(bytes.subarray(-1)) !== "{}";
  return { kid, signed: utf8(`${head}.${packedPayload}`), signature: unbase64(signature), payload, isPadded };
}

/** Long cards were once cut into several codes: `shc:/2/3/…`. @param {string[]} codes */
function ofDigits(codes) {
  const parts = codes.map((code) => /^shc:\/(?:(\d+)\/(\d+)\/)?((?:[0-6]\d|7[0-7]){1,1195})$/i.exec(code));
  const ordered = codes.map((_, at) =>
    parts.find((it) => Number(it?.[1] ?? 1) === at + 1 && Number(it?.[2] ?? 1) === codes.length),
  );
  if (parts.includes(null))
    throw unreadable("the code is not shc:/ and at most 1,195 pairs of digits up to 77", "digits");
  if (ordered.includes(undefined))
    throw unreadable("the card has several codes, and these are not all of them", "digits");
  return ordered
    .map((it) => it?.[3])
    .join("")
    .replace(/../g, (pair) => String.fromCharCode(Number(pair) + HYPHEN));
}

/** @param {Json[]} facts */
function typesOf(facts) {
  const has = (/** @type {string} */ kind) => facts.some((it) => it.resourceType === kind);
  const covid19 = facts.some((it) => codesOf(it.vaccineCode ?? it.code).some((code) => COVID.test(code)));
  const types = { "health-card": true, immunization: has("Immunization"), laboratory: has("Observation"), covid19 };
  return Object.entries(types).flatMap(([name, isSo]) => (isSo ? [TYPE + name] : []));
}

/** @param {string[]} said @param {Json[]} resources */
function checkTypes(said, resources) {
  const due = typesOf(resources);
  if (!said.includes(due[0])) throw unreadable("it does not say that it is a health card", "content");
  return `${[...new Set(said)].sort()}` === `${due.toSorted()}` ? [] : ["its types are not those of its content"];
}
