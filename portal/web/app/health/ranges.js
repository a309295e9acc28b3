// Reference ranges in plain words, one line for each.

import { at, isObject, items, texts } from "../../../../sdk/javascript/src/care/values.js";
import { t } from "../texts.js";
import { nameOf } from "./contacts.js";
import { plainRange } from "./plain.js";

/** @import { Fhir } from "../sdk/care.js" */
/** @import { Words } from "./doses.js" */

const NORMAL = /^(normal|reference|normal range|reference range|normbereich|referenzbereich)$/i;
const NAMES_A_RANGE = /^\D{1,40}(range|bereich)$/i;
const BOUNDS_AND_UNIT = /^((?:\d[\d.,]* ?)?[-–] ?\d[\d.,]*) ?([\p{L}%×]\S*)$/u;

/** @param {Fhir} part an Observation or a component @param {Words} words */
export const rangeLines = (part, words) => items(part?.referenceRange).map((range) => rangeLine(range, words));

/** @param {string} text */
const numbersIn = (text) => (text.match(/\d+([.,]\d+)?/g) ?? []).map((number) => Number(number.replace(",", ".")));

/** A range of another kind than "normal" is labelled with that kind. @param {Fhir} range @param {Words} words */
function rangeLine(range, words) {
  if (!isObject(range) || range.modifierExtension) return t("Range: {range}", { range: words.value(range) });
  const span = plainRange(words.value({ low: range.low, high: range.high }));
  const text = plainRange(words.value(range.text));
  const isNormal = texts(range, "type.coding.code").includes("normal");
  const type = isNormal ? "" : nameOf(range.type) || words.value(range.type);
  const isLabel = span !== "" && (NAMES_A_RANGE.test(text) || NORMAL.test(text));
  const kind = [type, isLabel ? text : ""].find((name) => name && !NORMAL.test(name));
  const numbers = numbersIn(text);
  const isRepeat = numbers.length > 0 && `${numbers}` === `${numbersIn(span)}` && !/\p{L}{5}/u.test(text);
  // Bounds without a unit can come with a text that repeats them and adds the unit.
  const [, bounds = "", unit] = BOUNDS_AND_UNIT.exec(text) ?? [];
  const addsUnit = !isRepeat && /\d$/.test(span) && bounds !== "" && `${numbersIn(bounds)}` === `${numbersIn(span)}`;
  const parts = [
    addsUnit ? `${span} ${unit}` : span,
    !isLabel && !isRepeat && !addsUnit && text.replace(/^(\d[\d.,]*) ?- ?(?=\d[\d.,]*( |$))/, "$1–"),
    ...at(range, "appliesTo").map((group) => nameOf(group) || words.value(group)),
    range.age && t("age {range}", { range: plainRange(words.value(range.age)) }),
  ];
  const whole = parts.filter(Boolean).join(" · ");
  return kind ? `${kind}: ${whole}` : t("Range: {range}", { range: whole });
}
