// What a patient can choose to hide, unhide or share: the entries of her chart, and the records that have none.

import { ensure } from "../../../../sdk/javascript/src/care/values.js";
import { isDocument, isMessage, recordDay, titleOf } from "../chart.js";
import { plainUnits } from "../health/plain.js";
import { allEntries, entriesByTopic } from "../health/topics.js";
import { apart, day, t, writtenDay } from "../texts.js";

/** @import { Health } from "../health/load.js" */
/** @import { Entry } from "../health/model.js" */
/** @import { Listed } from "../sdk.js" */
/** @typedef {{ label: string, records: Listed[], entry?: Entry }} Item Without an entry it is one whole record. */
/** @typedef {{ title: string, items: Item[], isOpen?: boolean }} Group */

const NAMES_MAX = 12;

/** @param {Listed} record @returns {Item} */
export const recordItem = (record) => ({
  label: `${apart(titleOf(record))} (${day(recordDay(record))})`,
  records: [record],
});

/** Several names in one sentence. @param {string[]} names */
export function listed(names) {
  const distinct = [...new Set(names)];
  const shown = distinct.slice(0, NAMES_MAX).join("; ");
  const count = distinct.length - NAMES_MAX;
  return count > 0 ? t("{names} and {count} more", { names: shown, count }) : shown;
}

/** The items of one chart. Each exists once, so that they can be kept in sets. */
export class Items {
  /** @type {Map<Entry, Item>} */
  #byEntry = new Map();
  /** @type {Map<string, Item[]>} */
  #byRecord = new Map();
  /** @type {Map<string, Item>} */
  #wholes = new Map();

  /** @param {Health} health */
  constructor(health) {
    this.health = health;
    for (const entry of allEntries(health.chart)) {
      const ids = new Set(entry.sources.map((source) => source.record));
      const item = { label: labelOf(entry), records: [...ids].flatMap((id) => health.byId.get(id) ?? []), entry };
      this.#byEntry.set(entry, item);
      for (const id of ids) ensure(this.#byRecord, id, () => []).push(item);
    }
  }

  /** The entries that a record holds. @param {Listed} record */
  in(record) {
    return this.#byRecord.get(record.id) ?? [];
  }

  /** The record as one item, which is its entry if it has only one. @param {Listed} record */
  whole(record) {
    const [only, other] = this.in(record);
    return only && !other ? only : ensure(this.#wholes, record.id, () => recordItem(record));
  }

  /** The entries of a visit. Other items have none. @param {Item} item */
  atVisit({ entry }) {
    if (entry?.type !== "Encounter") return [];
    const names = new Set(entry.sources.map((source) => source.resource));
    return [...this.#byEntry.values()].filter((other) => names.has(other.entry?.visit ?? ""));
  }

  /** The entries by topic. @returns {Group[]} */
  topics() {
    const itemsOf = (/** @type {Entry[]} */ entries) => entries.flatMap((entry) => this.#byEntry.get(entry) ?? []);
    const { encounters, notes } = this.health.chart;
    const apartFromTopics = new Set([...encounters, ...notes]);
    return [
      ...entriesByTopic(this.health.chart).map(([title, entries]) => ({
        title,
        items: itemsOf(entries.filter((entry) => !apartFromTopics.has(entry))),
      })),
      { title: t("Visits"), items: itemsOf(encounters) },
      { title: t("Notes and letters"), items: itemsOf(notes) },
    ];
  }

  /** The documents and messages that have no entries. */
  others() {
    return this.health.records
      .filter((record) => record.status === "active" && (isDocument(record) || isMessage(record)))
      .filter((record) => !this.in(record).length)
      .map((record) => this.whole(record));
  }

  /** The entries that were not chosen, and that no other record holds. @param {Item[]} chosen */
  alongWith(chosen) {
    const records = new Set(recordsOf(chosen));
    const inside = new Set([...records].flatMap((record) => this.in(record)));
    return [...inside.difference(new Set(chosen))].filter((item) => item.records.every((one) => records.has(one)));
  }
}

/** @param {Item[]} items */
export const recordsOf = (items) => [...new Set(items.flatMap((item) => item.records))];

/** @param {Entry} entry */
function labelOf({ type, name, value, date, sources, phase, status }) {
  const when = date ?? sources[0]?.date;
  const title = type === "Encounter" ? t("Visit: {name}", { name: apart(name) }) : apart(name);
  const ended = phase === "past" && /^(Medication|Condition|Allergy|ServiceRequest)/.test(type) && status;
  return [title, value && apart(plainUnits(value)), ended, when && writtenDay(when)].filter(Boolean).join(" · ");
}

/** A name without its strength or its qualifier, as a letter would write it. @param {string} name */
export const searchWordOf = (name) => name.replace(/(?<=\p{L}{5}) \d.*$| \(.*\)$/u, "");
