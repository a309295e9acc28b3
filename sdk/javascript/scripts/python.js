// From the metadata of the health contracts to the types of the Python package.

/** @import { Metadata, Schema } from "./contracts.js" */

const ROOTS = [
  "Claim",
  "ClaimFilter",
  "Outcome",
  "Record",
  "Remittance",
  "Benefits",
  "ClaimExplanation",
  "Overpayment",
  "RemittanceAdvice",
];
const PLAIN = { string: "str", integer: "int", boolean: "bool" };
const HEAD = `"""Written by sdk/javascript/scripts/generate.js from the contracts' metadata."""

from typing import Literal, NotRequired, TypedDict
`;

/** Each type after those that it uses. @param {Metadata} metadata */
export function python({ components }) {
  /** @type {Map<string, string>} */
  const written = new Map();
  /** @param {Schema} schema @returns {string} */
  const typeOf = ({ title, type, items, enum: words }) => {
    if (words) return `Literal[${words.flatMap((it) => (it ? `"${it}"` : [])).join(", ")}]`;
    if (items) return `list[${typeOf(items)}]`;
    return title ? declared(title) : (Object(PLAIN)[[type].flat()[0] ?? ""] ?? "object");
  };
  /** @param {string} title */
  const declared = (title) => {
    const { properties = {}, required = [] } = components.schemas[title];
    const fields = Object.entries(properties).map(([name, field]) => {
      const type = required.includes(name) ? typeOf(field) : `NotRequired[${typeOf(field)} | None]`;
      return `    "${name}": ${type},  # ${field.description}\n`;
    });
    written.set(title, `\n${title} = TypedDict("${title}", {\n${fields.join("")}})\n`);
    return title;
  };
  ROOTS.forEach(declared);
  return HEAD + [...written.values()].join("");
}
