// JSON of others: nothing is taken for granted of it.

/** @typedef {{ [name: string]: unknown }} Json */

/** @param {string} text @param {(text: string) => unknown} parse @returns {unknown} nothing if it is no JSON */
export function jsonIn(text, parse = JSON.parse) {
  try {
    return parse(text.replace(/^\ufeff/, ""));
  } catch {
    return undefined;
  }
}

/** @param {unknown} value */
export const text = (value) => (["string", "number", "boolean"].includes(typeof value) ? `${value}` : "");

/** @param {unknown} value @returns {Json} */
export const object = (value) => (value && typeof value === "object" ? /** @type {Json} */ (value) : {});

/** @param {unknown} value */
export const list = (value) => (Array.isArray(value) ? value.map(object) : []);

/** @param {unknown} value */
export const texts = (value) => (Array.isArray(value) ? value.map(text) : []);

/** Each name and value inside it, at any depth. @param {unknown} value @returns {[string, unknown][]} */
export const inside = (value) => Object.entries(object(value)).flatMap((entry) => [entry, ...inside(entry[1])]);
