// Rewords what sources write for software: UCUM units, and the nested labels of fields.

const SUPERSCRIPTS = "⁰¹²³⁴⁵⁶⁷⁸⁹";
/** @type {[RegExp, string][]} */
const UNITS = [
  // The same amount in other units.
  [/ \(iso21090 pq translation: [^()]*\)/g, ""],
  [/mm\[Hg\]/gi, "mmHg"],
  [/\bCel\b/g, "°C"],
  [/\[degF\]/g, "°F"],
  [/\[iU\]/gi, "IU"],
  [/\[(lb|oz)_av\]|\[(in|ft)_i\]/g, "$1$2"],
  [/\[(pH|HPF|LPF|ppm|H2O)\]/g, "$1"],
  [/\{1\.73_?m2\}/g, "1.73 m2"],
  [/\{(\w+)\}(?=\/)/g, "$1"],
  [/ ?\{[^{}]{0,40}\}(?=$|\s)/g, " "],
  [/(?<![a-zA-Z])u(?=(mol|g|L|l|IU|U)\b)/g, "µ"],
  [/(?<![a-z])(c?m)2\b/g, "$1²"],
  [/(?<![a-z])mm3\b/g, "mm³"],
];

/** `4.3 10*9/L` becomes `4.3 ×10⁹/L`. No amount is converted. @param {string} text a value, a range or a unit */
export function plainUnits(text) {
  const powers = text.replace(/(?<![\d.,])x?10[*^+](\d{1,2})(?=\/)/g, (_, /** @type {string} */ power) => {
    return `×10${[...power].map((it) => SUPERSCRIPTS[Number(it)]).join("")}`;
  });
  return UNITS.reduce((sofar, [unit, plain]) => sofar.replace(unit, plain), powers)
    .replace(/ {2,}/g, " ")
    .trim();
}

/** `2 mmol/L to 3.4 mmol/L` becomes `2 to 3.4 mmol/L`. @param {string} range */
export const plainRange = (range) =>
  plainUnits(range).replace(/^(-?[\d.,]+) (\S+(?: per \S+)?) (\p{L}+ -?[\d.,]+ \2)$/u, "$1 $3");

const NUMBER = "(-?\\d+(?:\\.\\d+)?)";

/** The bounds of a range that is written as `3.5-5.1`, `<5` or `>60` and nothing else. @param {string} text @returns {{ low?: number, high?: number }} */
export function writtenBounds(text) {
  const [, low, high] = new RegExp(`^${NUMBER} ?[-–] ?${NUMBER}$`).exec(text) ?? [];
  if (low) return Number(low) < Number(high) ? { low: Number(low), high: Number(high) } : {};
  const [, sign, bound] = new RegExp(`^([<>])=? ?${NUMBER}$`).exec(text) ?? [];
  return sign ? { [sign === "<" ? "high" : "low"]: Number(bound) } : {};
}

/** A value that a laboratory sent as a text, such as `<20` or `> 8 mg/L`. @param {string} text */
export function writtenQuantity(text) {
  const [, comparator, value, unit] =
    new RegExp(`^([<>]=?|[≤≥])? ?${NUMBER}(?: ?([\\p{L}%][^\\s]*))?$`, "u").exec(text) ?? [];
  return value ? { value, unit, comparator } : undefined;
}

/** Labels that only say how a value was packed, in both languages of the chart. */
const EMPTY_LABELS = /(^|\(|\| |: )(?:name|code specification|value identifier|cyehr ext \w+|Bezeichnung): /g;

/** Drops a label that repeats the field's own, and a name in brackets that repeats the name before it. @param {string} text @param {string} [label] */
export function withoutRepeats(text, label = "") {
  const own = `${label.toLowerCase()}: `;
  return text
    .split(" | ")
    .map((it) => (it.toLowerCase().startsWith(own) ? it.slice(own.length) : it))
    .join(" | ")
    .replace(EMPTY_LABELS, "$1")
    .replace(/^(.{1,200}?) \(\1(?: \([^()]*\))?\)$/i, "$1");
}

/** SNOMED CT ends each full name with its hierarchy. These are in English, Spanish and Dutch. */
const SEMANTIC_TAGS =
  / ?\((?:finding|disorder|substance|product|procedure|situation|event|organism|specimen|person|qualifier value|observable entity|body structure|morphologic abnormality|physical object|regime\/therapy|clinical drug|medicinal product(?: form)?|dose form|unit of presentation|trastorno|hallazgo|sustancia|calificador|fármaco de uso clínico|unidad de presentación|bevinding|aandoening|substantie|waarneembare entiteit)\)/g;

/** `Anxiety (finding)` becomes `Anxiety`. @param {string} text */
export const withoutSemanticTags = (text) => text.replace(SEMANTIC_TAGS, "").trim() || text;

/** Whether the chart wrote a text in the place of a name, as in `code 49727002 (SNOMED CT)`. @param {string} text */
export const isOnlyCode = (text) => text.split(/, | \| /).every((part) => /^code \S*\d\S*( \([^()]*\))?$/i.test(part));
