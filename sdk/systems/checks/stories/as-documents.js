// A story as C-CDA documents: a summary of all that is known after some of its events, and letters that are replaced later.

import { stamp } from "./as-messages.js";

/** @import { Chance } from "./chance.js" */
/** @import { Event } from "./story.js" */

const SYSTEMS = { drug: "2.16.840.1.113883.6.88", allergy: "2.16.840.1.113883.6.96", result: "2.16.840.1.113883.6.1" };
const SECTIONS = { drug: "10160-0", allergy: "48765-2", result: "30954-2", ward: "29549-3" };

/** @param {Event} event @param {string} name */
const code = ({ item }, name = item?.names[0] ?? "") =>
  `<code code="${item?.code}" codeSystem="${SYSTEMS[item?.topic ?? "drug"]}" displayName="${name}"/>`;
/** @param {number} start @param {number} [end] */
const period = (start, end) =>
  `<effectiveTime xsi:type="IVL_TS"><low value="${stamp(start)}"/><high ${end === undefined ? 'nullFlavor="UNK"' : `value="${stamp(end)}"`}/></effectiveTime>`;

/** All drugs have one id, as some vendors write them. @param {Event} event @param {number} [end] @param {string} [name] */
const drug = (event, end, name) => `<substanceAdministration moodCode="EVN"><id root="2.999.3"/>
  <statusCode code="${end === undefined ? "active" : "completed"}"/>${period(event.day, end)}<doseQuantity value="${event.value}" unit="mg"/>
  <consumable><manufacturedProduct><manufacturedMaterial>${code(event, name)}</manufacturedMaterial></manufacturedProduct></consumable>
  </substanceAdministration>`;

/** @param {Event} event @param {Event} [ending] */
function allergy(event, ending) {
  const end = ending?.kind === "resolution" ? ending.day : undefined;
  return `<act moodCode="EVN"><statusCode code="${end ? "completed" : "active"}"/><entryRelationship typeCode="SUBJ">
    <observation moodCode="EVN" negationInd="${ending?.kind === "refutation"}">${period(event.day, end)}<value xsi:type="CD" code="419199007"/>
    <participant typeCode="CSM"><participantRole><playingEntity>${code(event)}</playingEntity></participantRole></participant>
    </observation></entryRelationship></act>`;
}

/** @param {Event} event @param {string} status @param {string} inner */
function observation(event, status, inner = "") {
  const { item, value, day, sampled = day } = event;
  const shown = item?.units
    ? `<value xsi:type="PQ" value="${value}" unit="${item.units[0]}"/>`
    : `<value xsi:type="ST">${value}</value>`;
  return `<observation moodCode="EVN"><id root="2.999.4" extension="${sampled}"/>${code(event)}<statusCode code="${status}"/>
    <effectiveTime value="${stamp(sampled)}"/>${shown}${value === item?.critical ? '<interpretationCode code="HH"/>' : ""}
    ${inner && `<entryRelationship typeCode="COMP">${inner}</entryRelationship>`}</observation>`;
}

/** @param {Event} event @param {Event[]} later */
function result(event, later) {
  const ofSample = later.filter((other) => other.sampled === event.sampled);
  const change = ofSample.findLast((other) => other.item === event.item);
  const susceptibility = ofSample.find((other) => other.kind === "susceptibility");
  const value = change?.kind === "correction" ? change.value : event.value;
  const status = change?.kind === "retraction" ? "nullified" : "completed";
  const own = observation({ ...event, value }, status, susceptibility && observation(susceptibility, "completed"));
  const cluster = `<organizer classCode="CLUSTER"><code displayName="${event.organism}"/><statusCode code="completed"/><component>${own}</component></organizer>`;
  return `<organizer moodCode="EVN"><code displayName="Panel"/><statusCode code="completed"/><component>${event.kind === "isolate" ? cluster : own}</component></organizer>`;
}

/** The statements of each section after some events. @param {Event[]} events */
function statements(events) {
  /** @type {Record<string, string[]>} */
  const sections = { drug: [], allergy: [], result: [], ward: [] };
  for (const [at, event] of events.entries()) {
    const later = events.slice(at + 1);
    const next = later.find((other) => other.item === event.item && !["ward-order", "other-form"].includes(other.kind));
    if (["start", "change", "restart"].includes(event.kind)) sections.drug.push(drug(event, next?.day));
    if (event.until) sections.drug.push(drug(event, event.until));
    if (event.kind === "other-form") sections.drug.push(drug(event, event.day, `${event.item?.names[0]} eye drops`));
    if (event.kind === "ward-order") sections.ward.push(drug(event));
    if (event.kind === "allergy") sections.allergy.push(allergy(event, next));
    if (event.kind === "result" || event.kind === "isolate") sections.result.push(result(event, later));
  }
  return sections;
}

/** @param {{ number: string, day: number, type?: string, head?: string }} about @param {Record<string, string[]>} sections */
function document({ number, day, type = "34133-9", head = "" }, sections) {
  const body = Object.entries(SECTIONS).map(([topic, loinc]) => {
    const entries = (sections[topic] ?? []).map((statement) => `<entry>${statement}</entry>`).join("");
    return `<component><section${entries ? "" : ' nullFlavor="NI"'}><code code="${loinc}"/><title>${topic}</title>${entries}</section></component>`;
  });
  return `<?xml version="1.0"?><ClinicalDocument xmlns="urn:hl7-org:v3" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance">
    <id root="2.999.1" extension="${number}${day}"/><code code="${type}"/><title>Summary</title><effectiveTime value="${stamp(day)}"/>${head}
    <recordTarget><patientRole><id root="2.999.2" extension="${number}"/><patient><name><given>${number.endsWith("twin") ? "Sam" : "Pat"}</given>
    <family>Example</family></name><birthTime value="19610314"/></patient></patientRole></recordTarget>
    <component><structuredBody>${body.join("")}</structuredBody></component></ClinicalDocument>`;
}

/** The documents in the order of their events, some of them twice. @param {string} id @param {Event[]} story @param {Chance} dice @returns {string[]} */
export function asDocuments(id, story, dice) {
  const documents = [];
  for (const [at, event] of story.entries()) {
    const { kind, day, sampled } = event;
    const letter = { number: id, day, type: "18842-5" };
    const version = `<setId root="2.999.5" extension="${sampled}"/><versionNumber value="${kind === "withdrawal" ? 2 : 1}"/>`;
    const replaces = `<relatedDocument typeCode="RPLC"><parentDocument><id root="2.999.1" extension="${id}${sampled}"/></parentDocument></relatedDocument>`;
    if (kind === "listing") documents.push(document({ ...letter, head: version }, { drug: [drug(event)] }));
    if (kind === "withdrawal") documents.push(document({ ...letter, head: version }, {}));
    if (kind === "replacement") documents.push(document({ ...letter, head: replaces }, {}));
    if (kind === "twin") documents.push(document({ number: `${id}-twin`, day }, { allergy: [allergy(event)] }));
    if (at === story.length - 1 || dice.happens(0.25))
      documents.push(document({ number: id, day: day + 0.5 + at / 100 }, statements(story.slice(0, at + 1))));
  }
  return documents.flatMap((text) => (dice.happens(0.2) ? [text, text] : [text]));
}
