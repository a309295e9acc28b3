// A clinician's unsigned entries for one patient. They are encrypted in the browser, and follow the clinician to other devices.

import { readPrivate, updatePrivate } from "../private-store.js";

/** @import { Session } from "../session.js" */
/** @import { Values } from "./kinds.js" */
/**
 * @typedef {object} Draft
 * @property {string} kind
 * @property {Values} values
 * @property {string} [replaces] the record that it corrects
 * @property {{ id: string, at: string, text: string }} [attempt] of the last try to sign it, so that a retry stores it only once
 */

/** How long typing must pause before a draft is saved. */
const PAUSE_MS = 700;

/** The charts whose drafts stay in memory. Drafts that are not saved yet stay in any case. */
const CHARTS_MAX = 50;

/** The most recently used comes last. @type {Map<string, Drafts>} */
const byPatient = new Map();

addEventListener("beforeunload", (leaving) => {
  if ([...byPatient.values()].some((drafts) => drafts.hasUnsaved())) leaving.preventDefault();
});

export class Drafts {
  /** By kind, or by the id of the record that is being corrected. @type {Record<string, Draft | undefined>} */
  all = {};
  /** Changes that the portal does not have yet. @type {Record<string, Draft | undefined>} */
  #unsaved = {};
  #timer = 0;
  /** The draft that the editor shows. @type {string | undefined} */
  open;
  /** @type {(isSaved: boolean) => void} */
  onSaved = () => {};

  /** @param {Session} me @param {string} patient */
  constructor(me, patient) {
    this.me = me;
    this.name = `drafts/${patient}`;
  }

  /** @param {Session} me @param {string} patient */
  static of(me, patient) {
    const key = `${me.mark}/${patient}`;
    const drafts = byPatient.get(key) ?? new Drafts(me, patient);
    byPatient.delete(key);
    byPatient.set(key, drafts);
    for (const [oldKey, old] of [...byPatient].slice(0, -CHARTS_MAX)) if (!old.hasUnsaved()) byPatient.delete(oldKey);
    return drafts;
  }

  hasUnsaved = () => Object.keys(this.#unsaved).length > 0;

  async load() {
    const unsaved = { ...this.#unsaved };
    this.all = { ...(await readPrivate(this.me, this.name)), ...unsaved, ...this.#unsaved };
  }

  /** @param {string} key @param {Draft | undefined} draft */
  set(key, draft) {
    this.all[key] = this.#unsaved[key] = draft;
    clearTimeout(this.#timer);
    this.#timer = window.setTimeout(() => this.save(), PAUSE_MS);
  }

  /** After a failure the changes stay in memory, and the next change tries again. */
  async save() {
    clearTimeout(this.#timer);
    const changes = { ...this.#unsaved };
    const merged = (old = {}) =>
      Object.values({ ...old, ...changes }).some(Boolean) ? { ...old, ...changes } : undefined;
    try {
      await updatePrivate(this.me, this.name, merged);
    } catch {
      return this.onSaved(false);
    }
    for (const [key, draft] of Object.entries(changes)) if (this.#unsaved[key] === draft) delete this.#unsaved[key];
    if (!this.hasUnsaved()) this.onSaved(true);
  }
}
