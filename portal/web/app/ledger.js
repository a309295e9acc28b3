// Blocks and transactions out of the peer's own index (`qscc`), read by the field numbers of Fabric's messages.

import { element, hex, integer, Message, SEQUENCE, sha256 } from "./sdk.js";

/** @import { Bytes } from "./sdk.js" */
/** @import { Session } from "./session.js" */

const [CONFIG, OCTET_STRING, VALIDATION_FLAGS] = [1, 4, 2];
/** @type {Record<number, string>} */
const CODES = {
  0: "VALID",
  9: "DUPLICATE_TXID",
  10: "ENDORSEMENT_POLICY_FAILURE",
  11: "MVCC_READ_CONFLICT",
  12: "PHANTOM_READ_CONFLICT",
};

/** @param {Session} me @param {string} name @param {(string | Bytes)[]} args */
const ask = async (me, name, ...args) =>
  new Message(
    await me.person.gateway.evaluate({ chaincode: "qscc", args: [name, me.portal.network.channel, ...args] }),
  );

/** @param {Session} me */
export const heightOf = async (me) => (await ask(me, "GetChainInfo")).number(1);

/** @param {Session} me @param {"Number" | "Hash" | "TxID"} by @param {string | Bytes} what */
export async function blockBy(me, by, what) {
  const block = await ask(me, `GetBlockBy${by}`, what);
  const [header, envelopes, flags] = [block.at(1), block.at(2).all(1), block.at(3).all(1)[VALIDATION_FLAGS] ?? []];
  const fields = [
    integer(BigInt(header.number(1))),
    ...[2, 3].map((field) => element(OCTET_STRING, [header.bytes(field)])),
  ];
  return {
    number: header.number(1),
    hash: hex(await sha256([element(SEQUENCE, fields)])),
    previous: hex(header.bytes(2)),
    isWhole: hex(await sha256(envelopes)) === hex(header.bytes(3)),
    transactions: envelopes.map((envelope, at) => transaction(new Message(envelope).at(1), flags[at] ?? 0)),
  };
}

/** @param {Message} payload @param {number} code */
function transaction(payload, code) {
  const [head, action] = [
    payload.at(1, 1),
    payload.at(1, 1).number(1) === CONFIG ? new Message() : payload.at(2, 1, 2),
  ];
  const call = action.at(1, 1, 1);
  const sets = action
    .at(2, 1, 2, 1)
    .messages(2)
    .map((namespace) => namespace.at(2));
  return {
    id: head.text(5),
    at: head.at(3).number(1),
    creator: payload.at(1, 2, 1).text(1),
    isValid: code === 0,
    code: CODES[code] ?? `${code}`,
    what:
      head.number(1) === CONFIG ? "CONFIG" : `${call.at(2).text(2)} ${new TextDecoder().decode(call.at(3).all(1)[0])}`,
    endorsers: action
      .at(2)
      .messages(2)
      .map((endorsement) => endorsement.at(1).text(1)),
    reads: sets
      .flatMap((set) => set.messages(1))
      .map((read) => ({ key: keyOf(read), block: read.all(2).length ? read.at(2).number(1) : undefined })),
    writes: sets
      .flatMap((set) => set.messages(3))
      .map((write) => ({ key: keyOf(write), bytes: write.number(2) ? undefined : write.bytes(3).length })),
  };
}

/** The parts of a composite key, apart. @param {Message} access */
const keyOf = (access) => access.text(1).split("\0").filter(Boolean).join(" / ");
