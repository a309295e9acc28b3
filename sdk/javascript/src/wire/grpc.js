// What all transports have in common: messages in frames, and a status that becomes an error.

import { bigEndian, bigint, joined, unbase64 } from "../bytes.js";
import { CarecordError } from "../error.js";
import { Message, malformed } from "./protobuf.js";

/** @import { Bytes } from "../bytes.js" */
/**
 * A way to the peers of a channel's members.
 * @typedef {object} Transport
 * @property {string} channel
 * @property {Record<string, string>} peers by MSP id, the address by which each peer's vault is known
 * @property {(org: string, method: string, messages: Bytes[], headers?: Record<string, string>) => Promise<Answer>} call
 * @property {(org: string, method: string, message: Bytes, signal: AbortSignal, onDialled?: (call: Transport["call"]) => void) => AsyncIterable<Bytes>} [stream] where answers can come one by one. `onDialled` gets a way to call the same peer over the stream's own connection
 * @property {import("../endorsement/roots.js").TrustRoots} [roots] where the way leads through a portal: whose signatures count
 * @property {() => { channel: string, members: string[] }[]} [circles] those of the caller's organisation, if this is the main channel
 * @property {() => number} now milliseconds since 1970
 */
/** @typedef {{ messages: Bytes[], headers: Record<string, string> }} Answer */

/** For one call, whatever it carries. */
export const CALL_MS_MAX = 60_000;
/** On a vault request, the transaction to wait for. On an error, it says that the vault's peer had that transaction. */
export const AFTER = "carecord-after";
const HEAD_BYTES = 5;
const CLASSES = `OK CANCELLED UNKNOWN INVALID_ARGUMENT DEADLINE_EXCEEDED NOT_FOUND ALREADY_EXISTS PERMISSION_DENIED
  RESOURCE_EXHAUSTED FAILED_PRECONDITION ABORTED OUT_OF_RANGE UNIMPLEMENTED INTERNAL UNAVAILABLE DATA_LOSS
  UNAUTHENTICATED`.split(/\s+/);
/** @type {Record<string, string>} */
const CODES = {
  UNAVAILABLE: "CR-GW-001",
  DEADLINE_EXCEEDED: "CR-GW-006",
  PERMISSION_DENIED: "CR-GW-007",
  UNAUTHENTICATED: "CR-GW-007",
};
const REFUSED = /chaincode response \d+, (CR-CC-\d+) ([A-Z_]+)(?: at (\S+))?: (.*?)(?: \(hint: (.*)\))?$/s;
const CODED = /^(CR-[A-Z]+-\d+) (.*)$/s;
const VAULT_BUSY = "CR-VLT-014";
/** What a gateway says while one endorser is a block behind. */
const ENDORSERS_DIFFER = "ProposalResponsePayloads do not match";

/** @type {WeakSet<Error>} */
const afterCommit = new WeakSet();

/** Whether a vault's error came with the header `AFTER`. @param {Error} error */
export const isAfterCommit = (error) => afterCommit.has(error);

/** @param {Bytes[]} messages */
export const inFrames = (messages) =>
  joined(messages.flatMap((message) => [Uint8Array.of(0), bigEndian(message.length, 4), message]));

/** @param {Bytes} body */
export function frames(body) {
  const { found, rest } = wholeFrames(body);
  if (rest.length) throw malformed();
  return found;
}

/** Those that have arrived, and the beginning of the next. @param {Bytes} body */
export function wholeFrames(body) {
  const found = [];
  for (let rest = body; ;) {
    const end = HEAD_BYTES + Number(bigint(rest.subarray(1, HEAD_BYTES)));
    if (end > rest.length) return { found, rest };
    found.push({ flags: rest[0], bytes: rest.subarray(HEAD_BYTES, end) });
    rest = rest.subarray(end);
  }
}

/** The answer, unless its status tells of a failure. @param {Answer} answer */
export function checked(answer) {
  const { headers } = answer;
  const kind = CLASSES[Number(headers["grpc-status"] ?? CLASSES.indexOf("UNAVAILABLE"))] ?? "UNKNOWN";
  if (kind === "OK") return answer;
  const details = new Message(unbase64(headers["grpc-status-details-bin"] ?? "")).messages(3);
  const texts = [...details.map((detail) => detail.at(2).text(3)), decodeURIComponent(headers["grpc-message"] ?? kind)];
  const error = failure(kind, texts, headers["grpc-retry-pushback-ms"]);
  if (AFTER in headers) afterCommit.add(error);
  throw error;
}

/** @param {string} kind @param {string[]} texts what each node behind the gateway said, then the gateway @param {string} [pushback] */
function failure(kind, texts, pushback) {
  const refused = texts.map((text) => REFUSED.exec(text)).find(Boolean);
  if (refused)
    return new CarecordError(refused[1], refused[4], { class: refused[2], pointer: refused[3], hint: refused[5] });
  if (pushback)
    return new CarecordError("CR-GW-008", texts[0], { class: kind, retryable: true, comeAgainMs: Number(pushback) });
  const [, code = CODES[kind] ?? "CR-GW-002", cause = texts[0]] = CODED.exec(texts[0]) ?? [];
  const retryable = kind === "UNAVAILABLE" || code === VAULT_BUSY || texts.some((it) => it.endsWith(ENDORSERS_DIFFER));
  return new CarecordError(code, cause, { class: kind, retryable });
}
