// The layout of an RTF document: paragraphs, tables, and struck-out or deleted text.

import { Reader, rtfText } from "../../../../sdk/javascript/src/care/rtf.js";
import { byName, isBlank, marked, part } from "./layout.js";

/** @import { Layout, Mark } from "./layout.js" */
/** @typedef {{ cells: Layout[], edges: number[] }} Row `edges` has the right edge of each cell, in twips */

/** @type {Map<string, Mark>} */
const MARKS = byName({ b: "b", i: "i", u: "ul", del: "strike striked deleted", sup: "super", sub: "sub", hidden: "v" });
/** The control words that each of these switches off. */
const RESETS = new Map(Object.entries({ plain: [...MARKS.keys()], ulnone: ["ul"], nosupersub: ["super", "sub"] }));
const TEXTS = new Map(Object.entries({ bullet: "•", nestcell: " | ", emdash: "—", endash: "–" }));
/** Edges that are closer than this, about a millimetre, belong to one column. */
const EDGE_TWIPS = 60;
const COLUMNS_MAX = 200;

class LayoutReader extends Reader {
  /** @type {Layout} */
  blocks = [];
  /** The current paragraph or cell. @type {Layout} */
  runs = [];
  /** @type {Row[]} */
  rows = [];
  /** @type {Row} */
  row = { cells: [], edges: [] };
  isInTable = false;

  /** The control words that are switched on. They end with their group. @returns {string[]} */
  get switches() {
    return Object(this.group).switches ?? [];
  }

  set switches(switches) {
    Object.assign(this.group, { switches });
  }

  flush() {
    super.flush();
    const marks = this.switches.flatMap((it) => MARKS.get(it) ?? []);
    if (this.text) this.runs.push(marked(this.text, marks));
    this.text = "";
  }

  /** @param {string} symbol */
  symbol(symbol) {
    if (symbol === "\n" || symbol === "\r") this.word("par", 1);
    else super.symbol(symbol);
  }

  /** @param {string} word @param {number} number */
  word(word, number) {
    this.flush();
    const isPicture = word === "pict" && !this.group.isSkipped;
    if (isPicture) this.runs.push(part("img"));
    if (MARKS.has(word)) this.switches = [...this.switches.filter((it) => it !== word), ...(number ? [word] : [])];
    else if (RESETS.has(word)) this.switches = this.switches.filter((it) => !RESETS.get(word)?.includes(it));
    else if (this.group.isSkipped || !this.#structure(word, number)) super.word(word, number);
  }

  /** Whether the word was one of paragraphs or tables. @param {string} word @param {number} number */
  #structure(word, number) {
    if (TEXTS.has(word)) this.text += TEXTS.get(word);
    else if (word === "trowd") [this.row.edges, this.isInTable] = [[], true];
    else if (word === "cellx") this.row.edges.push(number);
    else if (word === "intbl" || word === "pard") this.isInTable = word === "intbl" || this.row.cells.length > 0;
    else if (word === "cell") this.row.cells.push(this.runs.splice(0));
    else if (word === "row") this.#endRow();
    else if (word === "par" && !this.isInTable) this.endParagraph();
    else return false;
    return true;
  }

  /** A row without a definition of its own has that of the row before. */
  #endRow() {
    if (!isBlank(this.runs)) this.row.cells.push(this.runs.splice(0));
    if (this.row.cells.length) this.rows.push(this.row);
    [this.row, this.isInTable] = [{ cells: [], edges: [...this.row.edges] }, false];
  }

  endParagraph() {
    if (this.row.cells.length) this.#endRow();
    if (this.rows.length) this.blocks.push(tableOf(this.rows.splice(0)));
    this.blocks.push(part("div", this.runs.length ? this.runs.splice(0) : [part("br")]));
  }
}

/** RTF has no columns, only the edges of each row's cells. A cell spans the edges that other rows have within it. @param {Row[]} rows */
function tableOf(rows) {
  const sorted = [...new Set(rows.flatMap((it) => it.edges))].sort((a, b) => a - b);
  const columns = sorted.filter((it, at) => !(it - sorted[at - 1] < EDGE_TWIPS)).slice(0, COLUMNS_MAX);
  const upTo = (/** @type {number} */ edge) => columns.filter((it) => it <= edge).length;
  const rowOf = (/** @type {Row} */ { cells, edges }) =>
    cells.map((cell, at) => {
      const colspan = upTo(edges[at]) - upTo(edges[at - 1]);
      return { ...part("td", cell), ...(colspan > 1 && { attributes: { colspan } }) };
    });
  return part("table", [
    part(
      "tbody",
      rows.map((it) => part("tr", rowOf(it))),
    ),
  ]);
}

/** @param {string} binary with one character for each byte @returns {Layout} */
export function rtfLayout(binary) {
  const reader = new LayoutReader();
  rtfText(binary, reader);
  reader.endParagraph();
  return [part("lines", reader.blocks)];
}
