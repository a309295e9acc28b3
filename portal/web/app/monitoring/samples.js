// Reads a device's batch from a FHIR Observation. A batch that is not understood completely is not shown at all.

import { list, object, text } from "../../../../sdk/javascript/src/formats/json.js";

/** @import { Json } from "../sdk.js" */
/** @typedef {{ from: number, to: number, samples: number }} Anchor times in milliseconds since 1970 */
/** @typedef {{ at: number, value?: number, mark?: string }} Sample without a value, `mark` is E (error), L (below) or U (above the device's range) */
/** @typedef {{ system: string, code: string, name: string, unit: string, samples: Sample[] }} Series */

const DECIMAL = /^[+-]?\d+(\.\d+)?([eE][+-]?\d+)?$/;

/** @param {unknown} content @param {Anchor} anchor @returns {Series[] | undefined} */
export function seriesIn(content, anchor) {
  const whole = object(content);
  if (whole.resourceType !== "Observation" || whole.modifierExtension) return undefined;
  if (["entered-in-error", "cancelled"].includes(text(whole.status))) return undefined;
  const hasValue = Object.keys(whole).some((it) => it.startsWith("value"));
  const parts = [...(hasValue ? [whole] : []), ...list(whole.component)];
  const series = parts.flatMap((it) => seriesOf(it, anchor) ?? []);
  const count = series.reduce((sum, it) => sum + it.samples.length, 0);
  return series.length === parts.length && count === anchor.samples ? series : undefined;
}

/** @param {Json} part @param {Anchor} anchor @returns {Series | undefined} */
function seriesOf(part, { from, to }) {
  const sampled = object(part.valueSampledData);
  const quantity = object(part.valueQuantity ?? sampled.origin);
  if (typeof quantity.value !== "number" || quantity.comparator || part.modifierExtension) return undefined;
  /** @type {Sample[] | undefined} */
  const samples = part.valueQuantity ? [{ at: from, value: quantity.value }] : decoded(sampled, quantity.value, from);
  if (!samples?.every((it) => it.at <= to && (it.mark || Number.isFinite(it.value)))) return undefined;
  const concept = object(part.code);
  const { system, code, display } = object(list(concept.coding)[0]);
  return {
    system: text(system),
    code: text(code),
    name: text(concept.text ?? display),
    unit: text(quantity.unit ?? quantity.code),
    samples,
  };
}

/** @param {Json} sampled @param {number} origin @param {number} from */
function decoded({ data, period, dimensions, factor = 1 }, origin, from) {
  if (dimensions !== 1 || typeof period !== "number" || period <= 0 || typeof factor !== "number") return undefined;
  return text(data)
    .trim()
    .split(/\s+/)
    .map((word, index) => {
      const at = from + index * period;
      if (/^[ELU]$/.test(word)) return { at, mark: word };
      return { at, value: DECIMAL.test(word) ? Number((origin + factor * Number(word)).toPrecision(12)) : Number.NaN };
    });
}

/** Keeps the lowest, the highest and the flagged points of each stretch, so that no peak is lost. @template {{ value: number, isFlagged?: boolean }} P @param {P[]} points @param {number} stretches */
export function thinned(points, stretches) {
  const size = Math.ceil(points.length / stretches);
  const kept = [];
  for (let start = 0; start < points.length; start += size) {
    const some = points.slice(start, start + size);
    const sorted = some.toSorted((a, b) => a.value - b.value);
    kept.push(...some.filter((it) => it.isFlagged || it === sorted[0] || it === sorted.at(-1)));
  }
  return kept;
}
