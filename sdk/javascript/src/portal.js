// A portal: the way to the peers from a browser, and where people join. The names of the steps are Patientory's.

import { base64, textOf, unpem, utf8 } from "./bytes.js";
import { children } from "./crypto/der.js";
import { signingKey } from "./crypto/signature.js";
import { TrustRoots } from "./endorsement/roots.js";
import { patiently } from "./wire/patience.js";
import { fetched, relayed } from "./wire/web.js";

/** @import { Bytes } from "./bytes.js" */
/** @import { SigningKey } from "./crypto/signature.js" */
/** @import { PinStore } from "./endorsement/roots.js" */
/** @import { Transport } from "./wire/grpc.js" */
/** @import { Secrets } from "./words.js" */
/** @typedef {{ spki: Bytes, key: SigningKey } | { certificate: string, key: SigningKey }} Asker a key pair, or an identity */
/**
 * @typedef {object} Network
 * @property {string} channel
 * @property {string} organisation the portal's MSP id
 * @property {string} address what passports and links call it
 * @property {Record<string, string>} peers addresses by MSP id
 * @property {Record<string, string>} names by MSP id
 * @property {Record<string, string>} [titles] the organisations' display names, by MSP id
 * @property {boolean} [demo] whether this browser may try the accounts of `carecord portal demo`
 * @property {boolean} [downtime] whether its hospital keeps downtime copies
 * @property {string[]} roles that people can ask for
 * @property {boolean} outbox whether codes stand on a page in place of being sent
 * @property {string | null} [country] the ISO code that is assumed for a phone number in local format
 * @property {{ payee: string, iban?: string | null, bic?: string | null, account?: string | null, link?: string | null } | null} [billing] how patients pay the portal's hospital. `account` is free text, for a bank without IBANs
 * @property {{ phone: string, hours?: string | null, link?: string | null } | null} [help] how people reach the portal's hospital
 * @property {number} now milliseconds since 1970
 */
/**
 * @typedef {object} Member
 * @property {string} id
 * @property {string} key the hash by which the ledger knows their certificate's key
 * @property {string} role
 * @property {string | null} name of staff
 * @property {"waiting" | "admitted" | "refused"} state
 * @property {number} since
 * @property {[string, number] | null} certificate PEM, and until when it holds
 */

const PATIENCE_MS = 10_000;
/** The error code for a device or passkey that the account does not accept. */
export const SIGNED_OUT = "CR-POR-013";

export class Portal {
  #address;
  #patienceMs;
  #send = fetched;

  /**
   * @param {string} address `https://portal.hospital.example` @param {number} [patienceMs] for how long a failure may pass
   * @param {PinStore} [pins] without it, the trust roots are pinned for the life of this object only
   */
  static async at(address, patienceMs = PATIENCE_MS, pins = undefined) {
    return new Portal(address, JSON.parse(textOf(await fetched(`${address}/api/network`))), patienceMs, pins);
  }

  /** @param {string} address @param {Network} network @param {number} patienceMs @param {PinStore} [pins] */
  constructor(address, network, patienceMs, pins) {
    this.#address = address;
    this.#patienceMs = patienceMs;
    this.network = network;
    const roots = new TrustRoots(network.channel, Object.keys(network.peers), pins);
    /** @type {Transport} */
    this.transport = { ...relayed(address, network, (url, request) => this.#send(url, request)), roots };
  }

  /**
   * The same portal, with an enrolled device's token on every request.
   * @param {string | undefined} token @param {() => void} [onSignedOut] called whenever the portal refuses the device
   */
  asDevice(token, onSignedOut) {
    const device = new Portal(this.#address, { ...this.network, now: this.transport.now() }, this.#patienceMs);
    device.transport.roots = this.transport.roots;
    device.#send = (url, request) => {
      const headers = { ...request?.headers, ...(token && { "carecord-device": token }) };
      return fetched(url, { ...request, headers }).catch((error) => {
        if (error.code === SIGNED_OUT) onSignedOut?.();
        throw error;
      });
    };
    return device;
  }

  /**
   * Has a one-time code sent to a number in local or international format.
   * @param {string} phone @param {{ country?: string, language?: string }} [options] ISO codes
   * @returns {Promise<{ registration: string, phone: string }>} the reference for `verify`, and the number in E.164
   */
  async sendCode(phone, options) {
    const answer = await this.ask("register", { phone, ...options });
    return { registration: answer.registration_reference_id, phone: answer.phone ?? phone };
  }

  /** Has a one-time code sent; answers the reference for `verify`. @param {string} phone with its country @returns {Promise<string>} */
  register = async (phone) => (await this.sendCode(phone)).registration;

  /** Answers the reference for `signUp`, and whether the number has an account. @param {string} registration @param {string} otp @returns {Promise<{ reference: string, known: boolean }>} */
  async verify(registration, otp) {
    const answer = await this.ask("verify", { registration_reference_id: registration, otp });
    return { reference: answer.signup_reference_id, known: answer.known };
  }

  /** A patient is admitted at once, staff by a registrar. @param {string} reference @param {Secrets} secrets @param {{ role: string, name?: string }} who @returns {Promise<Member>} */
  signUp = async (reference, secrets, who) =>
    this.ask(
      "signup",
      { signup_reference_id: reference, recovery: await secrets.recovery?.(), ...who },
      await askerOf(secrets),
    );

  /** What a new device needs beside the twelve words. @param {Secrets} secrets @returns {Promise<Member>} */
  member = async (secrets) => this.ask("me", {}, await askerOf(secrets));

  /** @param {string} name @param {object} question @param {Asker} [asker] who signs it */
  ask = async (name, question, asker) => JSON.parse(textOf(await this.bytes(name, question, asker)));

  /** The same, of an answer that is no JSON. @param {string} name @param {object} question @param {Asker} [asker] */
  bytes(name, question, asker) {
    const [path, body] = [`/api/${name}`, JSON.stringify(question)];
    return patiently(this.#patienceMs, async () => {
      const time = `${Math.floor(this.transport.now() / 1000)}`;
      const signed = utf8(["carecord-portal-v1", this.network.organisation, path, time, body].join("\n"));
      const headers = asker && {
        "carecord-key": base64("spki" in asker ? asker.spki : spkiOf(asker.certificate)),
        "carecord-time": time,
        "carecord-signature": base64(await asker.key.sign(signed)),
      };
      return this.#send(this.#address + path, { method: "POST", headers, body });
    });
  }
}

/** A certificate's SubjectPublicKeyInfo: the seventh field of version 3. @param {string} certificate PEM */
export const spkiOf = (certificate) => children(children(unpem(certificate))[0])[6];

/** @param {Secrets} secrets */
const askerOf = async ({ spki, signing }) => ({ spki, key: await signingKey(signing) });
