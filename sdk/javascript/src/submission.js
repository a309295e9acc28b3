// A transaction on its way to the peers. A vault can be asked already, and answers when its peer has it (decision 77).

import { CarecordError } from "./error.js";
import { AFTER, isAfterCommit } from "./wire/grpc.js";
import { enough, started } from "./wire/patience.js";

/** @import { Gateway } from "./gateway.js" */

/** By transport, the vaults that refuse instead of waiting. Auditors see each refusal. @type {WeakMap<object, Set<string>>} */
const olderVaults = new WeakMap();

export class Submission {
  #gateway;
  /** Resolves when that organisation's peer has the transaction. @type {Map<string, Promise<void>>} */
  #known = new Map();
  /** The organisations whose vaults were asked. @type {Set<string>} */
  #asked = new Set();

  /** @param {Gateway} gateway @param {string} txId @param {Promise<void>} committing */
  constructor(gateway, txId, committing) {
    this.#gateway = gateway;
    this.txId = txId;
    // Only the submitter retries a failed transaction, so this error is not retryable.
    const failed = () => Promise.reject(new CarecordError("CR-GW-004", "the transaction has failed", { txId }));
    /** Resolves when the gateway reports the transaction as valid. */
    this.valid = started(committing.catch(failed));
    this.#known.set(gateway.org, this.valid);
  }

  /** Waits until that organisation's peer has the transaction. @param {string} org */
  knownAt = async (org) => {
    await this.valid;
    const known = this.#known.get(org) ?? this.#gateway.status(this.txId, org);
    this.#known.set(org, known);
    await known.catch((error) => {
      this.#known.delete(org);
      throw error;
    });
  };

  /** Waits for the peers, because the next call may build on the transaction. A vault's answer stands for its peer. */
  async spread() {
    const others = Object.keys(this.#gateway.transport.peers).filter((org) => !this.#asked.has(org));
    await enough([this.valid, ...others.map(this.knownAt)], 1);
  }

  /**
   * Sends a request that a vault can only grant once its peer has the transaction.
   * @template T @param {string} org @param {(headers?: Record<string, string>) => Promise<T>} send
   */
  async atVault(org, send) {
    const { call } = this.#gateway.transport;
    this.#asked.add(org);
    if (!olderVaults.get(call)?.has(org)) {
      try {
        const answer = await send({ [AFTER]: this.txId });
        this.#known.set(org, this.valid);
        return answer;
      } catch (error) {
        if (!(error instanceof CarecordError) || isAfterCommit(error)) throw error;
        if (error.code.startsWith("CR-VLT-") && !error.transient)
          olderVaults.set(call, (olderVaults.get(call) ?? new Set()).add(org));
      }
    }
    await this.knownAt(org);
    return send();
  }
}
