// The organisations of a channel's configuration, and whether a certificate belongs to a peer of one of them.

import { base64, hex, same, textOf, unbase64, unpem } from "../bytes.js";
import { body, children, INTEGER, SEQUENCE } from "../crypto/der.js";
import { identityIn, isSignedBy } from "../passport/certificate.js";
import { membersOf, valueIn } from "../wire/config.js";
import { attempt } from "../wire/patience.js";
import { Message } from "../wire/protobuf.js";

/** @import { Bytes } from "../bytes.js" */
/**
 * @typedef {object} Organisation
 * @property {string[]} authorities the root and intermediate CA certificates that may issue a peer's certificate; DER in base64
 * @property {string} peerUnit the organisational unit that marks a peer; empty if the organisation marks none
 * @property {string[]} revoked for each revoked certificate, its issuer's name and its serial number
 */
/** @typedef {{ sequence: number, organisations: Record<string, Organisation> }} Roots by MSP id; each configuration update raises `sequence` */

const X509_MSP = 0;
/** By how much a new certificate may be ahead of the clock. */
const AHEAD_MS = 15 * 60_000;
/** By how much this device's clock may be ahead before it makes a certificate look expired. */
const DEVICE_AHEAD_MS = 86_400_000;

/** @param {Bytes} config a `common.Config` @returns {Roots} */
export function rootsIn(config) {
  const message = new Message(config);
  const msps = membersOf(message.at(2)).map((member) => valueIn(member, "MSP"));
  const known = msps.filter((it) => it.number(1) === X509_MSP).map((it) => it.at(2));
  known.sort((one, other) => (one.text(1) < other.text(1) ? -1 : 1));
  const organisations = Object.fromEntries(known.map((msp) => [msp.text(1), organisationOf(msp)]));
  return { sequence: message.number(1), organisations };
}

/**
 * Whether a certificate is a peer's, valid and not revoked. Patients and staff have certificates of the same CAs.
 * @param {Organisation} organisation @param {Bytes} certificate DER @param {number} nowMs by the portal's clock
 */
export async function isPeerOf({ authorities, peerUnit, revoked }, certificate, nowMs) {
  const { units, notBeforeMs, notAfterMs } = identityIn(certificate);
  // A portal must not revive an expired certificate by setting its clock back.
  const isValid = notBeforeMs - AHEAD_MS <= nowMs && Math.max(nowMs, Date.now() - DEVICE_AHEAD_MS) <= notAfterMs;
  if (!isValid || !peerUnit || !units.includes(peerUnit) || revoked.includes(entryOf(certificate))) return false;
  for (const authority of authorities) {
    if (await attempt(() => isSignedBy(certificate, unbase64(authority)))) return true;
  }
  return false;
}

/** @param {Message} msp a `msp.FabricMSPConfig` @returns {Organisation} */
function organisationOf(msp) {
  const [der, units] = [(/** @type {Bytes} */ pem) => unpem(textOf(pem)), msp.at(11)];
  const [revoked, only] = [msp.all(5).map(der).flatMap(entriesIn), units.at(3).bytes(1)];
  const authorities = [...msp.all(2), ...msp.all(3)]
    .map(der)
    .filter((it) => !revoked.includes(entryOf(it)) && (!only.length || same(it, der(only))));
  return { authorities: authorities.map(base64), peerUnit: units.number(1) ? units.at(3).text(2) : "", revoked };
}

/** @param {Bytes} list a certificate revocation list, DER */
function entriesIn(list) {
  const [, issuer, entries] = children(children(list)[0]).filter((it) => it[0] === SEQUENCE);
  const serials = (entries ? children(entries) : []).map((it) => children(it)[0]);
  return serials.filter((it) => it[0] === INTEGER).map((serial) => entry(issuer, serial));
}

/** @param {Bytes} certificate DER */
function entryOf(certificate) {
  const { issuer, serial } = identityIn(certificate);
  return entry(issuer, serial);
}

/** @param {Bytes} issuer @param {Bytes} serial both DER */
const entry = (issuer, serial) => `${base64(issuer)} ${hex(body(serial))}`;
