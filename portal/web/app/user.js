// The person who is signed in: their keys at work, and the names that they know.

import { keep } from "./device.js";
import { readPrivate, updatePrivate } from "./private-store.js";
import { apart, t } from "./texts.js";

/** @import { Kept } from "./device.js" */
/** @import { Listed, Person, Portal } from "./sdk.js" */
/** @typedef {{ id: string, name: string, role?: string, org?: string }} Colleague */
/** @typedef {{ staff: Colleague[], circles: { channel: string, members: string[] }[], partners: string[], incomplete?: boolean }} Directory */

/** How long the names of staff are used before they are asked for again. */
const DIRECTORY_MS = 60_000;
/** How many kept names of patients are checked with the ledger before a page is shown. */
const NAMES_CHECKED_MAX = 25;
/** Most ids in one question to the portal. */
const IDS_MAX = 300;
/** In the private store: what a patient calls their carers and wards, by id. */
const LABELS = "people-names";
/** These roles work with pseudonyms, and enter them in forms and reports. */
const SEES_IDS = ["auditor", "hospital-admin", "operator"];
/** In `localStorage`: where the keys are ("device" or "memory"), and a random id of this sign-in. Other tabs reload when it changes. */
export const MARK = "signed-in";

export class Session {
  /** @type {Directory} */
  directory = { staff: [], circles: [], partners: [] };
  /** The lookups of a patient's session, by id. @type {Map<string, Promise<unknown>>} */
  #lookups = new Map();
  /** By id and version, so that one look through a list serves a while. @type {Map<string, Pick<Listed, "card" | "retitled" | "lost" | "id" | "owner">>} */
  #cards = new Map();
  /** The ids of people who are known to act for a patient. @type {Set<string>} */
  #carers = new Set();
  /** The ids of staff whom the directory did not list, and who were asked about. @type {Set<string>} */
  #unlisted = new Set();
  /** Each author and patient of whom the ledger has said whether they are one person. @type {Set<string>} */
  #checkedAuthors = new Set();
  /** The ids of accounts that were linked to this patient's, once one of them has been met. @type {string[]} */
  #earlier = [];
  /** The ids of people without a name, by what they are called instead. @type {Map<string, string[]>} */
  #unnamed = new Map();
  /** What people are called whom neither the directory nor a chart names. @type {Record<string, string>} */
  labels = {};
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
    return this.directory.staff.find((it) => it.id === this.id)?.name || this.kept.name;
  }

  /** Why this role reads. @returns {import("./model.js").Purpose} */
  get purpose() {
    return this.role === "practitioner" ? "TREAT" : this.role === "researcher" ? "HRESCH" : "PATRQT";
  }

  /** Seconds since 1970, by the portal's clock. */
  now = () => Math.floor(this.portal.transport.now() / 1000);

  /** A signed question to the portal. @param {string} name @param {object} [question] */
  ask(name, question = {}) {
    return this.portal.ask(name, question, this.person.gateway.identity);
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

  /** Looks each id up once. After a failure the page shows no names, and the next one asks again. @param {string[]} ids */
  lookUp(ids) {
    const unknown = ids.filter((id) => id !== this.id && !this.#lookups.has(id));
    while (unknown.length) {
      const some = unknown.splice(0, IDS_MAX);
      const lookup = this.#identify(some).catch(() => some.map((id) => this.#lookups.delete(id)));
      for (const id of some) this.#lookups.set(id, lookup);
    }
    return Promise.all(ids.map((id) => this.#lookups.get(id)));
  }

  /** Somebody who is not staff may be the patient's guardian, or their earlier account. @param {string[]} ids */
  async #identify(ids) {
    const staff = await this.findStaff({ ids });
    if (this.role !== "patient" || staff.length === ids.length) return;
    const [guardians, account] = await Promise.all([
      this.contracts.identity.guardians(this.id),
      this.contracts.office.account(this.id).catch(() => undefined),
      this.learnLabels(),
    ]);
    this.#earlier = account?.duplicates ?? this.#earlier;
    for (const { guardian } of guardians) this.#carers.add(guardian);
  }

  async readLabels() {
    Object.assign(this.labels, await readPrivate(this, LABELS));
  }

  /** For a page that can do without them. */
  learnLabels = () => this.readLabels().catch(() => {});

  /** @param {string} id @param {string} name */
  async saveLabel(id, name) {
    Object.assign(this.labels, await updatePrivate(this, LABELS, (old) => ({ ...old, [id]: name })));
  }

  /** Finds out which of a chart's readers or authors are not staff. @param {string[]} ids without the chart's patient */
  async learnCarers(ids) {
    const unknown = [...new Set(ids)].filter(
      (id) => !this.isCarer(id) && !this.#unlisted.has(id) && !this.directory.staff.some((it) => it.id === id),
    );
    const learn = async (/** @type {string} */ id) => {
      const { role } = await this.contracts.identity.get(id);
      (role === "patient" ? this.#carers : this.#unlisted).add(id);
    };
    await Promise.allSettled(unknown.map(learn));
  }

  /**
   * Finds out which of the records' authors are carers, and which are earlier accounts of the patient. A page needs it before `authorOf`.
   * @param {Listed[]} records @param {import("./model.js").Purpose} purpose for which the caller may open them
   */
  async learnAuthors(records, purpose = this.purpose) {
    const byOthers = records.filter((record) => record.author !== record.owner);
    await this.learnCarers(byOthers.map((record) => record.author));
    /** One record of each author tells. @type {Map<string, Listed>} */
    const samples = new Map();
    for (const record of byOthers) {
      const pair = `${record.author} ${record.owner}`;
      if (this.isCarer(record.author) && record.status === "active" && !this.#checkedAuthors.has(pair))
        samples.set(pair, record);
    }
    const learn = async (/** @type {[string, Listed]} */ [pair, { id, author, owner }]) => {
      const isByOwner = await this.person.forPatient(owner, (caller) =>
        caller.contracts.records.isByOwner(id, 1, purpose),
      );
      this.#checkedAuthors.add(pair);
      if (isByOwner && owner === this.id) this.#earlier.push(author);
      else if (isByOwner) this.labels[author] = t("Earlier account of the patient");
    };
    await Promise.allSettled([...samples].map(learn));
  }

  /** @param {string} id */
  isCarer = (id) => this.#carers.has(id);

  /** Whether it is this account, or an earlier one of the same patient. @param {string} id */
  isOwn = (id) => id === this.id || this.#earlier.includes(id);

  /** Whether the consortium has set up CARE. It cannot undo that, so a yes is remembered. */
  async usesToken() {
    const unlessNone = (/** @type {{ code?: string }} */ error) =>
      error.code?.startsWith("CR-CC-") ? undefined : Promise.reject(error);
    if (!this.kept.usesToken && (await this.contracts.token.settings().catch(unlessNone)))
      await this.remember({ usesToken: true });
    return Boolean(this.kept.usesToken);
  }

  knowsNames = () => performance.now() - this.#asked < DIRECTORY_MS;

  /** @param {string} id @param {string} [org] @param {string} [otherwise] for somebody whose name is not known */
  nameOf(id, org, otherwise) {
    if (id === this.id) return t("You");
    if (this.isOwn(id)) return t("Your earlier account");
    const name = this.directory.staff.find((it) => it.id === id)?.name || this.kept.names?.[id]?.name;
    if (name || this.labels[id]) return name || this.labels[id];
    if (SEES_IDS.includes(this.role)) return t("Account {id}", { id: spaced(id) });
    if (this.isCarer(id)) return this.numbered(t("Guardian or carer"), id);
    return this.numbered(
      otherwise ??
        (org ? t("Someone at {organisation}", { organisation: this.organisation(org) }) : t("Unnamed person")),
      id,
    );
  }

  /** Tells people without a name apart, for as long as this session lasts. @param {string} text @param {string} id */
  numbered(text, id) {
    const ids = [...new Set([...(this.#unnamed.get(text) ?? []), id])];
    this.#unnamed.set(text, ids);
    return ids[0] === id ? text : `${text} (${ids.indexOf(id) + 1})`;
  }

  /** A patient chooses their own name, so it says what they are. @param {Listed} record */
  authorOf({ author, owner, org }) {
    const name = this.nameOf(author, org);
    if (author !== owner || author === this.id) return apart(name);
    return this.kept.names?.[author]?.name ? t("{name} (patient)", { name }) : t("The patient");
  }

  /** Id and name of each, to choose from. @param {string} role @param {string} [only] of this organisation @returns {[string, string][]} */
  staff = (role, only) =>
    this.directory.staff
      .filter((it) => (it.role ?? "practitioner") === role && (!only || it.org === only))
      .map(({ id, name, org }) => [id, org && !only ? `${name} (${this.organisation(org)})` : name]);

  /** @param {string} org */
  organisation = (org) => this.portal.network.titles?.[org] ?? org;

  /** The records with their cards; only new ones cost an entry in the trail. @param {Listed[]} records @returns {Promise<Listed[]>} */
  async withCards(records) {
    const unknown = records.filter((record) => !this.knownCard(record)?.card);
    for (const record of await this.#fetchCards(unknown))
      this.#cards.set(cardKey(record), {
        id: record.id,
        owner: record.owner,
        card: record.card,
        retitled: record.retitled,
        lost: record.lost,
      });
    return records.map((record) => ({ ...record, ...this.knownCard(record) }));
  }

  /** A record from a linked account has no title and does not open until its key is fetched. @param {Listed[]} records */
  async #fetchCards(records) {
    const { withCards, reclaimLinked } = this.person.records;
    const found = await withCards(records, this.purpose);
    const mayLackKey = found.some((it) => it.owner === this.id && !it.card && !this.knownCard(it));
    return mayLackKey && (await reclaimLinked()) ? withCards(records, this.purpose) : found;
  }

  /** What this session has already fetched. @param {Listed} record */
  knownCard = (record) => this.#cards.get(cardKey(record));

  forgetCards = () => this.#cards.clear();

  /** The records of others that the caller may open. Titles and names from any other record are forgotten. */
  async readable() {
    const records = await this.person.records.forMe(this.purpose);
    await this.#forgetAllBut(records);
    this.#listed = performance.now();
    return records;
  }

  /** The same for some patients. Only their channels are asked, and they have to answer. @param {string[]} patients */
  async readableOf(...patients) {
    const records = await this.person.records.ofPatients(patients, this.purpose);
    await this.#forgetAllBut(records, new Set(patients));
    return records;
  }

  /** Forgets the titles and names of all other patients, after a list of all charts. @param {string[]} patients */
  forgetOthers(patients) {
    const current = new Set(patients);
    this.#listed = performance.now();
    return this.#forgetUnless((owner) => current.has(owner));
  }

  /** Forgets the names whose records the ledger does not confirm as readable. Many names are checked in turns. */
  async checkNames() {
    const due = Object.entries(this.kept.names ?? {}).slice(0, NAMES_CHECKED_MAX);
    const asked = due.map(([patient, { record }]) =>
      this.person.forPatient(patient, (it) => it.contracts.records.get(record, this.purpose)),
    );
    const answers = await Promise.allSettled(asked);
    const checked = new Map(due.map(([patient], at) => [patient, answers[at].status === "fulfilled"]));
    await this.#forgetUnless((owner) => checked.get(owner) ?? true);
    const names = Object.entries(this.kept.names ?? {});
    names.sort(([a], [b]) => Number(checked.has(a)) - Number(checked.has(b)));
    await this.remember({ names: Object.fromEntries(names) });
    this.#listed = performance.now();
  }

  /** @param {Listed[]} records @param {Set<string>} [patients] the only ones whose titles and names may be forgotten */
  #forgetAllBut(records, patients) {
    const ids = new Set(records.map((it) => it.id));
    return this.#forgetUnless((owner, id) => ids.has(id) || patients?.has(owner) === false);
  }

  /** @param {(owner: string, record: string) => boolean} stays */
  async #forgetUnless(stays) {
    for (const [key, { id, owner }] of this.#cards) if (owner !== this.id && !stays(owner, id)) this.#cards.delete(key);
    const known = Object.entries(this.kept.names ?? {});
    const names = known.filter(([owner, { record }]) => stays(owner, record));
    if (names.length < known.length) await this.remember({ names: Object.fromEntries(names) });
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

/** @param {Listed} record */
const cardKey = ({ id, version }) => `${id}/${version}`;

/** An account's id in groups of four. @param {string} id */
export const spaced = (id) => id.replace(/.{4}(?!$)/g, "$& ");
