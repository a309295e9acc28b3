// Elements out of values. Text stays text: nothing here, and nothing anywhere, makes markup of a string.

/** @typedef {Node | string | false | null | undefined} Single */
/** @typedef {Single | (Single | Single[])[]} Child */
/** @typedef {Record<string, string | number | boolean | undefined | ((event: Event) => unknown)>} Attributes */

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag @param {Attributes} [attributes] a function listens to the event of its name @param {Child[]} children
 */
export function h(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") element.addEventListener(name, value);
    else if (value !== false && value !== undefined) element.setAttribute(name, value === true ? "" : `${value}`);
  }
  return filled(element, ...children);
}

/** The same for SVG. @param {string} tag @param {Record<string, string | number>} attributes @param {Child[]} children */
export function svg(tag, attributes, ...children) {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, `${value}`);
  return filled(element, ...children);
}

/** Puts these in the place of what an element holds. @template {Element} E @param {E} element @param {Child[]} children */
export function filled(element, ...children) {
  element.replaceChildren(...children.flat(2).filter((child) => typeof child === "string" || child instanceof Node));
  return element;
}

/** @param {"header" | "main" | "footer"} tag */
export const landmark = (tag) => /** @type {HTMLElement} */ (document.querySelector(tag));
