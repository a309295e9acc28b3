// A person at work: where everything of the health application begins.

import { Gateway } from "../gateway.js";
import { isMain } from "../routing/names.js";
import { Router } from "../routing/router.js";
import { kidOf } from "../wrap.js";
import { Caller } from "./caller.js";
import { Consent } from "./consent.js";
import { Records } from "./records.js";
import { registration } from "./registration.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { EncryptionKey } from "../crypto/x25519.js" */
/** @import { Identity } from "../gateway.js" */
/** @import { MissingHome } from "../routing/missing.js" */
/** @import { Transport } from "../wire/grpc.js" */
/**
 * @typedef {object} Wallet
 * @property {string} id under which the ledger knows them
 * @property {Identity} identity
 * @property {EncryptionKey[]} keys the present encryption key, then the one before
 * @property {Bytes} [decisions] the key under which an insurer's clerk decides by commands
 */

export class Person extends Caller {
  records = new Records(this);
  consent = new Consent(this);
  /** @type {Bytes | undefined} */
  decisions;

  /** @override @param {Gateway} gateway @returns {this} */
  through(gateway) {
    return Object.assign(super.through(gateway), { decisions: this.decisions });
  }

  /** Registers the first encryption key, unless the ledger has one. */
  async registerKey() {
    if ((await this.contracts.identity.me()).encryptionKey) return;
    const { transport, identity } = this.gateway;
    await this.contracts.identity.registerKey(
      await registration(transport.channel, this.id, this.keys[0].public, identity.key),
    );
  }
}

/**
 * @typedef {object} Options
 * @property {number} [patienceMs] for how long a failure may pass: 10 s
 * @property {(home: MissingHome) => void} [onMissingHome] called when a list lacks a home channel's part. Without it, such a list fails
 */

/** On a main channel, the person finds the home channels automatically. @param {Transport} transport @param {Wallet} wallet @param {Options} [options] */
export async function connect(transport, { id, identity, keys, decisions }, { patienceMs, onMissingHome } = {}) {
  const gateway = new Gateway(transport, identity, patienceMs);
  if (isMain(transport.channel)) gateway.router = new Router(id, onMissingHome);
  return Object.assign(new Person(gateway, id, await kidOf(keys[0].public), keys), { decisions });
}
