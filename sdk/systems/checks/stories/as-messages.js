// A story as an HL7 v2 feed. Such a feed has no home medication, so the story's drugs are left out.

import { time } from "./fhir.js";

/** @import { Chance } from "./chance.js" */
/** @import { Event } from "./story.js" */

/** An HL7 timestamp in UTC. @param {number} day Counted from today. */
export const stamp = (day) => `${time(day).replace(/\D/g, "").slice(0, 14)}+0000`;

/** A segment from the numbers of its fields. @param {string} name @param {Record<number, unknown>} fields */
const segment = (name, fields) =>
  [name, ...Array.from({ length: 30 }, (_, at) => fields[at + 1] ?? "")].join("|").replace(/\|+$/, "");

/**
 * The messages in the order of their events. A repeat has a new header, as an engine gives it when it replays its queue.
 * @param {string} id The record number. @param {Event[]} story @param {Chance} dice @returns {string[]}
 */
export function asMessages(id, story, dice) {
  const merge = story.find((event) => event.kind === "merge");
  const sendsLists = dice.happens(0.5);
  const hasIssueTimes = dice.happens(0.5);
  const allergens = new Set();
  /** @type {string[]} */
  const messages = [];

  /** @param {Event} event @param {string} type @param {string[]} segments */
  function send({ day, kind }, type, segments) {
    const number = kind === "twin" ? `${id}-twin` : merge && day < merge.day ? `${id}-old` : id;
    const name = kind === "twin" ? "Example^Sam" : "Example^Pat";
    const head = type.startsWith("ADT") ? [segment("EVN", { 2: stamp(day) })] : [];
    const body = [
      ...head,
      segment("PID", { 3: `${number}^^^Stories^MR`, 5: name, 7: "19610314", 8: "F" }),
      ...segments,
    ];
    const sent = [day, ...(dice.happens(0.3) ? [dice.pick([day, -1])] : [])];
    for (const when of sent)
      messages.push(
        [`MSH|^~\\&|Stories|Hospital|||${stamp(when)}||${type}|${messages.length % 3}|P|2.5.1`, ...body].join("\r"),
      );
  }

  /** @param {Event} event @param {string} status @param {Record<number, unknown>} order */
  function report(event, status, order = {}) {
    const { item, value, day, sampled = day } = event;
    const test = `${item?.code}^${item?.names[0]}^LN`;
    const number = `${id}-${item?.code}${sampled}`;
    const obr = {
      3: number,
      4: test,
      7: stamp(sampled),
      22: hasIssueTimes ? stamp(day + 0.125) : "",
      25: status.replace(/[DW]/, "C"),
    };
    const obx = { 2: item?.units ? "NM" : "CE", 3: test, 4: 1, 5: value, 6: item?.units?.[0], 11: status };
    const flag = { 8: value && value === item?.critical ? "HH" : "" };
    const organism =
      event.kind === "isolate"
        ? [segment("OBX", { 2: "CE", 3: "ORG^Organism", 4: 1, 5: event.organism, 11: status })]
        : [];
    const own = event.kind === "isolate" ? { ...obr, 4: "ID^Identification" } : obr;
    send({ ...event, day: day + 0.125 }, "ORU^R01", [
      segment("OBR", { ...own, ...order }),
      ...organism,
      segment("ZXT", { 1: "x" }),
      segment("OBX", { ...obx, ...flag }),
    ]);
  }

  /** @param {Event} event */
  function allergy(event) {
    const coded = (/** @type {any} */ item) => `${item.code}^${item.names[0]}^SCT`;
    // A list belongs to one registration, so it cannot end what was recorded before a merge.
    if (!sendsLists || merge || event.kind === "twin") {
      const action = { resolution: { 6: "U", 17: "I" }, refutation: dice.pick([{ 6: "D" }, { 6: "U", 17: "E" }]) }[
        event.kind
      ];
      return send(event, "ADT^A60", [segment("IAM", { 3: coded(event.item), 6: "A", ...action })]);
    }
    event.kind === "allergy" ? allergens.add(event.item) : allergens.delete(event.item);
    const list = allergens.size > 0 ? [...allergens].map(coded) : ['""'];
    send(
      event,
      "ADT^A08",
      list.map((allergen, at) => segment("AL1", { 1: at + 1, 3: allergen })),
    );
  }

  send({ kind: "registration", day: -600 }, "ADT^A28", []);
  for (const event of story) {
    const { kind, item, day, sampled } = event;
    if (["allergy", "resolution", "refutation", "twin"].includes(kind)) allergy(event);
    if (kind === "merge") send(event, "ADT^A40", [segment("MRG", { 1: `${id}-old^^^Stories^MR` })]);
    if (kind === "result" && dice.happens(0.5))
      report({ ...event, day: day - 0.0625, value: dice.pick(item?.values ?? []) }, "P");
    if (kind === "result" || kind === "isolate") report(event, "F");
    if (kind === "correction") report(event, "C");
    if (kind === "retraction") report({ ...event, value: undefined }, dice.pick(["D", "W"]));
    if (kind === "susceptibility") report(event, "F", { 26: "630-4&Urine culture&LN^1", 29: `^${id}-630-4${sampled}` });
    if (kind === "donor") {
      report({ ...event, sampled: day }, "F");
      report({ ...event, sampled: day, day: day + 1 }, "W");
    }
  }
  return messages;
}
