// A visitor asks two holders of a home channel for their endorsements at once. Through the gateways that takes two round trips.

import { same } from "../bytes.js";
import { untrusted } from "../error.js";
import { encode, Message } from "../wire/protobuf.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { Home } from "../health/model.js" */

/** After this time the gateway is asked too, because it can replace an unresponsive holder. */
const HOLDERS_WAIT_MS = 1500;

/**
 * The prepared transaction. The gateway handles every case in which the two holders do not endorse the same result.
 * @param {Home} home @param {(org: string) => Promise<Bytes>} atHolder @param {() => Promise<Bytes>} atGateway
 * @returns {Promise<Bytes>}
 */
export async function endorsedByHolders({ hospital, witnesses }, atHolder, atGateway) {
  const direct = Promise.all([hospital, witnesses[0]].map(atHolder)).then(merged);
  /** @type {Bytes | undefined} */
  const prepared = await new Promise((resolve) => {
    const timer = setTimeout(resolve, HOLDERS_WAIT_MS);
    direct.then(resolve, () => resolve(undefined)).finally(() => clearTimeout(timer));
  });
  if (prepared) return prepared;
  const forwarded = atGateway();
  return Promise.race([direct.catch(() => forwarded), forwarded]);
}

/** One `common.Payload` with the endorsements of both. @param {Bytes[]} payloads */
function merged(payloads) {
  const [one, other] = payloads.map((it) => new Message(it).at(2, 1, 2, 2));
  if (!same(one.bytes(1), other.bytes(1))) throw untrusted("two holders endorse different results");
  const payload = new Message(payloads[0]);
  const endorsed = encode({ 1: one.bytes(1), 2: [...one.all(2), ...other.all(2)] });
  const actionPayload = encode({ 1: payload.at(2, 1, 2).bytes(1), 2: endorsed });
  const action = encode({ 1: payload.at(2, 1).bytes(1), 2: actionPayload });
  return encode({ 1: payload.bytes(1), 2: encode({ 1: action }) });
}
