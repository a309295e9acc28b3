// A proposal is built here, and the transaction that a gateway makes of it is read here before it is signed.

import { hex, random, same } from "./bytes.js";
import { sha256 } from "./crypto/hash.js";
import { untrusted } from "./error.js";
import { encode, Message } from "./wire/protobuf.js";

/** @import { Bytes } from "./bytes.js" */
/** @typedef {{ chaincode: string, args: (Bytes | string)[], transient?: Record<string, Bytes | string>, endorsers?: string[] }} Call the function comes first */
/** @typedef {{ txId: string, bytes: Bytes, header: Bytes, input: Bytes }} Proposal */

const NONCE_BYTES = 24;
const ENDORSER_TRANSACTION = 3;
const GOLANG = 1;

/** @param {string} channel @param {Bytes} creator @param {number} nowMs @param {Call} call @returns {Promise<Proposal>} */
export async function propose(channel, creator, nowMs, { chaincode, args, transient = {} }) {
  const [nonce, chaincodeId] = [random(NONCE_BYTES), encode({ 2: chaincode })];
  const txId = hex(await sha256([nonce, creator]));
  const timestamp = encode({ 1: Math.floor(nowMs / 1000), 2: (nowMs % 1000) * 1e6 });
  const channelHeader = encode({
    1: ENDORSER_TRANSACTION,
    3: timestamp,
    4: channel,
    5: txId,
    7: encode({ 2: chaincodeId }),
  });
  const header = encode({ 1: channelHeader, 2: encode({ 1: creator, 2: nonce }) });
  const input = encode({ 1: encode({ 1: GOLANG, 2: chaincodeId, 3: encode({ 1: args }) }) });
  const payload = encode({
    1: input,
    2: Object.entries(transient).map(([name, value]) => encode({ 1: name, 2: value })),
  });
  return { txId, bytes: encode({ 1: header, 2: payload }), header, input };
}

/**
 * What the chaincode returned, once it is sure that the transaction is this proposal and nothing else.
 * @param {Proposal} proposal @param {Bytes} prepared a `common.Payload`
 */
export function resultOf(proposal, prepared) {
  const payload = new Message(prepared);
  const actions = payload.at(2).messages(1);
  const action = actions[0]?.at(2) ?? new Message();
  const isOwn = same(payload.bytes(1), proposal.header) && same(action.at(1).bytes(1), proposal.input);
  if (!isOwn || actions.length !== 1 || payload.all(1).length !== 1 || action.at(1).all(2).length) {
    throw untrusted("the gateway prepared another transaction than was proposed");
  }
  return action.at(2, 1, 2, 3).bytes(3);
}
