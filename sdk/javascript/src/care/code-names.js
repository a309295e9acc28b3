// The names that a chart gives to codes, for entries that have only the code.

import { codesOf, isSpecific, token } from "./concept.js";

/** @import { Store } from "./store.js" */
/** @import { Code } from "./types.js" */

/** Only practitioners' records count, so that a patient's entry cannot rename a hospital's. @param {Store} store */
function namesIn(store) {
  /** @type {Map<string, string>} */
  const names = new Map();
  const pending = [...store.items.values()].filter((it) => it.isByPractitioner).map((it) => it.value);
  for (let value = pending.pop(); value; value = pending.pop()) {
    for (const code of codesOf({ coding: value }).filter(isSpecific))
      if (code.display && code.display !== code.code) names.set(token(code), code.display);
    for (const part of Object.values(value)) if (part && typeof part === "object") pending.push(part);
  }
  return names;
}

/** The chart is searched at the first call. @param {Store} store @returns {(code: Code) => string | undefined} */
export function codeNames(store) {
  /** @type {Map<string, string> | undefined} */
  let names;
  return (coding) => {
    const [code] = codesOf({ coding });
    names ??= namesIn(store);
    return code && names.get(token(code));
  };
}
