// What an entry inherits from the document, report or list that it is in, and from its visit.

import { codesOf, conceptName, token } from "./concept.js";
import { DOCUMENT_TAG, ENDING_FLAGS, ENTERED_IN_ERROR, HOME_CATEGORIES, WARD_CLASSES } from "./tables.js";
import { at, compare, identifierToken, inKeyOrder, items, sortedBy, texts, word } from "./values.js";
import { day, isBefore, lastSecond, whenOf } from "./when.js";
import { PLAIN } from "./wording.js";

/** @import { Fact } from "./facts.js" */
/** @import { Item } from "./item.js" */
/** @import { Store } from "./store.js" */
/** @import { Fhir } from "./types.js" */

// The states of a document or report. An entry has the highest of those that it is in.
const WITHDRAWN = 0;
const REPLACED = 1;
/** One of those two, of a document that only refers to its entries. */
const DOUBTED = 2;
const PRELIMINARY = 3;
const STANDING = 4;

/** @param {Item} item */
const isInError = ({ value }) => value.status === "entered-in-error" || value.docStatus === "entered-in-error";
/** @param {Item} item */
const authorOf = ({ sheet }) => PLAIN.author(sheet.author);
/** @param {Item} item */
const dateOf = ({ value }) => whenOf(word(value.date));

export class Containers {
  /** By the name of an item. @type {Map<string, number>} */
  #states = new Map();
  /** What the newest list says about an item. @type {Map<string, Fhir>} */
  #listed = new Map();
  #store;

  /** @param {Store} store */
  constructor(store) {
    this.#store = store;
    const all = inKeyOrder(store.items);
    const reports = all.filter((it) => it.type === "DiagnosticReport" || it.type === "Observation");
    const roots = documentStates(store, all);
    for (const report of reports.filter(isInError)) roots.push([WITHDRAWN, report]);
    for (const note of all.filter(({ type }) => type === "DocumentReference"))
      if (isInError(note)) roots.push([WITHDRAWN, note]);
      else for (const older of this.#replacedBy(note)) roots.push([REPLACED, older]);
    for (const [state, root] of sortedBy(roots, ([state]) => state)) this.#spread(state, root);
    // A report that was issued again vouches for its results.
    for (const report of reports.filter((it) => !this.#states.has(it.name) && membersOf(it.value).length))
      this.#spread(STANDING, report);
    const lists = all.filter((it) => it.type === "List" && it.value.status === "current");
    for (const list of sortedBy(lists, dateOf))
      for (const row of items(list.value.entry)) {
        const member = this.#own(list, word(row?.item?.reference));
        if (member) this.#listed.set(member.name, row);
      }
  }

  /** Adds what its visit and its list say. That must be known before equal facts are merged. @param {Fact} fact @param {Item} item */
  addContext(fact, item) {
    addVisit(fact, this.#store.now);
    const row = fact.resource === item.value && this.#listed.get(item.name);
    if (row) addFlag(fact, row);
  }

  /** A merged fact stands while any of its sources does. @param {Fact} fact */
  addState(fact) {
    const state = fact.items.reduce((best, it) => Math.max(best, this.#states.get(it.name) ?? STANDING), WITHDRAWN);
    if (fact.status === ENTERED_IN_ERROR) return;
    if (state === WITHDRAWN) {
      fact.end((w) => w.say("its document or report was entered in error"));
      fact.status = ENTERED_IN_ERROR;
      fact.plain.status = ENTERED_IN_ERROR;
    } else if (state === REPLACED) fact.replace((w) => w.say("its document has been replaced"));
    else if (state === DOUBTED) {
      if (fact.mayApply) fact.plain.phase = "unknown";
      fact.remark((w) => w.say("a document that lists it was replaced or withdrawn"));
    } else if (state === PRELIMINARY) fact.remark((w) => w.say("its document is preliminary"));
  }

  /** Gives a state to a container and to everything in it. The states must come in rising order. @param {number} state @param {Item} root */
  #spread(state, root) {
    const open = [root];
    for (let item = open.pop(); item; item = open.pop()) {
      const isDone = item !== root && this.#states.get(item.name) === state;
      if (isDone || (state !== WITHDRAWN && item !== root && isInError(item))) continue;
      this.#states.set(item.name, state);
      for (const reference of membersOf(item.value)) {
        const member = this.#own(item, reference);
        if (member && member !== root) open.push(member);
      }
    }
  }

  /** The notes that a note replaces, whether or not their own status says so. @param {Item} note */
  #replacedBy(note) {
    const links = items(note.value.relatesTo).filter((link) => link?.code === "replaces");
    const targets = links.flatMap((link) => this.#own(note, word(link.target?.reference)) ?? []);
    return targets.filter((older) => older !== note && older.value.status === "current" && !isInError(older));
  }

  /** Nobody's document or list changes another author's entries. @param {Item} container @param {string} reference */
  #own(container, reference) {
    const member = this.#store.item(reference);
    return member && authorOf(member) === authorOf(container) ? member : undefined;
  }
}

/** The references to the entries of a document or a section, or to the results of a report. @param {Fhir} container @returns {string[]} */
const membersOf = (container) => [
  ...["entry.reference", "result.reference", "hasMember.reference"].flatMap((path) => texts(container, path)),
  ...items(container?.section).flatMap(membersOf),
];

/** Each version of each document, with its state. @param {Store} store @param {Item[]} all @returns {[number, Item][]} */
function documentStates(store, all) {
  const documents = all.filter((it) => it.type === "Composition");
  /** The newest document that claims to replace each address. @type {Map<string, Item>} */
  const successors = new Map();
  for (const document of documents.filter((it) => !isInError(it)))
    for (const address of replacedBy(document)) {
      const known = successors.get(address);
      if (!known || compare(dateOf(document), dateOf(known)) >= 0) successors.set(address, document);
    }
  const stateOf = (/** @type {Item} */ document) => {
    if (isInError(document)) return WITHDRAWN;
    const claims = replacedBy(document);
    const isReplaced = addressesOf(document).some((address) => {
      const next = successors.get(address);
      if (!next || next === document || isBefore(dateOf(next), dateOf(document))) return false;
      return !claims.includes(address) || isBefore(dateOf(document), dateOf(next));
    });
    if (isReplaced) return REPLACED;
    return document.value.status === "preliminary" ? PRELIMINARY : STANDING;
  };
  /** @type {[number, Item][]} */
  const states = documents.map((it) => [stateOf(it), it]);
  for (const version of store.olderDocuments)
    states.push([isInError(version) || isInError(store.item(version.name) ?? version) ? WITHDRAWN : REPLACED, version]);
  // On a server, a Composition refers to resources that have a life of their own.
  const apart = (/** @type {number} */ state) => (state < DOUBTED ? DOUBTED : STANDING);
  return states.map(([state, document]) => [bundleOf(document) === undefined ? apart(state) : state, document]);
}

/** The identifier of the Bundle in which a Composition came together with its entries. @param {Item} document */
function bundleOf({ value, sheet }) {
  const tag = at(value, "meta.tag").find((it) => it?.system === DOCUMENT_TAG);
  return tag ? word(tag.code) : sheet.document?.identifier;
}

/** How another document of its author can name it. @param {Item} document */
function addressesOf(document) {
  const identifiers = items(document.value.identifier).map(identifierToken);
  const all = [document.name, bundleOf(document), ...identifiers].filter((it) => it !== undefined);
  return all.map((it) => `${authorOf(document)} ${it}`);
}

/** The addresses that a document claims to replace. All versions of a document share the Composition's identifier. @param {Item} document */
function replacedBy(document) {
  const links = items(document.value.relatesTo).filter((it) => it?.code === "replaces");
  const all = links.flatMap((link) => {
    const identifiers = [link.targetIdentifier, link.targetReference?.identifier, ...items(document.value.identifier)];
    return [...texts(link, "targetReference.reference"), ...identifiers.flatMap((it) => identifierToken(it) ?? [])];
  });
  return all.map((it) => `${authorOf(document)} ${it}`);
}

/** @param {Fact} fact @param {Fhir} row of a List */
function addFlag(fact, row) {
  const said = [conceptName(row.flag).toLowerCase(), ...codesOf(row.flag).map(token)];
  if (said[0]) fact.remark((w) => w.say("marked in a list as {0}", conceptName(row.flag, w)));
  if (row.deleted === true) fact.end((w) => w.say("removed from a list"));
  else if (said.some((it) => ENDING_FLAGS.includes(it))) fact.end();
}

/** @param {Fact} fact @param {number} now */
function addVisit(fact, now) {
  const { resource, writer, plain } = fact;
  const linked = writer.resolve(resource.encounter ?? resource.context);
  const visit = linked?.resourceType === "Encounter" && linked.status !== "entered-in-error" ? linked : undefined;
  const [start, end] = [word(visit?.period?.start), word(visit?.period?.end)];
  const isOver = visit?.status === "finished" || (lastSecond(whenOf(end)) ?? now) < now;
  const categories = texts(resource, "category.coding.code");
  const isForWard = categories.includes("inpatient");
  // An order of a stay that has no category may also be a prescription at discharge.
  const mayBeForWard =
    fact.type === "MedicationRequest" &&
    WARD_CLASSES.includes(visit?.class?.code) &&
    !categories.some((it) => HOME_CATEGORIES.includes(it));
  fact.isOfWard = ["MedicationRequest", "MedicationStatement"].includes(fact.type) && (isForWard || mayBeForWard);
  if (fact.isOfWard) {
    if (isOver && end) fact.remark((w) => stayRemark(w.date(day(end)), isForWard, w));
    else fact.remark((w) => w.say("from a hospital stay"));
    if (isOver && isForWard) fact.end();
    else if (isOver && fact.mayApply) plain.phase = "unknown";
    return;
  }
  const isDiagnosis = categories.includes("encounter-diagnosis") && !categories.includes("problem-list-item");
  const isPastDiagnosis = fact.topic === "Problem" && isDiagnosis && isOver && !fact.status && fact.mayApply;
  if (isPastDiagnosis) fact.end();
  const isUndated = !plain.date && !fact.origins[0].source.date;
  if (!whenOf(start) || !(isUndated || isPastDiagnosis)) return;
  fact.remark((w) => w.say("from a visit on {0}", w.date(day(start))));
  // Results and drugs are put in order by their dates, and a visit can last for weeks.
  if (isUndated && !["Result", "VitalSign", "Medication"].includes(fact.topic)) plain.date = start;
}

/** A prescription at discharge must not read as if it had ended with the stay. @param {string} end @param {boolean} isForWard @param {import("./wording.js").Wording} w */
const stayRemark = (end, isForWard, w) =>
  w.isDisplay && !isForWard
    ? w.say("prescribed in hospital or at discharge on {0}", end)
    : w.say("from a hospital stay that ended on {0}", end);

/** That a visit is over does not say that its diagnosis has resolved. @param {Fact} fact */
export const isOfPastVisit = (fact) => fact.topic === "Problem" && fact.hasLapsed && !fact.isReplaced && !fact.status;
