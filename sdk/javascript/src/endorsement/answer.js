// A query whose answer a peer has signed. It is endorsed like a transaction, and never submitted.

import { joined, same, unpem } from "../bytes.js";
import { sha256 } from "../crypto/hash.js";
import { verifies } from "../crypto/signature.js";
import { untrusted } from "../error.js";
import { identityIn } from "../passport/certificate.js";
import { propose } from "../proposal.js";
import { attempt } from "../wire/patience.js";
import { encode, Message } from "../wire/protobuf.js";
import { isPeerOf } from "./organisations.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { Gateway } from "../gateway.js" */
/** @import { Call } from "../proposal.js" */
/** @import { Roots } from "./organisations.js" */
/** @typedef {{ result: Bytes, isSigned(roots: Roots): Promise<boolean> }} Endorsed `isSigned`: by a peer of the organisation that was asked */

const OK = 200;

/**
 * Asks one organisation's peer. The signed bytes hold the hash of the proposal with its random nonce, so no earlier answer fits.
 * @param {Gateway} gateway @param {string} org @param {Call} call @param {string} [channel] @returns {Promise<Endorsed>}
 */
export async function endorsedAt(gateway, org, call, channel = gateway.transport.channel) {
  const { transport } = gateway;
  const proposal = await propose(channel, gateway.creator, transport.now(), call);
  const request = encode({ 1: proposal.txId, 2: channel, 3: await gateway.signed(proposal.bytes), 4: org });
  const { messages } = await transport.call(org, "/gateway.Gateway/Endorse", [request]);
  // The `protos.ChaincodeEndorsedAction` of the prepared transaction.
  const action = new Message(messages[0]).at(1, 1, 2, 1, 2, 2);
  const [signed, header] = [action.bytes(1), new Message(proposal.header)];
  const hash = await sha256([header.bytes(1), header.bytes(2), encode({ 1: proposal.input })]);
  const response = new Message(signed).at(2, 3);
  if (!same(new Message(signed).bytes(1), hash) || response.number(1) !== OK)
    throw untrusted(`the answer of ${org} does not belong to this query`);
  const isSigned = async (/** @type {Roots} */ { organisations }) => {
    const endorsement = action.at(2);
    const certificate = unpem(endorsement.at(1).text(2));
    return (
      Object.hasOwn(organisations, org) &&
      endorsement.at(1).text(1) === org &&
      (await isPeerOf(organisations[org], certificate, transport.now())) &&
      verifies(identityIn(certificate).spki, joined([signed, endorsement.bytes(1)]), endorsement.bytes(2))
    );
  };
  return { result: response.bytes(3), isSigned: async (roots) => Boolean(await attempt(() => isSigned(roots))) };
}
