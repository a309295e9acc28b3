// JSON whose numbers keep their digits. In FHIR, 1.50 is more precise than 1.5.

import { jsonIn, object, text } from "./json.js";

/** @import { Json } from "./json.js" */

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
/** For each parsed object, the same object with its numbers as texts. @type {WeakMap<object, Json>} */
const sources = new WeakMap();

/** Like `JSON.parse`, but remembers how each number was written. @param {string} json @returns {unknown} */
export function parseExactly(json) {
  const value = JSON.parse(json);
  const open = [[value, jsonIn(json.replace(STRING_OR_NUMBER, (it) => (it[0] === '"' ? it : `"${it}"`)))]];
  for (const [parsed, source] of open) {
    if (!parsed || typeof parsed !== "object") continue;
    sources.set(parsed, object(source));
    for (const [name, it] of Object.entries(parsed)) open.push([it, object(source)[name]]);
  }
  return value;
}

/** The same, or nothing if it is not JSON. @param {string} json */
export const exactJsonIn = (json) => jsonIn(json, parseExactly);

/** Gives a copy the digits of its original. @param {Json} copy @param {unknown} original */
export function withDigitsOf(copy, original) {
  sources.set(copy, sources.get(object(original)) ?? {});
  return copy;
}

/** A member as text. A number has the digits with which it was written. @param {unknown} holder @param {string} name */
export function exactText(holder, name) {
  const [value, source] = [object(holder)[name], sources.get(object(holder))?.[name]];
  return text(Number(source) === value ? source : value);
}

/** Like `JSON.stringify` for plain data, with the digits that `parseExactly` has read. @param {unknown} value @returns {string} */
export function exactJson(value) {
  if (!value || typeof value !== "object") return JSON.stringify(value);
  const members = Object.entries(value).flatMap(([name, it]) => {
    if (it === undefined) return [];
    const json = typeof it === "number" ? exactText(value, name) : exactJson(it);
    return Array.isArray(value) ? json : `${JSON.stringify(name)}:${json}`;
  });
  return Array.isArray(value) ? `[${members}]` : `{${members}}`;
}
