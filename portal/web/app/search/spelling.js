// Corrects one slip of the keyboard in a word that is found nowhere.

import { SYNONYMS } from "./synonyms.js";

/** In a shorter word, or in one with a digit, one character makes another word. */
const CORRECTABLE = /^\p{L}{5,}$/u;

/** Whether one letter is missing, added or wrong, or two are swapped. @param {string} typed @param {string} word */
function isOneSlipApart(typed, word) {
  if (Math.abs(typed.length - word.length) > 1) return false;
  let same = 0;
  while (same < typed.length && typed[same] === word[same]) same++;
  const [rest, other] = [typed.slice(same), word.slice(same)];
  const swapped = `${rest[1]}${rest[0]}${rest.slice(2)}`;
  return rest.slice(1) === other || rest === other.slice(1) || rest.slice(1) === other.slice(1) || swapped === other;
}

/** The chart's own words come before those of the table. @param {string[]} words comparable @param {string[]} texts comparable */
export function corrected(words, texts) {
  const all = [...texts, ...SYNONYMS.keys()];
  return words.map((typed) => {
    if (!CORRECTABLE.test(typed) || all.some((text) => text.includes(typed))) return typed;
    for (const text of all) {
      const near = text.match(/\p{L}+/gu)?.find((word) => isOneSlipApart(typed, word));
      if (near) return near;
    }
    return typed;
  });
}
