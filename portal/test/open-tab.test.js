// A tab stays open for weeks, so what it remembers of the pages that it has shown must not add up.

import assert from "node:assert/strict";
import { resolveObjectURL } from "node:buffer";
import { getEventListeners } from "node:events";
import { test } from "node:test";

/** As much of an element as these modules use. */
class Element extends EventTarget {
  /** @type {Record<string, string>} */
  attributes = {};
  /** @param {string} name @param {string} value */
  setAttribute(name, value) {
    this.attributes[name] = value;
  }
  append() {}
  replaceChildren() {}
  replaceWith() {}
}

const tab = new EventTarget();
Object.assign(globalThis, {
  addEventListener: tab.addEventListener.bind(tab),
  // No draft is saved.
  window: { setTimeout: () => 0 },
  localStorage: { getItem: () => "en" },
  document: { createElement: () => new Element(), documentElement: { lang: "en" } },
});
// Newer versions of Node have a navigator that cannot be assigned to.
Object.defineProperty(globalThis, "navigator", { value: { languages: ["en"] } });
const { Drafts } = await import("../web/app/entries/drafts.js");
const { viewer } = await import("../web/app/files.js");

const isHeldBack = () => !tab.dispatchEvent(new Event("beforeunload", { cancelable: true }));

test("the drafts of charts opened long ago are forgotten, unless they are not saved", () => {
  const me = { mark: "sign-in" };
  const saved = Drafts.of(me, "saved");
  const unsaved = Drafts.of(me, "unsaved");
  assert.equal(isHeldBack(), false);
  unsaved.set("note", { text: "half a sentence" });
  for (let chart = 0; chart < 200; chart++) Drafts.of(me, `patient-${chart}`);

  assert.equal(getEventListeners(tab, "beforeunload").length, 1);
  assert.equal(isHeldBack(), true);
  assert.equal(Drafts.of(me, "unsaved"), unsaved);
  assert.notEqual(Drafts.of(me, "saved"), saved);
});

test("an image that the browser cannot show is released", () => {
  const image = viewer(Uint8Array.of(0xff, 0xd8, 0xff), "A scan");
  assert.ok(resolveObjectURL(image.attributes.src));
  image.dispatchEvent(new Event("error"));
  assert.equal(resolveObjectURL(image.attributes.src), undefined);
});
