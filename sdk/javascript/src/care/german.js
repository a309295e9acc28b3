// German display texts.

export { LABELS } from "./german/labels.js";
export { PHRASES } from "./german/phrases.js";
export { CODES, TERMS, TYPES } from "./german/terms.js";
