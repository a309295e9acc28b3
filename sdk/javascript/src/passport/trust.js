// Whose passports a verifier takes: directories of issuers as SMART Health Cards have them, and signers' certificates.

import { base64url, hex, joined, same, unbase64, unhex } from "../bytes.js";
import { sha256 } from "../crypto/hash.js";
import { jsonIn, list, object, text, texts } from "../formats/json.js";
import { attempt } from "../wire/patience.js";
import { certificate, isSignedBy } from "./certificate.js";
import { badTrust, revoked, unknownIssuer } from "./refusals.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { Json } from "../formats/json.js" */
/** @typedef {{ iss: string, name: string, jwk: Json, crls: Json[] }} Listed one key of a directory */
/**
 * @typedef {object} Signer
 * @property {string} name
 * @property {Bytes} spki
 * @property {string[]} usages
 * @property {(rid: string | undefined, issued: number) => void} check fails if that passport counts no more
 */

const P256 = unhex("3059301306072a8648ce3d020106082a8648ce3d03010703420004");
const SHORT_ID_BYTES = 8;
const ISS = /^(https:\/\/\S+|http:\/\/(127\.0\.0\.1|localhost|\[::1\])[:/]\S*)[^/]$/;

export class Trust {
  /** @type {Listed[]} */
  #listed = [];
  /** @type {Bytes[]} */
  #certificates = [];
  /** When the oldest directory was made, seconds since 1970: what was revoked later is not known. @type {number | undefined} */
  made;

  /** @param {string[]} files a portal's `trust-list.json` or another directory, or certificates in PEM */
  constructor(...files) {
    for (const file of files) {
      const { issuerInfo, time } = object(jsonIn(file));
      const pems = Array.from(file.matchAll(/-BEGIN CERTIFICATE-+([\w+/=\s]+)-/g), (it) => it[1]);
      if (!Array.isArray(issuerInfo) && !pems.length)
        throw badTrust("it is no directory of issuers and no certificate");
      this.#certificates.push(...pems.map(checkedCertificate));
      this.#listed.push(...list(issuerInfo).flatMap(keysOf));
      const made = Date.parse(text(time)) / 1000;
      if (made < (this.made ?? Number.POSITIVE_INFINITY)) this.made = made;
    }
  }

  /** Of a health card. @param {string} iss @param {string} kid */
  byAddress(iss, kid) {
    const listed = this.#listed.filter((it) => it.iss === iss && it.jwk.kid === kid);
    if (!listed.length) throw unknownIssuer("no trust list has this issuer with this key", "key");
    return signerOf(listed);
  }

  /** Of an EU certificate, which names its signer's certificate, or here its key, by a short hash. @param {Bytes} kid @returns {Promise<Signer>} */
  async byHash(kid) {
    const listed = [];
    for (const it of this.#listed) if (same(kid, await shortId(jwkSpki(it.jwk)))) listed.push(it);
    if (listed.length) return signerOf(listed);
    for (const der of this.#certificates) if (same(kid, await shortId(der))) return { ...certificate(der), check() {} };
    throw unknownIssuer("no trust list has its key", "key");
  }
}

/** @param {Bytes} bytes */
export const shortId = async (bytes) => (await sha256([bytes])).subarray(0, SHORT_ID_BYTES);

/** RFC 7638. @param {Bytes} spki of P-256 */
export async function thumbprint(spki) {
  const [x, y] = [spki.subarray(-64, -32), spki.subarray(-32)].map(base64url);
  return base64url(await sha256([JSON.stringify({ crv: "P-256", kty: "EC", x, y })]));
}

/** @param {string} written */
function checkedCertificate(written) {
  try {
    certificate(unbase64(written));
    return unbase64(written);
  } catch {
    throw badTrust("a certificate cannot be read");
  }
}

/** @param {Json} entry @returns {Listed[]} */
function keysOf({ issuer, keys, crls }) {
  const { iss, name } = object(issuer);
  return list(keys).map((jwk) => ({ iss: text(iss), name: text(name ?? iss), jwk, crls: list(crls) }));
}

/** @param {Json} jwk */
function jwkSpki({ x, y }) {
  const point = [x, y].map(text).filter((it) => /^[\w-]{43}$/.test(it));
  return joined([P256, ...point.map(unbase64)]);
}

/** Of several lists that have the key, any can revoke. A fault in one key spoils no other. @param {Listed[]} listed @returns {Promise<Signer>} */
async function signerOf(listed) {
  for (const one of listed) await checkKey(one);
  const rids = listed.flatMap(revocations);
  /** @type {Signer["check"]} */
  const check = (rid, issued) => {
    if (listed.some(({ jwk }) => issued >= Number(jwk.retired))) throw unknownIssuer("its issuer had retired", "key");
    if (rids.some(([id, before]) => id === rid && !(issued >= Number(before))))
      throw revoked("its issuer has revoked it", "revocation");
  };
  return { name: listed[0].name, spki: jwkSpki(listed[0].jwk), usages: [], check };
}

/** @param {Listed} listed */
async function checkKey({ iss, jwk }) {
  const { kty, crv, use, alg, kid, d, x5c } = jwk;
  if (!ISS.test(iss)) throw badTrust("the issuer's address does not begin with https, or ends with a slash");
  if (`${[kty, crv, use, alg]}` !== "EC,P-256,sig,ES256") throw badTrust("the key is not for signing with ES256");
  if (d !== undefined) throw badTrust("the list has the private key");
  if (kid !== (await thumbprint(jwkSpki(jwk)))) throw badTrust("the key's id is not its thumbprint");
  if (x5c !== undefined && !(await attempt(() => certifies(texts(x5c).map(unbase64), iss, jwkSpki(jwk)))))
    throw badTrust("the key's certificates are not of this key and issuer, or are no chain");
}

/** @param {Bytes[]} chain @param {string} iss @param {Bytes} key */
async function certifies(chain, iss, key) {
  const { spki, addresses } = certificate(chain[0]);
  const links = await Promise.all(chain.slice(1).map((above, at) => isSignedBy(chain[at], above)));
  return hex(spki) === hex(key) && addresses.includes(iss) && links.every(Boolean);
}

/** Each id, and before when if not for good. @param {Listed} listed */
function revocations({ jwk, crls }) {
  const crl = crls.find((it) => it.kid === jwk.kid);
  if (crl?.ctr !== jwk.crlVersion) throw badTrust("the key's revocations are missing, or of another version");
  const rids = texts(crl?.rids);
  const ids = new Set(rids.map((it) => /^([\w-]{1,24})(\.\d+)?$/.exec(it)?.[1]));
  if (crl && (crl.method !== "rid" || ids.has(undefined) || ids.size < rids.length))
    throw badTrust("the key's revocations have another method, a malformed id, or one id twice");
  return rids.map((it) => it.split("."));
}
