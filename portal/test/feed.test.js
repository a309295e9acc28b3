// The feed's rule: what is news, what is a task, and what happens when a source fails.

import assert from "node:assert/strict";
import { test } from "node:test";
import { badgesOf, collect, markOf, rowsOf } from "../web/app/feed/items.js";
import { decodeMarks, MARKS_MAX, noveltyOf, withMarks } from "../web/app/feed/marks.js";

const seenOf = (...marks) => decodeMarks(withMarks(undefined, marks));
const source = (name, ...items) => ({ name, read: async () => items });

test("something is news again when it changes, but not when only its record or its language does", () => {
  const seen = seenOf({ id: "warfarin", state: "5 mg daily", storedAs: "v1" });
  assert.equal(noveltyOf(seen, { id: "warfarin", state: "5 mg daily", storedAs: "v2" }), "seen");
  assert.equal(noveltyOf(seen, { id: "warfarin", state: "5 mg täglich", storedAs: "v1" }), "seen");
  assert.equal(noveltyOf(seen, { id: "warfarin", state: "3 mg daily", storedAs: "v2" }), "changed");
  assert.equal(noveltyOf(seen, { id: "aspirin", state: "5 mg daily", storedAs: "v1" }), "new");
});

test("a dose that changes back is news", () => {
  const [first, second, third] = ["5 mg", "3 mg", "5 mg"].map((state, version) => ({
    id: "warfarin",
    state,
    storedAs: `${version}`,
  }));
  assert.equal(noveltyOf(seenOf(first, second), third), "changed");
});

test("a full store fits into one private value, tells its marks apart, and forgets the oldest", () => {
  const mark = (number) => ({ id: `Observation/${number}`, state: "final" });
  const marks = Array.from({ length: MARKS_MAX + 1 }, (_, number) => mark(number));
  const stored = withMarks(undefined, marks);
  assert.ok(JSON.stringify({ name: "seen-news", value: stored }).length < (512 << 10) - 64);
  const seen = decodeMarks(stored);
  assert.equal(seen.size, MARKS_MAX);
  assert.deepEqual(
    marks.filter((one) => noveltyOf(seen, one) !== "seen"),
    [marks[0]],
  );
  assert.ok(marks.every((_, number) => noveltyOf(seen, mark(-1 - number)) === "new"));
});

test("news leaves when it is seen, and a task stays", async () => {
  const items = [
    { id: "bill", title: "You owe" },
    { id: "letter", title: "A letter", state: "1" },
  ];
  const before = await collect([source("all", ...items)], {}, seenOf());
  assert.deepEqual([before.tasks, before.news], [[items[0]], [items[1]]]);
  const after = await collect([source("all", ...items)], {}, seenOf(...items.map(markOf)));
  assert.deepEqual([after.tasks, after.news], [[items[0]], []]);
});

test("a source that fails or reads only a part is named, and the others are still shown", async () => {
  const failing = { name: "failing", read: () => Promise.reject(new Error("down")) };
  const partial = {
    name: "partial",
    read: async ({ markIncomplete }) => {
      markIncomplete();
      return [{ id: "one" }];
    },
  };
  const feed = await collect([failing, partial, source("whole", { id: "two" })], {}, seenOf());
  assert.deepEqual(feed.unread, [failing, partial]);
  assert.deepEqual(
    feed.tasks.map(({ id }) => id),
    ["one", "two"],
  );
});

test("urgent items come first, and a badge counts rows", async () => {
  const group = { href: "#/health/results", title: (names) => `${names.length} tests` };
  const results = ["Sodium", "Sodium", "Urea"].map((title, id) => ({
    id: `${id}`,
    title,
    state: "",
    menu: "health",
    group,
  }));
  const urgent = { id: "emergency", title: "Emergency access", state: "", isUrgent: true, menu: "sharing" };
  const feed = await collect([source("chart", ...results), source("sharing", urgent)], {}, seenOf());
  assert.deepEqual(
    rowsOf(feed.news).map(({ title }) => title),
    ["Emergency access", "2 tests"],
  );
  assert.deepEqual(
    [...badgesOf(feed)],
    [
      ["sharing", 1],
      ["health", 1],
    ],
  );
});
