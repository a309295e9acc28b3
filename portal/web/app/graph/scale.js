// Where a graph puts its points, which of them get a label, and which periods it offers.

/** @import { Line, Point } from "../graph.js" */
/** @typedef {{ ticks: number[], x(at: number): number, y(value: number): number }} Scale in percent */

const DAY_MS = 86_400_000;
/** The room that a label needs on a phone, in percent. */
const [LABEL_WIDTH, LABEL_HEIGHT] = [14, 12];

/** @param {Line[]} lines @param {number} start @param {number} end @returns {Scale} */
export function scaleOf(lines, start, end) {
  const values = lines
    .flatMap(({ points, low, high }) => [...points.map((it) => it.value), low ?? [], high ?? []].flat())
    .sort((a, b) => a - b);
  const ticks = ticksAround(values[0], values[values.length - 1]);
  const [bottom, top] = [ticks[0], ticks[ticks.length - 1]];
  return {
    ticks,
    x: (at) => (end > start ? 4 + (92 * (at - start)) / (end - start) : 96),
    y: (value) => (100 * (top - value)) / (top - bottom),
  };
}

/** Round numbers that enclose both values. The axis spans at least a tenth of them, so that noise looks flat. @param {number} min @param {number} max */
function ticksAround(min, max) {
  const span = Math.max(max - min, Math.abs(max) / 10) || 1;
  const power = 10 ** Math.floor(Math.log10(span / 4));
  const step = power * ([1, 2, 5].find((it) => it * power >= span / 4) ?? 10);
  const margin = (span - (max - min)) / 2 + step / 10;
  const first = Math.floor((min >= 0 ? Math.max(0, min - margin) : min - margin) / step);
  const length = Math.ceil((max + margin) / step) - first + 1;
  return Array.from({ length }, (_, at) => Number(((first + at) * step).toPrecision(12)));
}

/** The newest point, and then as many as have room: first the extremes and those such as "<20". @param {Point[]} points the oldest first @param {Scale} scale */
export function labelled(points, { x, y }) {
  const byValue = points.toSorted((a, b) => a.value - b.value);
  const first = [points[points.length - 1], byValue[byValue.length - 1], byValue[0]];
  const others = points.length <= 100 / LABEL_WIDTH + 5 ? points : [];
  /** @type {Point[]} */
  const chosen = [];
  for (const point of [...first, ...points.filter((it) => it.comparator), ...others]) {
    const isNear = (/** @type {Point} */ it) =>
      Math.abs(x(it.at) - x(point.at)) < LABEL_WIDTH && Math.abs(y(it.value) - y(point.value)) < LABEL_HEIGHT;
    if (!chosen.some(isNear)) chosen.push(point);
  }
  return chosen;
}

/** Those that show at least two times, more than a shorter one, and not all. @param {number[]} times @param {number} end @param {number[]} days the shortest first */
export function periodsOf(times, end, days) {
  const distinct = [...new Set(times)];
  const counts = days.map((length) => distinct.filter((it) => it >= end - length * DAY_MS).length);
  return days.filter((_, at) => counts[at] > Math.max(1, counts[at - 1] ?? 0) && counts[at] < distinct.length);
}
