// An error code can mean something more specific at one step than `trouble.js` can say.

import { Mistake } from "./trouble.js";

/** For `catch`: replaces the error with this code, and passes others on. @param {string} code @param {string} sentence @returns {(error: { code?: unknown }) => never} */
export const explained = (code, sentence) => (error) => {
  throw error.code === code ? new Mistake(sentence) : error;
};
