// A line graph of values over time. Positions are percentages, so that labels keep their size on any screen.

import { h, svg } from "./dom.js";
import { day, moment, t } from "./texts.js";

/** @typedef {{ at: number, value: number, isFlagged?: boolean }} Point `at` is in milliseconds since 1970 */
/** @typedef {{ label: string, unit?: string, points: Point[], low?: number, high?: number, dates?: [string, string] }} Plot `dates` label the first and the last point */
/** @typedef {{ points: Point[], ticks: number[], x(at: number): number, y(value: number): number }} Scale */

const DAY_MS = 86_400_000;
/** Above this number of points, only the flagged ones get a marker. */
const MARKERS_MAX = 60;

/** @param {Plot} plot with at least one point */
export function graph(plot) {
  const scale = scaleOf(plot);
  const { points, ticks, y } = scale;
  const [first, last] = [points[0], points[points.length - 1]];
  const [from, until] =
    plot.dates ?? [first, last].map(({ at }) => (last.at - first.at < DAY_MS ? moment : day)(at / 1000));
  const grid = ticks.map((it) => [
    svg("line", { class: "graph-grid", x1: 0, x2: "100%", y1: `${y(it)}%`, y2: `${y(it)}%` }),
    svg("text", { x: -8, y: `${y(it)}%`, dy: 4, "text-anchor": "end" }, `${it}`),
  ]);
  const description = t("Graph of {label} from {from} to {until}", { label: plot.label, from, until });
  const marked = points.filter((it) => it.isFlagged || points.length <= MARKERS_MAX);
  const range = band(plot, scale);
  return h(
    "figure",
    { class: "graph" },
    h(
      "figcaption",
      {},
      plot.label,
      plot.unit && ` (${plot.unit})`,
      range && ` · ${t("The reference range is shaded.")}`,
    ),
    svg(
      "svg",
      { role: "img", "aria-label": description },
      range,
      grid,
      line(scale),
      marked.map((it) => marker(it, scale, 4)),
      svg("text", { x: -40, y: "100%", dy: 22 }, from),
      svg("text", { x: "100%", y: "100%", dy: 22, "text-anchor": "end" }, until),
    ),
  );
}

/** The same in one line of a list, without labels. @param {Plot} plot */
export function sparkline(plot) {
  const scale = scaleOf(plot);
  const last = marker(scale.points[scale.points.length - 1], scale, 3);
  return svg("svg", { class: "sparkline", "aria-hidden": "true" }, band(plot, scale), line(scale), last);
}

/** @param {Plot} plot @returns {Scale} */
function scaleOf({ points: given, low, high }) {
  const points = [...given].sort((a, b) => a.at - b.at);
  const values = [...points.map((it) => it.value), low ?? [], high ?? []].flat().sort((a, b) => a - b);
  const ticks = ticksAround(values[0], values[values.length - 1]);
  const [bottom, top] = [ticks[0], ticks[ticks.length - 1]];
  const span = points[points.length - 1].at - points[0].at;
  return {
    points,
    ticks,
    x: (at) => (span ? 2 + (96 * (at - points[0].at)) / span : 50),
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

/** @param {Plot} plot @param {Scale} scale */
function band({ low, high }, { y }) {
  const [top, bottom] = [high === undefined ? 0 : y(high), low === undefined ? 100 : y(low)];
  if ((low ?? high) === undefined || bottom < top) return undefined;
  return svg("rect", { class: "graph-range", width: "100%", y: `${top}%`, height: `${bottom - top}%` });
}

/** @param {Scale} scale */
function line({ points, x, y }) {
  const path = points.map((it) => `${x(it.at).toFixed(2)},${y(it.value).toFixed(2)}`).join(" ");
  const drawn = svg("polyline", {
    class: "graph-line",
    points: path,
    fill: "none",
    "vector-effect": "non-scaling-stroke",
  });
  return svg("svg", { viewBox: "0 0 100 100", preserveAspectRatio: "none", "aria-hidden": "true" }, drawn);
}

/** @param {Point} point @param {Scale} scale @param {number} r */
const marker = ({ at, value, isFlagged }, { x, y }, r) =>
  svg("circle", { class: isFlagged ? "graph-flagged" : "graph-point", cx: `${x(at)}%`, cy: `${y(value)}%`, r });
