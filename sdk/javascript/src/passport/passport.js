// Health passports of either format, for anybody: nothing here asks a network (decision 34).

import { qr } from "../formats/qr.js";
import { PREFIX, verifyEuCertificate } from "./eu-certificate.js";
import { cardsIn, inDigits, verifyHealthCard } from "./health-card.js";
import { unreadable } from "./refusals.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { SigningKey } from "../crypto/signature.js" */
/** @import { Json } from "../formats/json.js" */
/** @import { Holder } from "./bundle.js" */
/** @import { Trust } from "./trust.js" */
/** @typedef {{ iss: string, name: string, spki: Bytes, key: SigningKey, rid: Bytes, now: number, issued?: number }} Issuing who signs, and the id by which it is revoked; the passport states `issued`, or else `now` */
/**
 * @typedef {object} Verified
 * @property {"health-card" | "eu-certificate"} format
 * @property {string} issuer as the trust list calls them
 * @property {Bytes} spki their key
 * @property {string} rid by which it is revoked, base64url
 * @property {number} issued seconds since 1970
 * @property {number} [expires]
 * @property {Holder} holder to be compared with their papers
 * @property {Json[]} facts as FHIR
 * @property {Json} [content] all that an EU certificate says
 * @property {string[]} remarks where it departs from its standard, and can be read all the same
 */

const LETTERS_MAX = 1 << 20;

/**
 * What each passport in a file or a scanned code says; fails unless all of them count.
 * @param {string} given @param {Trust} trust @param {number} [now] seconds since 1970
 */
export async function verifyPassports(given, trust, now = Date.now() / 1000) {
  if (given.length > LETTERS_MAX) throw unreadable("it is too long for a passport", "prefix");
  const written = given.trim();
  if (written.startsWith(PREFIX)) return [await verifyEuCertificate(written.replace(/[\r\n]/g, ""), trust, now)];
  const cards = cardsIn(written);
  if (!cards.length) throw unreadable("it is neither a SMART Health Card nor an EU certificate", "prefix");
  const isPadded = given.replace(/^\ufeff|\r?\n$/g, "") !== written || cards.some((it) => it !== it.trim());
  const verified = await Promise.all(cards.map((card) => verifyHealthCard(card.trim(), trust, now)));
  return verified.map((it) => (isPadded ? { ...it, remarks: [...it.remarks, "there are blanks around it"] } : it));
}

/** The QR code of each passport in a file; none of one that is too long. @param {string} written */
export function qrCodesOf(written) {
  const scanned = written.trim().startsWith(PREFIX) ? [written.trim()] : cardsIn(written.trim()).map(inDigits);
  return scanned.map((it) => (it ? qr(it, it.startsWith(PREFIX) ? "Q" : "L") : undefined));
}
