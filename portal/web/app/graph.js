// Graphs of values over time. Positions are percentages, so that labels keep their size on any screen.

import { filled, h, svg } from "./dom.js";
import { labelled, periodsOf, scaleOf } from "./graph/scale.js";
import { day, locale, moment, t } from "./texts.js";

/** @import { Scale } from "./graph/scale.js" */
/** @typedef {{ at: number, value: number, comparator?: string, isFlagged?: boolean }} Point `at` is in milliseconds since 1970 */
/** @typedef {{ unit?: string, points: Point[], low?: number, high?: number }} Line with at least one point, the oldest first */
/** @typedef {{ at: number, day: string, text: string, isDrawn: boolean }} Newest the newest result, which may have no number */
/** @typedef {{ label: string, lines: Line[], newest?: Newest }} Plot */

const DAY_MS = 86_400_000;
/** Above this number of points, only those that are flagged or labelled get a marker. */
const MARKERS_MAX = 60;
/** By their length in days. @type {Record<number, string>} */
const PERIODS = { 1: t("1 day"), 7: t("1 week"), 92: t("3 months"), 366: t("1 year"), 1827: t("5 years") };
const NUMBER = new Intl.NumberFormat(locale, { maximumSignificantDigits: 6, useGrouping: false });

/** Each unit has an axis of its own, and all share the time axis. A period ends with the newest result. @param {Plot} plot */
export function graph(plot) {
  const { label, lines, newest } = plot;
  const times = lines.flatMap((line) => line.points.map((it) => it.at)).sort((a, b) => a - b);
  const end = newest?.at ?? times[times.length - 1];
  const drawn = h("div", {});
  const show = (/** @type {number} */ days) => {
    for (const it of buttons) it.ariaPressed = `${Number(it.value) === days}`;
    filled(drawn, panels(plot, times.find((it) => it >= end - days * DAY_MS) ?? end, end));
  };
  const buttons = [...periodsOf(times, end, Object.keys(PERIODS).map(Number)), Number.POSITIVE_INFINITY].map((days) =>
    h("button", { type: "button", value: days, click: () => show(days) }, PERIODS[days] ?? t("All")),
  );
  show(Number.POSITIVE_INFINITY);
  return h(
    "figure",
    { class: "graph" },
    h(
      "figcaption",
      {},
      label,
      newest && h("strong", {}, t("Newest: {value}, {day}", { value: newest.text, day: newest.day })),
    ),
    buttons.length > 1 && h("div", { class: "periods", role: "group", "aria-label": t("Period") }, buttons),
    drawn,
  );
}

/** @param {Plot} plot @param {number} start @param {number} end */
function panels({ label, lines, newest }, start, end) {
  const within = lines
    .map((line) => ({ ...line, points: line.points.filter((it) => it.at >= start) }))
    .filter((it) => it.points.length);
  const units = [...new Set(within.map((it) => it.unit))];
  const [from, until] = [start, end].map((at) => (end - start < DAY_MS ? moment : day)(at / 1000));
  return units.flatMap((unit, at) => {
    const own = within.filter((it) => it.unit === unit);
    const scale = scaleOf(own, start, end);
    const range = band(own, scale);
    const notes = [
      at > 0 ? t("Results in another unit: {unit}", { unit: unit || "–" }) : unit,
      range && t("The reference range is shaded."),
    ];
    const picture = svg(
      "svg",
      { role: "img", "aria-label": t("Graph of {label} from {from} to {until}", { label, from, until }) },
      range,
      grid(scale),
      own.flatMap((it) => [line(it, scale), ...markers(it, scale)]),
      newest && (at > 0 || !newest.isDrawn) && elsewhere(newest),
      svg("text", { x: -32, y: "100%", dy: 22 }, from),
      svg("text", { x: "100%", y: "100%", dy: 22, "text-anchor": "end" }, until),
    );
    return [h("small", {}, notes.filter(Boolean).join(" · ")), picture];
  });
}

/** The same in one line of a list, without labels. Nothing unless it ends with the newest result. @param {Plot} plot */
export function sparkline({ lines, newest }) {
  const own = lines.filter((it) => it.unit === lines[0].unit);
  const { points } = own[0];
  const last = points[points.length - 1];
  if (!newest?.isDrawn || points.length < 2) return undefined;
  const scale = scaleOf(own, points[0].at, last.at);
  return svg(
    "svg",
    { class: "sparkline", "aria-hidden": "true" },
    band(own, scale),
    own.map((it) => line(it, scale)),
    marker(last, scale, 3),
  );
}

/** @param {Scale} scale */
const grid = ({ ticks, y }) =>
  ticks.flatMap((it) => [
    svg("line", { class: "graph-grid", x1: 0, x2: "100%", y1: `${y(it)}%`, y2: `${y(it)}%` }),
    svg("text", { x: -8, y: `${y(it)}%`, dy: 4, "text-anchor": "end" }, NUMBER.format(it)),
  ]);

/** Only a single line has its range drawn. @param {Line[]} lines @param {Scale} scale */
function band([{ low, high }, other], { y }) {
  const [top, bottom] = [high === undefined ? 0 : y(high), low === undefined ? 100 : y(low)];
  if (other || (low ?? high) === undefined || bottom < top) return undefined;
  return svg("rect", { class: "graph-range", width: "100%", y: `${top}%`, height: `${bottom - top}%` });
}

/** @param {Line} line @param {Scale} scale */
function line({ points }, { x, y }) {
  const path = points.map((it) => `${x(it.at).toFixed(2)},${y(it.value).toFixed(2)}`).join(" ");
  const drawn = svg("polyline", {
    class: "graph-line",
    points: path,
    fill: "none",
    "vector-effect": "non-scaling-stroke",
  });
  return svg("svg", { viewBox: "0 0 100 100", preserveAspectRatio: "none", "aria-hidden": "true" }, drawn);
}

/** @param {Line} line @param {Scale} scale */
function markers({ points }, scale) {
  const named = labelled(points, scale);
  const label = (/** @type {Point} */ { at, value, comparator = "" }) =>
    svg(
      "text",
      { class: "graph-value", x: `${scale.x(at)}%`, y: `${scale.y(value)}%`, dy: -11, "text-anchor": "middle" },
      comparator + NUMBER.format(value),
    );
  const marked = points.filter(
    (it) => it.isFlagged || it.comparator || points.length <= MARKERS_MAX || named.includes(it),
  );
  return [...marked.map((it) => marker(it, scale, 4)), ...named.map(label)];
}

/** A value beyond what the laboratory can measure is a triangle that points that way. @param {Point} point @param {Scale} scale @param {number} r */
function marker({ at, value, comparator, isFlagged }, { x, y }, r) {
  const [kind, cx, cy] = [isFlagged ? "graph-flagged" : "graph-point", `${x(at)}%`, `${y(value)}%`];
  if (!comparator) return svg("circle", { class: kind, cx, cy, r });
  const tip = /[>≥]/.test(comparator) ? -2 * r : 2 * r;
  const triangle = svg("path", { class: kind, d: `M${-1.5 * r} ${-tip / 3}H${1.5 * r}L0 ${tip}z` });
  return svg("svg", { x: cx, y: cy, overflow: "visible", "aria-hidden": "true" }, triangle);
}

/** Marks the day of a newest result that has no place on this axis. @param {Newest} newest */
const elsewhere = ({ text }) => [
  svg("line", { class: "graph-elsewhere", x1: "96%", x2: "96%", y1: 0, y2: "100%" }),
  svg(
    "text",
    { class: "graph-value", x: "96%", dx: -6, dy: -4, "text-anchor": "end" },
    t("Newest: {value}", { value: text.length > 24 ? `${text.slice(0, 23)}…` : text }),
  ),
];
