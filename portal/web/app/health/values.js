// A result's value, with its flag and its range.

import { h, svg } from "../dom.js";
import { t } from "../texts.js";
import { plainUnits, withoutRepeats, withoutSemanticTags } from "./plain.js";
import { rounded } from "./rounding.js";
import { flagOf } from "./tags.js";

/** @import { Component, Entry } from "./model.js" */

const RECENT_SECONDS = 30 * 86_400;
/** A longer text does not fit beside a name. */
export const SHORT_CHARS_MAX = 40;
/** LOINC and SNOMED CT codes, and names, of the systolic and the diastolic pressure. */
export const PRESSURES = [
  /^(8480-6|8459-0|8460-8|8461-6|271649006|72313002)$|^((bp|blood pressure|blutdruck)\W+)?s[iy]st[oó]l/i,
  /^(8462-4|8453-3|8454-1|8455-8|271650006|1091811000000102)$|^((bp|blood pressure|blutdruck)\W+)?diast[oó]l/i,
];

/** When it happened, or else when it was recorded. @param {Entry} entry */
export const dateOf = (entry) => entry.date ?? entry.sources.find((it) => it.date)?.date ?? "";

/** An old result that has just arrived is not news. One without a date may be. @param {Entry} entry @param {number} now seconds since 1970 */
export function isRecent(entry, now) {
  const times = [entry.date, ...entry.sources.map((it) => it.date)].map((it) => Date.parse(it ?? "")).filter(Boolean);
  if (!times.length) return true;
  // A culture is issued weeks after it was taken, but an export can also give old results today's date of issue.
  return times[0] > 1000 * (now - 6 * RECENT_SECONDS) && Math.max(...times) > 1000 * (now - RECENT_SECONDS);
}

/** The systolic and the diastolic component, if there is one of each and they can be written as a pair. @param {Entry} entry */
export function pressuresOf({ components = [], value }) {
  const pair = PRESSURES.map((pattern) =>
    components.filter(({ name, codes = [] }) => [name, ...codes.map((it) => it.code)].some((it) => pattern.test(it))),
  );
  const [upper, lower] = pair.map((found) => (found.length === 1 ? found[0].quantity : undefined));
  const isPair = upper && lower && upper.unit === lower.unit && !upper.comparator && !lower.comparator;
  return isPair && !value ? pair.flat() : [];
}

/** @param {string} text */
const plainText = (text) =>
  withoutRepeats(text).replace(/^(why there is no value|Grund für den fehlenden Wert)(?=: )/, () => t("No value"));

/** The number and its unit, or a text. @param {Entry | Component} measured @param {boolean} [isExact] */
function numberAndUnit({ value = "", shortValue, quantity, bounds }, isExact) {
  const [, number, unit = ""] = (quantity && /^([<>=]*-?[\d.,]+(?:e-?\d+)?)(?: (.*))?$/is.exec(value)) || [];
  if (!number) return [plainText(isExact ? value : (shortValue ?? value)), ""];
  return [isExact ? number : rounded(number, unit, bounds), plainUnits(unit)];
}

/** The same for an entry. Blood pressure reads "124/78". @param {Entry} entry */
export function headline(entry) {
  const pair = pressuresOf(entry);
  if (!pair.length) return numberAndUnit(entry);
  return [pair.map((it) => Math.round(Number(it.quantity?.value))).join("/"), plainUnits(pair[0].quantity?.unit ?? "")];
}

/** The value, and the same for each component. @param {Entry} entry @param {{ isExact?: boolean }} [how] `isExact` lists every component as it was sent */
export function readings(entry, { isExact } = {}) {
  const pair = isExact ? [] : pressuresOf(entry);
  const [number, unit] = isExact ? numberAndUnit(entry, true) : headline(entry);
  const flags = [
    flagOf(entry),
    ...pair.map((it) => it.isAbnormal && flagOf(it, it === pair[0] ? t("Systolic") : t("Diastolic"))),
  ];
  const isNumber = entry.quantity !== undefined || pair.length > 0;
  const own =
    (number || flags.some(Boolean)) &&
    h("span", { class: "reading" }, shown(number, unit, isNumber), flags, rangeOf(entry));
  const isShown = (/** @type {Component} */ it) => !pair.includes(it) && (isExact || !number || it.value || it.flag);
  return [own, ...(entry.components ?? []).filter(isShown).map((part) => componentReading(part, isExact))];
}

/** @param {string} value @param {string} unit @param {boolean} isNumber */
const shown = (value, unit, isNumber) =>
  h(
    "span",
    { class: value.length > SHORT_CHARS_MAX ? "value prose" : "value", dir: "auto" },
    isNumber ? h("strong", {}, value) : value,
    unit && ` ${unit}`,
    " ",
  );

/** @param {Component} part @param {boolean} [isExact] */
const partName = (part, isExact) =>
  part.hasOnlyCode && !isExact ? t("Value without a name") : withoutSemanticTags(part.name);

/** @param {Component} part @param {boolean} [isExact] */
function componentReading(part, isExact) {
  const [value, unit] = numberAndUnit(part, isExact);
  return h(
    "span",
    { class: "reading part" },
    h("span", { class: "faint" }, `${partName(part, isExact)}: `),
    shown(value, unit, part.quantity !== undefined),
    flagOf(part),
    rangeOf(part),
    h("small", {}, part.remark && plainText(part.remark)),
  );
}

/** @param {Entry | Component} measured */
const rangeOf = (measured) =>
  measured.range && h("small", { class: "range" }, rangeBar(measured), measured.rangeLines?.join("\n"));

/** The range takes the middle half of the bar. A value far outside stays at the bar's end. @param {Entry | Component} measured */
function rangeBar({ quantity, bounds: { low, high }, isAbnormal, critical }) {
  if (!quantity || quantity.comparator || (low ?? high) === undefined) return undefined;
  const [from, to] = [low ?? Math.min(0, 2 * Number(high)), high ?? Number(low) + Math.abs(Number(low))];
  if (!(from < to)) return undefined;
  const [left, right] = [low === undefined ? 0 : 25, high === undefined ? 100 : 75];
  const at = Math.max(2, Math.min(98, left + ((right - left) * (Number(quantity.value) - from)) / (to - from)));
  return svg(
    "svg",
    { class: "range-bar", "aria-hidden": "true" },
    svg("rect", { width: "100%", y: 3, height: 6, rx: 3 }),
    svg("rect", { class: "normal", x: `${left}%`, width: `${right - left}%`, y: 3, height: 6, rx: 3 }),
    svg("circle", { class: critical ? "danger" : isAbnormal ? "warn" : "", cx: `${at}%`, cy: 6, r: 5 }),
  );
}

/** The value in one line for an alert. It names each critical part that the headline does not show. @param {Entry} entry */
export function alertValue(entry) {
  const pair = pressuresOf(entry);
  const critical = (entry.components ?? []).filter((part) => part.critical && !pair.includes(part));
  const named = critical.map((part) => [`${partName(part)}:`, ...numberAndUnit(part)]);
  const texts = [headline(entry), ...named].map((words) => words.join(" ").trim());
  return texts.filter(Boolean).join(" · ");
}

/** 2 if a result or one of its parts is critical, 1 if it is abnormal, and otherwise 0. @param {Entry} entry */
export function gravityOf(entry) {
  const parts = [entry, ...(entry.components ?? [])];
  return parts.some((part) => part.critical) ? 2 : Number(parts.some((part) => part.isAbnormal));
}
