// The reasons of a decision in plain language.

import { REASONS } from "./tables.js";

export { REASONS };

/** An unknown reason is returned unchanged. @param {string} reason as the contract writes it */
export const reasonText = (reason) => (Object.hasOwn(REASONS, reason) ? REASONS[reason].text : reason);
