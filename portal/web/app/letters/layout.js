// The layout of a letter as plain data. Only the tags of this type ever reach a page.

/** @typedef {"b" | "i" | "u" | "del" | "sup" | "sub" | "hidden"} Mark */
/** @typedef {"div" | "lines" | "heading" | "pre" | "br" | "img" | "ul" | "ol" | "li" | "table" | "tbody" | "tr" | "th" | "td"} Block */
/**
 * @typedef {object} Part
 * @property {Mark | Block} tag
 * @property {Layout} children
 * @property {{ colspan?: number, rowspan?: number, start?: number, value?: number, type?: string }} [attributes]
 * @property {string} [data] an image in base64
 */
/** @typedef {(string | Part)[]} Layout */

/** @param {Part["tag"]} tag @param {Layout} [children] @returns {Part} */
export const part = (tag, children = []) => ({ tag, children });

/** Marks are put on each run of text, so that they hold across cells and paragraphs. @param {string | Part} content @param {Iterable<Mark>} marks */
export const marked = (content, marks) => [...new Set(marks)].reduce((inner, tag) => part(tag, [inner]), content);

/** An image counts as one character. @param {Layout} layout @returns {string} */
export const textIn = (layout) =>
  layout.map((it) => (typeof it === "string" ? it : it.tag === "img" ? "\ufffc" : textIn(it.children))).join("");

/** @param {Layout} layout */
export const isBlank = (layout) => !textIn(layout).trim();

/** Inverts a table of tags and their names in a letter. @template {string} T @param {Partial<Record<T, string>>} table @returns {Map<string, T>} */
export const byName = (table) =>
  new Map(
    Object.entries(table).flatMap(([tag, names]) => `${names}`.split(" ").map((it) => [it, /** @type {T} */ (tag)])),
  );

/** With a line for each block and row. Struck-out and hidden text is put in brackets, so that an excerpt does not state it. @param {Layout} layout @returns {string} */
export function readableText(layout) {
  const texts = layout.map((content) => {
    if (typeof content === "string") return content;
    const inner = readableText(content.children);
    if (content.tag === "del" || content.tag === "hidden") return `[✕ ${inner}]`;
    if (content.tag === "td" || content.tag === "th") return `${inner.replace(/\s+/g, " ").trim()} | `;
    return ["b", "i", "u", "sup", "sub"].includes(content.tag) ? inner : `\n${inner}\n`;
  });
  return texts.join("");
}
