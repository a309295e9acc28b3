// What holds at the end of a story. It follows from the events alone.

/** @import { Event } from "./story.js" */

const BEGINS = ["start", "change", "restart", "running-course", "allergy"];
const ENDS = ["stop", "resolution", "refutation"];
const MEASURES = ["result", "correction", "susceptibility", "isolate"];

/**
 * Each current drug and allergy, and each test that has a valid result, with the event that gives its dose or value.
 * @param {Event[]} events The oldest first. @returns {Map<import("./vocabulary.js").Item, Event>}
 */
export function truthOf(events) {
  const [current, samples] = [new Map(), new Map()];
  for (const event of events) {
    const sample = `${event.item?.code} ${event.sampled}`;
    if (BEGINS.includes(event.kind)) current.set(event.item, event);
    if (ENDS.includes(event.kind)) current.delete(event.item);
    if (MEASURES.includes(event.kind)) samples.set(sample, event);
    if (event.kind === "retraction") samples.delete(sample);
  }
  for (const it of [...samples.values()].sort((a, b) => a.sampled - b.sampled)) current.set(it.item, it);
  return current;
}
