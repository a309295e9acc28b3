// Reading a device's batch.

import assert from "node:assert/strict";
import { test } from "node:test";
import { seriesIn, thinned } from "../web/app/monitoring/samples.js";

const ANCHOR = { from: 1000, to: 1020, samples: 2 };
const read = (fields) => seriesIn({ resourceType: "Observation", ...fields }, ANCHOR);
const sampled = (change) => ({
  valueSampledData: { origin: { value: 30 }, period: 10, dimensions: 1, data: "1 2", ...change },
});

test("origin and factor are applied, and a mark is not a number", () => {
  assert.deepEqual(read(sampled({ factor: 0.1, data: "71 U" }))[0].samples, [
    { at: 1000, value: 37.1 },
    { at: 1010, mark: "U" },
  ]);
});

test("each component is a series", () => {
  const component = [120, 80].map((value) => ({ valueQuantity: { value, unit: "mmHg" } }));
  assert.deepEqual(
    read({ component }).map((it) => it.samples[0].value),
    [120, 80],
  );
  component[0].valueQuantity.comparator = ">";
  assert.equal(read({ component }), undefined);
});

test("a batch that is malformed, withdrawn or at odds with its anchor is not shown", () => {
  const data = ["1", "1 2 3", "1 0x10", "1 1e999", ""].map((it) => ({ data: it }));
  for (const change of [...data, { dimensions: 2 }, { period: 21 }, { period: -1 }, { origin: {} }, { factor: "2" }])
    assert.equal(read(sampled(change)), undefined, JSON.stringify(change));
  assert.equal(read({ ...sampled(), status: "entered-in-error" }), undefined);
  assert.equal(seriesIn(null, ANCHOR), undefined);
});

test("thinning keeps peaks and flagged readings", () => {
  const points = Array.from({ length: 10_000 }, (_, at) => ({
    value: { 17: 200, 18: 20 }[at] ?? 70,
    isFlagged: at === 19,
  }));
  const kept = thinned(points, 10);
  assert.deepEqual(kept.slice(0, 3), points.slice(17, 20));
  assert.equal(kept.length, 21);
});
