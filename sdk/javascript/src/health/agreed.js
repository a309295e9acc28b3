// An evaluation on which data keys or the audit log hang: peers of two organisations must answer alike, since one lying peer could
// name a reader, or a key, of its own. Through a portal the answers must be signed. On a direct connection TLS identifies the peer.

import { same } from "../bytes.js";
import { endorsedAt } from "../endorsement/answer.js";
import { fromTwo, refusalBehind } from "../endorsement/quorum.js";
import { notSigned } from "../endorsement/roots.js";
import { parentOfCircle } from "../routing/names.js";
import { patiently } from "../wire/patience.js";
import { NO_SUCH_FUNCTION, unlessOlderPeer } from "./refusals.js";

/** @import { TrustRoots } from "../endorsement/roots.js" */
/** @import { Gateway } from "../gateway.js" */
/** @import { Call } from "../proposal.js" */

/** On a home channel, one of the two is the hospital: two witnesses could otherwise name a reader. @param {Gateway} gateway @param {Call} call */
export const agreed = (gateway, call) => gateway.query(call, (there, it) => twoAlike(there, it, true));

/** The same, or nothing if either peer lacks the function. @param {Gateway} gateway @param {Call} call */
export const agreedUnlessOlder = (gateway, call) =>
  gateway.query(call, (there, it) => twoAlike(there, it, true, NO_SUCH_FUNCTION)).catch(unlessOlderPeer);

/** Like `agreed`, but two witnesses can answer while the hospital is down. No key may depend on it. @param {Gateway} gateway @param {Call} call */
export const crossChecked = (gateway, call) => gateway.query(call, (there, it) => twoAlike(there, it, false));

/** An evaluation by one peer; through a portal, the audit log needs two, and either may lack the function. @param {Gateway} gateway @param {Call} call */
export const evaluated = (gateway, call) =>
  gateway.transport.roots && `${call.args[0]}`.startsWith("audit:")
    ? gateway.query(call, (there, it) => twoAlike(there, it, false, NO_SUCH_FUNCTION))
    : gateway.evaluate(call);

/** The answer of the gateway's own organisation, which a portal cannot alter. @param {Gateway} gateway @param {Call} call */
export const signedByOwn = (gateway, call) => patiently(gateway.patienceMs, () => answerOf(gateway, gateway.org, call));

/** @param {Gateway} gateway @param {Call} call @param {boolean} needsHospital @param {string} [finalCode] */
const twoAlike = (gateway, call, needsHospital, finalCode) =>
  patiently(gateway.patienceMs, async () => {
    const [{ org: first, home }, { peers, roots }] = [gateway, gateway.transport];
    const ask = (/** @type {string} */ org) => answerOf(gateway, org, call);
    if (home) {
      const witnesses = home.witnesses.filter((org) => Object.hasOwn(peers, org));
      if (needsHospital || first === home.hospital) return fromTwo([home.hospital], witnesses, ask, same, finalCode);
      const holders = Object.keys(peers).values();
      return fromTwo(holders, holders, ask, same, finalCode);
    }
    const others = Object.keys(peers).filter((org) => org !== first && org !== gateway.identity.mspId);
    if (Object.keys(peers).some((org) => org !== first)) return fromTwo([first], others, ask, same, finalCode);
    const result = await ask(first);
    // The portal lists the peers, so only the pinned configuration can say that there is no second organisation.
    if (roots && Object.keys((await roots.current(gateway)).organisations).length > 1)
      throw notSigned("a second organisation");
    return result;
  }).catch((error) => {
    // In a circle, only the hospital's peer knows what the patient has forbidden on a home channel.
    throw (parentOfCircle(gateway.transport.channel) && refusalBehind(error)) || error;
  });

/** @param {Gateway} gateway @param {string} org @param {Call} call */
function answerOf(gateway, org, call) {
  const { roots } = gateway.transport;
  return roots ? verifiedAt(gateway, roots, org, call) : gateway.evaluateAt(org, call);
}

/** @param {Gateway} gateway @param {TrustRoots} roots @param {string} org @param {Call} call */
async function verifiedAt(gateway, roots, org, call) {
  const known = roots.current(gateway);
  // If both fail, the refusal of the call itself says more.
  known.catch(() => {});
  const { result, isSigned } = await endorsedAt(gateway, org, call);
  // The organisation may have joined, or changed its CA, since the configuration was read.
  if ((await isSigned(await known)) || (await isSigned(await roots.refresh(gateway)))) return result;
  throw notSigned(org);
}
