// The person who is signed in: their keys at work, and the names that they know.

import { forget, isIdle, keep, recall, touch } from "./device.js";
import { watchingMentions } from "./mentions.js";
import { PATIENCE_MS, portal } from "./portal.js";
import { base64, CarecordError, connect, encryptionKey, signingKey, spkiOf, unbase64 } from "./sdk.js";
import { apart, t } from "./texts.js";

/** @import { Kept } from "./device.js" */
/** @import { Listed, Person, Portal } from "./sdk.js" */
/** @typedef {{ id: string, name: string, role?: string, org?: string }} Colleague */
/** @typedef {{ staff: Colleague[], circles: { channel: string, members: string[] }[], partners: string[], incomplete?: boolean }} Directory */

const LOOK_MS = 15_000;
/** How long the names of staff are used before they are asked for again. */
const DIRECTORY_MS = 60_000;
/** Most ids in one question to the portal. */
const IDS_MAX = 300;

/** @type {Session | undefined} */
let current;

export class Session {
  /** @type {Directory} */
  directory = { staff: [], circles: [], partners: [] };
  /** The lookups of a patient's session, by id. @type {Map<string, Promise<unknown>>} */
  #lookups = new Map();
  /** By id and version, so that one look through a list serves a while. @type {Map<string, Pick<Listed, "card" | "retitled">>} */
  #cards = new Map();
  #asked = Number.NEGATIVE_INFINITY;

  /** @param {Kept} kept @param {Person} person @param {Portal} portal */
  constructor(kept, person, portal) {
    this.kept = kept;
    this.person = person;
    this.portal = portal;
    this.id = kept.id;
    this.role = kept.role;
    this.contracts = person.contracts;
  }

  get name() {
    return this.kept.name;
  }

  /** Why this role reads. @returns {import("./model.js").Purpose} */
  get purpose() {
    return this.role === "practitioner" ? "TREAT" : this.role === "researcher" ? "HRESCH" : "PATRQT";
  }

  /** Seconds since 1970, by the portal's clock. */
  now = () => Math.floor(this.portal.transport.now() / 1000);

  /** A signed question to the portal. @param {string} name @param {object} [question] */
  ask(name, question = {}) {
    const { certificate, key } = this.person.gateway.identity;
    return this.portal.ask(name, question, { spki: spkiOf(certificate), key });
  }

  async learnNames() {
    /** @type {Directory} */
    const directory = await this.ask("directory");
    // A patient's answer lists no staff, so those whom they have looked up stay.
    this.directory = this.role === "patient" ? { ...directory, staff: this.directory.staff } : directory;
    this.#asked = performance.now();
  }

  /** Adds the staff that the portal finds to those known. @param {{ ids?: string[], search?: string }} wanted @returns {Promise<Colleague[]>} */
  async findStaff(wanted) {
    /** @type {Directory} */
    const { staff } = await this.ask("directory", { ...wanted, namesOnly: true });
    this.directory.staff = [...this.directory.staff.filter((it) => !staff.some(({ id }) => id === it.id)), ...staff];
    return staff;
  }

  /** Looks each id up once. After a failure the page shows numbers, and the next one asks again. @param {string[]} ids */
  lookUp(ids) {
    const unknown = ids.filter((id) => id !== this.id && !this.#lookups.has(id));
    while (unknown.length) {
      const some = unknown.splice(0, IDS_MAX);
      const lookup = this.findStaff({ ids: some }).catch(() => some.map((id) => this.#lookups.delete(id)));
      for (const id of some) this.#lookups.set(id, lookup);
    }
    return Promise.all(ids.map((id) => this.#lookups.get(id)));
  }

  knowsNames = () => performance.now() - this.#asked < DIRECTORY_MS;

  /** @param {string} id @param {string} [org] */
  nameOf(id, org) {
    if (id === this.id) return t("You");
    const name = this.directory.staff.find((it) => it.id === id)?.name || this.kept.patients[id];
    const number = id.slice(0, 8);
    return (
      name ||
      (org
        ? t("Person {number} of {organisation}", { number, organisation: this.organisation(org) })
        : t("Person {number}", { number }))
    );
  }

  /** A patient chooses their own name, so it says what they are. @param {Listed} record */
  authorOf({ author, owner, org }) {
    const name = this.nameOf(author, org);
    return author === owner && author !== this.id ? t("{name} (patient)", { name }) : apart(name);
  }

  /** Id and name of each, to choose from. @param {string} role @param {string} [only] of this organisation @returns {[string, string][]} */
  staff = (role, only) =>
    this.directory.staff
      .filter((it) => (it.role ?? "practitioner") === role && (!only || it.org === only))
      .map(({ id, name, org }) => [id, org && !only ? `${name} (${this.organisation(org)})` : name]);

  /** @param {string} org */
  organisation = (org) => this.portal.network.names[org] ?? org;

  /** The records with their cards; only new ones cost an entry in the trail. @param {Listed[]} records @returns {Promise<Listed[]>} */
  async withCards(records) {
    const key = (/** @type {Listed} */ { id, version }) => `${id}/${version}`;
    const unknown = records.filter((record) => !this.#cards.get(key(record))?.card);
    for (const record of await this.person.records.withCards(unknown, this.purpose))
      this.#cards.set(key(record), { card: record.card, retitled: record.retitled });
    return records.map((record) => ({ ...record, ...this.#cards.get(key(record)) }));
  }

  forgetCards = () => this.#cards.clear();

  /** @param {Partial<Kept>} changed */
  remember = (changed) => keep(Object.assign(this.kept, changed));
}

/** Who this browser is signed in as. */
export async function resume() {
  if (!current) {
    const kept = await recall();
    current = kept && (await opened(kept));
    if (current?.kept.joined) await renew(current);
  }
  if (current && !current.knowsNames()) await current.learnNames().catch(unlessRefused);
  return current;
}

/** A suspended person gets no names, and nobody does while the ledger is away. Both must still be able to sign out. @param {unknown} error */
function unlessRefused(error) {
  if (!(error instanceof CarecordError && ["CR-POR-006", "CR-POR-007"].includes(error.code))) throw error;
}

/** @param {Omit<Kept, "patients">} who */
export async function signIn(who) {
  const session = await opened({ ...who, patients: {} });
  await session.remember({});
  current = session;
  return session;
}

/**
 * The same for somebody who joined at this portal.
 * @param {Awaited<ReturnType<Portal["member"]>>} member @param {import("./sdk.js").Secrets} secrets @param {boolean} stays
 */
export async function signInMember({ id, role, name, certificate }, secrets, stays) {
  const [mspId, encryption] = [(await portal()).network.organisation, [base64(await secrets.encryption(0))]];
  const who = {
    id,
    role,
    name: name ?? "",
    mspId,
    certificate: certificate?.[0] ?? "",
    signing: base64(secrets.signing),
  };
  const session = await opened({ ...who, encryption, stays, joined: true, patients: {} });
  await session.person.registerKey();
  return signIn(session.kept);
}

export async function signOut() {
  await forget();
  location.replace("/");
}

/** @param {Kept} kept */
async function opened(kept) {
  const identity = { mspId: kept.mspId, certificate: kept.certificate, key: await signingKey(unbase64(kept.signing)) };
  const [at, keys] = await Promise.all([
    portal(),
    Promise.all(kept.encryption.map((it) => encryptionKey(unbase64(it)))),
  ]);
  /** @type {Session} */
  const session = new Session(
    kept,
    await connect(
      kept.role === "patient" ? watchingMentions(at.transport, (ids) => session.lookUp(ids)) : at.transport,
      { id: kept.id, identity, keys, decisions: kept.decisions ? unbase64(kept.decisions) : undefined },
      { patienceMs: PATIENCE_MS },
    ),
    at,
  );
  return session;
}

/** @param {Session} session */
async function renew(session) {
  const [certificate] =
    (await session.ask("me").catch((error) => (error instanceof CarecordError ? {} : Promise.reject(error))))
      .certificate ?? [];
  if (certificate && certificate !== session.kept.certificate) await signIn({ ...session.kept, certificate });
}

const lockIfIdle = () => current && isIdle(current.kept) && signOut();
for (const event of ["pointerdown", "keydown"]) addEventListener(event, () => lockIfIdle() || touch());
setInterval(lockIfIdle, LOOK_MS);
