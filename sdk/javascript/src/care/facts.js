// The facts of a chart. Two resources are merged only if every clinical field is equal: a duplicate is better than a loss.

import { specificTokens } from "./concept.js";
import { Containers } from "./containers.js";
import { applyCorrections } from "./corrections.js";
import { digest } from "./digest.js";
import { ADMINISTRATIVE_FIELDS, aboutOther, describe, flawTags, sourceOf, unnamed } from "./entry.js";
import { Panels } from "./panels.js";
import { ROLES } from "./store.js";
import { otherPerson } from "./subject.js";
import { applyTimelines } from "./timeline.js";
import { TOPICS, topicOf } from "./topic.js";
import {
  clean,
  compact,
  compare,
  distinct,
  fieldsOf,
  groupBy,
  inKeyOrder,
  items,
  joined,
  sortedBy,
  sortedJson,
  string,
  word,
} from "./values.js";
import { whenOf } from "./when.js";
import { PLAIN } from "./wording.js";
import { Writer } from "./writer.js";

/** @import { Item } from "./item.js" */
/** @import { Store } from "./store.js" */
/** @import { Topic } from "./topic.js" */
/** @import { Entry, Fhir, Source } from "./types.js" */
/** @import { When } from "./when.js" */
/** @import { Wording } from "./wording.js" */
/** One resource that states a fact. @typedef {{ item: Item, resource: Fhir, source: Source }} Origin */

/** An entry together with the resources behind it. */
export class Fact {
  /** @type {Origin[]} */
  origins = [];
  /** @type {Item[]} */
  items = [];
  /** When it happened, or else when it was last recorded. */
  bestDate = "";
  /** @type {When | undefined} */
  when;
  /** The entry in a display language. @type {Entry | undefined} */
  shown;
  /** The Reference to the other person whom it is about. @type {Fhir} */
  person;
  /** The finding that a result belongs to, such as the organism of a susceptibility. */
  finding = "";
  /** Whether it is a susceptibility whose organism is not the value of a result. It then says nothing about another day's. */
  isIsolated = false;
  /** Whether it is an order for a hospital stay, which says nothing about a drug at home. */
  isOfWard = false;
  /** Whether its course, its visit, its list or its document has ended it, whatever its status says. */
  hasLapsed = false;
  /** Whether a later order, version or document has taken its place. */
  isReplaced = false;
  /** Whether a corrected result with another time may be a later version of it. */
  mayBeCorrected = false;
  /** @type {((wording: Wording) => string)[]} */
  remarks = [];
  #identity = "";

  /** @param {Writer} writer @param {Fhir} resource @param {Topic} topic */
  constructor(writer, resource, topic) {
    this.writer = writer;
    this.resource = resource;
    this.topic = topic;
    /** Its topic if it were the patient's own. */
    this.kind = topic;
    /** The entry as `$chart` has it. */
    this.plain = describe(writer, resource, topic);
    this.type = this.plain.type;
    this.name = this.plain.name;
    this.codes = this.plain.codes ?? [];
    this.tokens = specificTokens(this.codes);
    this.status = this.plain.status ?? "";
    this.mayApply = this.plain.phase === "current" || this.plain.phase === "unknown";
    this.isUnnamed = this.name.startsWith("Unnamed") && this.name === unnamed(this.type, PLAIN);
    this.isCritical = !!(this.plain.critical || this.plain.components?.some((it) => it.critical));
  }

  /** Adds whose fact it is, and what it belongs to. Both must be known before equal facts are merged. @param {Panels} panels */
  place(panels) {
    this.person = otherPerson(this.writer, this.resource);
    if (this.person) {
      this.plain.name = aboutOther(this.writer, this.name, this.person);
      [this.name, this.topic, this.isUnnamed] = [this.plain.name, "OtherPerson", false];
    }
    this.finding = panels.finding(this.resource, PLAIN);
    this.isIsolated = panels.isIsolated(this.resource);
    if (this.finding) this.remark((w) => w.say("belongs to {0}", panels.finding(this.resource, w)));
    return this;
  }

  /** @param {(wording: Wording) => string} text */
  remark(text) {
    this.remarks.push(text);
    this.plain.remarks ??= [];
    this.plain.remarks.push(text(PLAIN));
  }

  /** It no longer applies, whatever its status says. @param {(wording: Wording) => string} [why] */
  end(why) {
    if (this.mayApply) this.plain.phase = "past";
    this.mayApply = false;
    this.hasLapsed = true;
    if (why) this.remark(why);
  }

  /** It is then neither plotted nor alerted on. @param {(wording: Wording) => string} by */
  replace(by) {
    this.end(by);
    this.isReplaced = true;
    this.isCritical = false;
    for (const part of [this.plain, ...(this.plain.components ?? [])]) {
      delete part.quantity;
      delete part.critical;
    }
  }

  /** Completes it with all the resources that state it. @param {Origin[]} origins */
  statedBy(origins) {
    const recorded = (/** @type {Source} */ it) => whenOf(it.date ?? "");
    this.origins = origins.sort(
      ({ source: a }, { source: b }) =>
        ROLES.indexOf(a.role) - ROLES.indexOf(b.role) ||
        compare(recorded(b), recorded(a)) ||
        compare(a.record, b.record),
    );
    this.items = origins.map((it) => it.item);
    const flaws = this.items.flatMap(flawTags).map((it) => clean(string(it.display) ?? it.code));
    if (flaws.length) this.plain.flaws = distinct(flaws).sort();
    this.plain.sources = origins.map((it) => it.source);
    this.bestDate = this.plain.date ?? sortedBy(this.plain.sources, recorded).at(-1)?.date ?? "";
    this.when = whenOf(this.bestDate);
    return this;
  }

  /** Everything that it shows, apart from where it comes from. */
  identity() {
    // An inherited date and the remarks are set later than the other fields, but sort as `$chart` has them.
    const { type, name, codes, status, phase, certainty, date } = this.plain;
    const first = { type, name, codes, status, phase, certainty, date };
    this.#identity ||= JSON.stringify({ ...first, ...this.plain, flaws: undefined, sources: undefined });
    return this.#identity;
  }

  /** The text of all details with this label. @param {string} label */
  detail(label, wording = PLAIN) {
    const { details } = wording.entry(this);
    return details
      ? joined(
          details.map((it) => (it.key ?? it.label) === label && !it.technical && it.text),
          ", ",
        )
      : "";
  }

  /** Each hospital and each lay author once. */
  authors() {
    return inKeyOrder(new Map(this.plain.sources.map((it) => [ROLES.indexOf(it.role) + PLAIN.author(it), it])));
  }

  /** `at HospitalAMSP and according to the patient`. @param {Wording} w */
  whence(w) {
    return this.authors()
      .map((it) => w.whence(it))
      .join(w.say(" and "));
  }
}

/** The newest first. @param {Store} store */
export function factsOf(store) {
  const described = describedDevices(store);
  const panels = new Panels(store);
  const containers = new Containers(store);
  /** @type {Fact[]} */
  const all = [];
  for (const item of inKeyOrder(store.items)) {
    const writer = new Writer(store, item.value, PLAIN);
    // A contained Device is an instrument, or is described by the statement that contains it.
    for (const resource of [item.value, ...items(item.value.contained).filter((it) => it?.resourceType !== "Device")]) {
      const topic = topicOf(resource);
      if (!topic || described.has(resource)) continue;
      store.guarded(item.sheet, resource.resourceType, () => {
        const fact = new Fact(writer, resource, topic).place(panels);
        const source = compact({ ...sourceOf(writer, item, resource), partOf: panels.parent(resource) });
        fact.origins.push({ item, resource, source });
        containers.addContext(fact, item);
        all.push(fact);
      });
    }
  }
  const facts = merged(all);
  for (const fact of facts) containers.addState(fact);
  applyCorrections(facts);
  applyTimelines(facts, store.now);
  return facts;
}

/** Each comparison is made only among the facts that the cheaper one before it could not tell apart. @param {Fact[]} all */
function merged(all) {
  /** @param {Fact[][]} groups @param {(fact: Fact) => string} keyOf */
  const split = (groups, keyOf) =>
    groups.flatMap((some) => (some.length > 1 ? inKeyOrder(groupBy(some, keyOf)) : [some]));
  const byName = inKeyOrder(groupBy(all, (it) => JSON.stringify([it.type, it.name])));
  const facts = byName.flatMap((named, rank) => {
    const byDate = [...groupBy(named, (it) => it.plain.date).values()];
    const equal = split(
      split(byDate, (it) => it.identity()),
      hiddenIdentity,
    );
    return equal.map((same) => ({ rank, fact: same[0].statedBy(same.map((it) => it.origins[0])) }));
  });
  facts.sort(
    (a, b) => compare(b.fact.when, a.fact.when) || a.rank - b.rank || compare(a.fact.identity(), b.fact.identity()),
  );
  return facts.map((it) => it.fact);
}

/** What tells apart two facts that read the same: their codes and attached bytes. @param {Fact} fact */
function hiddenIdentity({ resource, topic, plain, isUnnamed }) {
  const clinical = fieldsOf(resource).filter((it) => !ADMINISTRATIVE_FIELDS.has(it) && it !== "category");
  const hidden = collectHidden(
    clinical.map((it) => resource[it]),
    [],
  ).sort();
  // Without a date of its own, a result or an event is told from its repetition only by when it was recorded.
  const isStanding = ["Allergy", "Problem", "Medication", "Device", "Flag"].includes(topic);
  const recorded = isStanding || plain.date ? "" : word(resource.issued);
  return JSON.stringify([Object.keys(TOPICS).indexOf(topic), hidden, recorded, isUnnamed ? sortedJson(resource) : ""]);
}

/** @param {Fhir} value @param {string[]} found */
function collectHidden(value, found) {
  if (typeof value.code === "string") found.push(value.code);
  for (const it of [value.data, value.url]) if (typeof it === "string") found.push(digest(it));
  for (const it of Object.values(value)) if (it && typeof it === "object") collectHidden(it, found);
  return found;
}

/** Devices that get no entry of their own: a statement describes them, or they are the software that wrote a document. @param {Store} store */
function describedDevices(store) {
  const devices = new Set();
  const itemAt = (/** @type {Fhir} */ it) => store.item(word(it?.reference));
  for (const { type, value, system } of store.items.values()) {
    const used = type === "DeviceUseStatement" && value.status !== "entered-in-error" && itemAt(value.device);
    if (used && used.system === system) devices.add(used.value);
    if (type !== "Composition" && type !== "DocumentReference") continue;
    for (const author of items(value.author).map(itemAt))
      if (author?.type === "Device" && author.value.patient === undefined) devices.add(author.value);
  }
  return devices;
}
