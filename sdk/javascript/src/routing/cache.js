// Recent answers about where things are.

const FRESH_MS = 60_000;
/** The oldest entry makes room. */
const ENTRIES_MAX = 10_000;

/** Holds only finished lookups: one that waits for a failed peer must not delay the same lookup elsewhere. @template T */
export class Cache {
  /** @type {Map<string, { value: T, at: number }>} */
  #entries = new Map();

  /** Also if it has expired. @param {string} key */
  last = (key) => this.#entries.get(key)?.value;

  /** @param {string} key */
  forget = (key) => this.#entries.delete(key);

  /** `undefined` is not cached. @param {string} key @param {() => Promise<T>} load */
  async get(key, load, reload = false) {
    const known = this.#entries.get(key);
    if (known && !reload && Math.abs(Date.now() - known.at) < FRESH_MS) return known.value;
    const value = await load();
    this.forget(key);
    if (value !== undefined) this.#entries.set(key, { value, at: Date.now() });
    if (this.#entries.size > ENTRIES_MAX) this.forget(this.#entries.keys().next().value ?? key);
    return value;
  }
}
