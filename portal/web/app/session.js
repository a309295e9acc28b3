// The person who is signed in: their keys at work, and the names that they know.

import { forget, keep, recall } from "./device.js";
import { watchingMentions } from "./mentions.js";
import { PATIENCE_MS, portal } from "./portal.js";
import { base64, CarecordError, connect, encryptionKey, randomId, signingKey, spkiOf, unbase64 } from "./sdk.js";
import { fromOpenTab, hold, isIdle, touch } from "./tabs.js";
import { apart, t } from "./texts.js";
import { Mistake } from "./trouble.js";

/** @import { Kept } from "./device.js" */
/** @import { Listed, Person, Portal } from "./sdk.js" */
/** @typedef {{ id: string, name: string, role?: string, org?: string }} Colleague */
/** @typedef {{ staff: Colleague[], circles: { channel: string, members: string[] }[], partners: string[], incomplete?: boolean }} Directory */

const LOOK_MS = 15_000;
/** How long the names of staff are used before they are asked for again. */
const DIRECTORY_MS = 60_000;
/** Most ids in one question to the portal. */
const IDS_MAX = 300;
/** In `localStorage`: where the keys are ("device" or "memory"), and a random id of this sign-in. Other tabs reload when it changes. */
const MARK = "signed-in";

/** @type {Session | undefined} */
let current;
/** @type {Promise<void> | undefined} */
let restoring;

export class Session {
  /** @type {Directory} */
  directory = { staff: [], circles: [], partners: [] };
  /** The lookups of a patient's session, by id. @type {Map<string, Promise<unknown>>} */
  #lookups = new Map();
  /** By id and version, so that one look through a list serves a while. @type {Map<string, Pick<Listed, "card" | "retitled" | "id" | "owner">>} */
  #cards = new Map();
  #asked = Number.NEGATIVE_INFINITY;
  #listed = Number.NEGATIVE_INFINITY;
  /** The value of `MARK` for this sign-in. */
  mark = "";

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
    const name = this.directory.staff.find((it) => it.id === id)?.name || this.kept.names?.[id]?.name;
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
      this.#cards.set(key(record), {
        id: record.id,
        owner: record.owner,
        card: record.card,
        retitled: record.retitled,
      });
    return records.map((record) => ({ ...record, ...this.#cards.get(key(record)) }));
  }

  forgetCards = () => this.#cards.clear();

  /** The records of others that the caller may open. Titles and names from any other record are forgotten. */
  async readable() {
    const records = await this.person.records.forMe(this.purpose);
    const ids = new Set(records.map((it) => it.id));
    for (const [key, { id, owner }] of this.#cards) if (owner !== this.id && !ids.has(id)) this.#cards.delete(key);
    const known = Object.entries(this.kept.names ?? {});
    const names = known.filter(([, { record }]) => ids.has(record));
    if (names.length < known.length) await this.remember({ names: Object.fromEntries(names) });
    this.#listed = performance.now();
    return records;
  }

  /** Whether patients' names are kept that were not checked lately. */
  hasStaleNames = () =>
    Object.keys(this.kept.names ?? {}).length > 0 && performance.now() - this.#listed > DIRECTORY_MS;

  /** @param {Partial<Kept>} changed */
  async remember(changed) {
    Object.assign(this.kept, changed);
    // Another tab may have signed out meanwhile.
    if (this.kept.stays && localStorage.getItem(MARK) === this.mark) await keep(this.kept);
  }
}

/** Who this browser is signed in as. */
export async function resume() {
  if (lockIfIdle()) return undefined;
  if (!current) {
    restoring ??= restore().finally(() => {
      restoring = undefined;
    });
    await restoring;
  }
  if (current && !current.knowsNames()) await current.learnNames().catch(unlessRefused);
  // Names that the ledger does not confirm are not kept.
  if (current?.hasStaleNames()) await current.readable().catch(() => current?.remember({ names: {} }));
  return current;
}

/** A suspended person gets no names, and nobody does while the ledger is away. Both must still be able to sign out. @param {unknown} error */
function unlessRefused(error) {
  if (!(error instanceof CarecordError && ["CR-POR-006", "CR-POR-007"].includes(error.code))) throw error;
}

async function restore() {
  const mark = localStorage.getItem(MARK) ?? "";
  const kept = await (mark.startsWith("memory") ? fromOpenTab(mark) : recall());
  if (current) return;
  if (!kept) return localStorage.removeItem(MARK);
  const session = await begin(await opened(kept), mark);
  if (kept.joined) await renew(session);
}

/** @param {Kept} kept */
export async function signIn(kept) {
  const session = await opened(kept);
  await forget();
  if (kept.stays) await keep(kept);
  await begin(session, `${kept.stays ? "device" : "memory"} ${randomId()}`);
  localStorage.setItem(MARK, session.mark);
  return session;
}

/** @param {Session} session @param {string} mark */
async function begin(session, mark) {
  if (!session.kept.stays) await hold(session.kept, mark);
  session.mark = mark;
  // In the background: readers get the keys that an interrupted step did not send. The next sign-in tries again.
  if (session.role === "patient") session.person.records.deliverKeys().catch(() => {});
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
  const session = await opened({ ...who, encryption, stays, joined: true });
  // The id comes from the portal, which could name somebody else's.
  if ((await session.person.agreed.identity.me()).id !== id)
    throw new Mistake(t("The portal and the hospitals disagree on whose key this is. Tell your hospital."));
  await session.person.registerKey();
  return signIn(session.kept);
}

export async function signOut() {
  current = undefined;
  localStorage.removeItem(MARK);
  // A form that is at work can hold the page back.
  document.querySelector("main")?.replaceChildren();
  await forget().finally(() => location.replace("/"));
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
  if (certificate && certificate !== session.kept.certificate) {
    await session.remember({ certificate });
    await begin(await opened(session.kept), session.mark);
  }
}

function lockIfIdle() {
  const isOver = current !== undefined && !current.kept.stays && isIdle();
  if (isOver) signOut();
  return isOver;
}

for (const event of ["pointerdown", "keydown"]) addEventListener(event, () => lockIfIdle() || touch());
for (const event of ["pageshow", "visibilitychange"]) addEventListener(event, lockIfIdle);
setInterval(lockIfIdle, LOOK_MS);
