// Events of the channel and of the clerk's circles, each channel's in their order.

import { closeSync, existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { invalid } from "../../error.js";
import { jsonIn } from "../../formats/json.js";
import { chainInfo, feed, heightIn } from "./feed.js";

/** @import { Gateway } from "../../gateway.js" */
/** @import { Event, Place } from "./feed.js" */
/** @import { Office } from "./office.js" */

export class Events {
  #gateways;
  #names;
  #checkpoint;
  /** By channel; a checkpoint's content. */
  #places;
  /** Behind the event that is being dealt with. @type {Record<string, Place>} */
  #last = {};

  /** @param {Office} office @param {string[]} names @param {string} [checkpoint] */
  static async of(office, names, checkpoint) {
    const [places, gateways] = [read(checkpoint), (await office.everywhere()).map((it) => it.gateway)];
    for (const it of gateways)
      places[it.transport.channel] ??= { block: checkpoint ? 0 : await office.patiently(() => height(it)), events: 0 };
    return new Events(gateways, [names].flat(), places, checkpoint);
  }

  /** @param {Gateway[]} gateways @param {string[]} names @param {Record<string, Place>} places @param {string} [checkpoint] */
  constructor(gateways, names, places, checkpoint) {
    this.#gateways = gateways;
    this.#names = names;
    this.#places = places;
    this.#checkpoint = checkpoint;
  }

  /** An event counts as dealt with when the next is asked for: one whose program died first comes again. @returns {AsyncGenerator<Event>} */
  async *[Symbol.asyncIterator]() {
    const ending = new AbortController();
    const feeds = this.#gateways.map((it) => feed(it, this.#places[it.transport.channel], ending.signal));
    try {
      for await (const { event, place } of merged(feeds)) {
        this.#last = { [event.channel]: place };
        if (this.#names.length && !this.#names.includes(event.name)) Object.assign(this.#places, this.#last);
        else {
          yield event;
          this.save();
        }
      }
    } finally {
      ending.abort();
    }
  }

  /** Notes that the last event is dealt with, as before a program leaves its loop. */
  save() {
    Object.assign(this.#places, this.#last);
    if (!this.#checkpoint) return;
    writeFileSync(`${this.#checkpoint}.new`, JSON.stringify(this.#places), { flush: true });
    renameSync(`${this.#checkpoint}.new`, this.#checkpoint);
    syncDirectory(dirname(this.#checkpoint));
  }
}

/** Makes a rename survive a power failure. Windows cannot sync a directory. @param {string} path */
function syncDirectory(path) {
  if (process.platform === "win32") return;
  const directory = openSync(path, "r");
  try {
    fsyncSync(directory);
  } finally {
    closeSync(directory);
  }
}

/** Each is asked for its next when its last has been taken. @template T @param {AsyncGenerator<T>[]} feeds */
async function* merged(feeds) {
  /** @type {{ from: AsyncGenerator<T>, next: Promise<IteratorResult<T>> }[]} */
  const ready = [];
  let wake = () => {};
  const ask = (/** @type {AsyncGenerator<T>} */ from) => {
    const next = from.next();
    const note = () => ready.push({ from, next }) && wake();
    next.then(note, note);
  };
  for (feeds.forEach(ask); ;) {
    while (!ready.length)
      await new Promise((done) => {
        wake = () => done(undefined);
      });
    for (const { from, next } of ready.splice(0)) {
      const { done, value } = await next;
      if (done) return;
      yield value;
      ask(from);
    }
  }
}

/** @param {Gateway} gateway */
const height = async (gateway) => heightIn(await gateway.evaluate(chainInfo(gateway.transport.channel)));

/** @param {string} [checkpoint] @returns {Record<string, Place>} */
function read(checkpoint) {
  if (checkpoint && !existsSync(dirname(checkpoint))) throw invalid(`the folder of ${checkpoint} is not there`);
  const places = checkpoint && existsSync(checkpoint) ? jsonIn(readFileSync(checkpoint, "utf8")) : {};
  const isPlace = (/** @type {Place} */ it) => [it?.block, it?.events].every((n) => Number.isSafeInteger(n) && n >= 0);
  if (places && typeof places === "object" && !Array.isArray(places) && Object.values(places).every(isPlace))
    return Object(places);
  throw invalid(`${checkpoint} is no checkpoint`, "without it, events begin with the chain");
}
