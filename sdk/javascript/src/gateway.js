// Fabric's gateway: evaluate, and endorse, submit and wait for the commit.

import { endorsedByHolders } from "./endorsement/holders.js";
import { CarecordError } from "./error.js";
import { propose, resultOf } from "./proposal.js";
import { Submission } from "./submission.js";
import { patiently } from "./wire/patience.js";
import { encode, Message } from "./wire/protobuf.js";

/** @import { Bytes } from "./bytes.js" */
/** @import { SigningKey } from "./crypto/signature.js" */
/** @import { Call, Proposal } from "./proposal.js" */
/** @import { Home } from "./health/model.js" */
/** @import { Router, Send } from "./routing/router.js" */
/** @import { Located } from "./routing/target.js" */
/** @import { Tally } from "./tally.js" */
/** @import { Transport } from "./wire/grpc.js" */
/** @typedef {{ mspId: string, certificate: string, key: SigningKey }} Identity the certificate in PEM */
/**
 * @typedef {object} Committed
 * @property {string} txId
 * @property {Bytes} result
 * @property {(org: string) => Promise<void>} knownAt waits until that organisation's peer has it too
 */
/** @typedef {(result: Bytes, submission: Submission) => void} OnSent */

const PATIENCE_MS = 10_000;
const VALID = 0;
/** `Submit` with the first header waits for the commit. Its answer has the second if the transaction is valid. */
const [AWAIT_COMMIT, VALID_IN_BLOCK] = ["carecord-await-commit", "carecord-valid-in-block"];
/** MVCC_READ_CONFLICT and PHANTOM_READ_CONFLICT. */
const CONFLICTS = [11, 12];
/** A conflict with a transaction that set the key's endorsement policy is reported as a policy failure with this code. Peers up to 0.3.0 send only the words. See `proto/src/transaction.rs`. */
const POLICY_CONFLICT = /^CR-GW-005|changed in this block/;
/** Transactions that only add an entry to the audit log. */
const ACCESSES = [
  "records:Open",
  "records:OpenAndGet",
  "records:OpenMine",
  "records:OpenToPass",
  "records:OpenMineToPass",
  "office:Open",
  "records:OpenMany",
  "records:Browse",
];

export class Gateway {
  /** Without a router, every call goes to the transport's channel. @type {Router | undefined} */
  router;
  /** The patient or object on whose channel the calls stay. @type {Located | undefined} */
  pinnedTo;
  /** The home channels that its lists skip, each until the last move differs from the one given. @type {Record<string, string> | undefined} */
  skippedHomes;
  /** Set on a home channel. @type {Home | undefined} */
  home;
  /** On a home channel, the gateway of the main channel. @type {Gateway | undefined} */
  #main;

  /**
   * @param {Transport} transport @param {Identity} identity @param {number} [patienceMs] for how long a failure may pass
   * @param {Tally} [tally] where the writes of an operation are noted
   */
  constructor(transport, identity, patienceMs = PATIENCE_MS, tally = undefined) {
    this.tally = tally;
    this.transport = transport;
    this.identity = identity;
    this.patienceMs = patienceMs;
    /** The organisation whose peers are the gateway. */
    this.org = identity.mspId;
    this.creator = encode({ 1: identity.mspId, 2: identity.certificate });
  }

  /** Runs a call on one peer; nothing is ordered. @param {Call} call */
  evaluate = (call) => this.query(call, (there, it) => patiently(there.patienceMs, () => there.#evaluate(it)));

  /** Runs `send` on each channel that has a part of the answer. @param {Call} call @param {Send<Bytes>} send @returns {Promise<Bytes>} */
  query = (call, send) => this.router?.evaluate(this, call, send) ?? send(this, call);

  /** One try, at this organisation's peer. @param {string} org @param {Call} call */
  async evaluateAt(org, call) {
    const request = await this.#request(await this.#propose(call), org);
    return (await this.#ask(org, "Evaluate", request)).answer.at(1).bytes(3);
  }

  /** On a home channel any holder may answer, so that a visitor's gateway can forward the call. @param {Call} call */
  async #evaluate(call) {
    if (!this.home) return this.evaluateAt(this.org, call);
    return (await this.#ask(this.org, "Evaluate", await this.#request(await this.#propose(call)))).answer
      .at(1)
      .bytes(3);
  }

  /** The same gateway for one operation. @param {Tally} tally */
  within = (tally) => this.at(this.org, tally);

  /** The same identity at the gateway of another member. @param {string} org @param {Tally} [tally] @returns {Gateway} */
  at = (org, tally = this.tally) => {
    const { router, pinnedTo, home } = this;
    const gateway = new Gateway(this.transport, this.identity, this.patienceMs, tally);
    gateway.#main = this.#main?.at(org);
    return Object.assign(gateway, { org, router, pinnedTo, home });
  };

  /** The same identity on a home channel, or else on the main channel. The result does not route. @param {Home} [home] @returns {Gateway} */
  on(home) {
    const main = this.#main ?? this;
    const [{ transport, org }, { identity, patienceMs, tally }] = [main, this];
    if (!home) return Object.assign(new Gateway(transport, identity, patienceMs, tally), { org });
    const holders = [home.hospital, ...home.witnesses].filter((it) => Object.hasOwn(transport.peers, it));
    const peers = Object.fromEntries(holders.map((it) => [it, transport.peers[it]]));
    const gateway = new Gateway({ ...transport, channel: home.channel, peers }, identity, patienceMs, tally);
    gateway.#main = main;
    // A gateway that does not hold the channel forwards only the calls of its own organisation.
    const serves = org === identity.mspId || holders.includes(org);
    return Object.assign(gateway, {
      home,
      org: serves ? org : (home.witnesses.find((it) => it !== identity.mspId) ?? org),
    });
  }

  /**
   * Ends when the call is valid on the ledger. It counts once, however often it is tried.
   * @param {Call} call @param {(result: Bytes) => Promise<void>} [endorsed] runs before the transaction is sent to be ordered
   * @param {OnSent} [onSent] runs just after that, for each try
   * @returns {Promise<Committed>}
   */
  submit = (call, endorsed, onSent) => {
    /** @type {Send<Committed>} */
    const send = (there, it) => patiently(there.patienceMs, () => there.#submit(it, endorsed, onSent));
    return this.router?.submit(this, call, send) ?? send(this, call);
  };

  /** Waits until a peer has a transaction, and fails unless it is valid. @param {string} txId @param {string} [org] */
  async status(txId, org = this.org) {
    const request = await this.signed(encode({ 1: txId, 2: this.transport.channel, 3: this.creator }));
    const { answer, headers } = await this.#ask(org, "CommitStatus", request);
    if (answer.number(1) === VALID) return;
    const retryable = CONFLICTS.includes(answer.number(1)) || POLICY_CONFLICT.test(headers["carecord-cause"] ?? "");
    const cause = `the transaction is in block ${answer.number(2)} and not valid: ${headers["carecord-cause"] ?? answer.number(1)}`;
    throw new CarecordError(retryable ? "CR-GW-005" : "CR-GW-004", cause, { class: "ABORTED", txId, retryable });
  }

  /** The message of bytes and their signature. @param {Bytes} bytes */
  signed = async (bytes) => encode({ 1: bytes, 2: await this.identity.key.sign(bytes) });

  /** @param {Call} call @param {(result: Bytes) => Promise<void>} [endorsed] @param {OnSent} [onSent] @returns {Promise<Committed>} */
  async #submit(call, endorsed, onSent) {
    const proposal = await this.#propose(call);
    const isAccess = call.chaincode === "health" && ACCESSES.includes(`${call.args[0]}`.replace(/^main:/, ""));
    const prepared = await this.#endorse(proposal, call, isAccess);
    const [result, txId] = [resultOf(proposal, prepared), proposal.txId];
    await endorsed?.(result);
    const request = encode({ 1: txId, 2: this.transport.channel, 3: await this.signed(prepared) });
    const settle = isAccess ? undefined : this.tally?.begin("ledger");
    const committing = this.#order(txId, request).then((refusal) => {
      settle?.(!refusal);
      if (refusal) throw refusal;
    });
    const submission = new Submission(this, txId, committing);
    // Requests that wait for the commit must come after `Submit` in a browser's queue for its six connections.
    onSent?.(result, submission);
    await committing;
    await submission.spread();
    return { txId, result, knownAt: submission.knownAt };
  }

  /** Any two holders can endorse an access. For other calls, only a gateway knows the policy. @param {Proposal} proposal @param {Call} call @param {boolean} isAccess */
  #endorse(proposal, call, isAccess) {
    const ask = async (/** @type {string} */ org, /** @type {string[] | undefined} */ endorsers) =>
      (await this.#ask(org, "Endorse", await this.#request(proposal, endorsers))).answer.at(1).bytes(1);
    const atGateway = () => ask(this.org, call.endorsers);
    if (!this.home || Object.hasOwn(this.transport.peers, this.org) || !isAccess || call.endorsers) return atGateway();
    return endorsedByHolders(this.home, (org) => ask(org, [org]), atGateway);
  }

  /**
   * From here on nothing but this very transaction is handed over again: the ledger takes an id once.
   * Returns why it does not count, or nothing if it does. Throws if nobody says.
   * @param {string} txId @param {Bytes} request @returns {Promise<CarecordError | undefined>}
   */
  async #order(txId, request) {
    let [tries, isTaken] = [0, false];
    try {
      const { headers } = await patiently(this.patienceMs, () => {
        tries++;
        return this.#ask(this.org, "Submit", request, { [AWAIT_COMMIT]: "1" });
      });
      if (VALID_IN_BLOCK in headers) return undefined;
      isTaken = true;
      return await patiently(this.patienceMs, () =>
        this.status(txId).catch((error) => (error.txId ? error : Promise.reject(error))),
      );
    } catch (error) {
      if (!(error instanceof CarecordError)) throw error;
      // An orderer's refusal says nothing of an earlier try whose answer was lost.
      if (error.class === "ABORTED" && tries === 1 && !isTaken) return error;
      const hint = "it may still count: ask for its status before you repeat it";
      throw new CarecordError("CR-GW-003", error.message, { class: error.class, txId, unsure: true, hint });
    }
  }

  /** @param {Call} call */
  #propose = (call) => propose(this.transport.channel, this.creator, this.transport.now(), call);

  /** @param {Proposal} proposal @param {string | string[]} [org] */
  #request = async ({ txId, bytes }, org) =>
    encode({ 1: txId, 2: this.transport.channel, 3: await this.signed(bytes), 4: org });

  /** @param {string} org @param {string} method @param {Bytes} request @param {Record<string, string>} [more] headers */
  async #ask(org, method, request, more) {
    const { messages, headers } = await this.transport.call(org, `/gateway.Gateway/${method}`, [request], more);
    return { answer: new Message(messages[0]), headers };
  }
}
