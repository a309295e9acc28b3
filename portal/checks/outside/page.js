// These run in a page, and so use nothing from outside their own bodies.

/** The tables in the given markup, or else in the page's letters: each cell with its spans and its letters and digits. */
export function tablesIn(letters) {
  const parsed = letters?.map((it) => new DOMParser().parseFromString(it, "text/html"));
  const tables = (parsed ?? [...document.querySelectorAll(".letter")]).flatMap((it) => [
    ...it.querySelectorAll("table"),
  ]);
  const cellOf = (cell) => ({
    spans: `${cell.rowSpan}x${cell.colSpan}`,
    text: cell.textContent.includes("[see source data]")
      ? undefined
      : cell.textContent
          .toLowerCase()
          .replace(/struck out: |\[hidden in the original: |\[not shown here: .*?\]|[^\p{L}\p{N}]/gu, ""),
    isInPlace: Boolean(parsed) || getComputedStyle(cell).display === "table-cell",
  });
  return tables
    .filter((it) => it.textContent.trim())
    .map((it) => Array.from(it.rows, (row) => Array.from(row.cells, cellOf)));
}

/** For each graph, the values at its right end. NaN marks a newest result that has no number. */
export function graphEnds() {
  return Array.from(document.querySelectorAll(".result .graph"), (graph) => {
    const picture = graph.querySelector("[role=img]");
    const labels = [...picture.querySelectorAll(".graph-value")];
    const right = Math.max(...labels.map((it) => Number.parseFloat(it.getAttribute("x"))));
    const last = labels.filter((it) => Number.parseFloat(it.getAttribute("x")) === right);
    return {
      name: graph.closest(".result").querySelector(".result-name > strong").textContent,
      isAtEnd: right > 95,
      values: last.map((it) => Number(it.textContent.replace(/^[<>]=?/, ""))),
    };
  });
}

/** The page's text without the letters, whose wording is their authors'. */
export function ownText() {
  const letters = [...document.querySelectorAll(".letter")];
  const repeated = letters.filter((it) => it.previousElementSibling?.textContent.trim() === it.textContent.trim());
  for (const it of letters) it.style.display = "none";
  // biome-ignore lint/performance/useDomNodeTextContent: only what is rendered counts
  const text = document.querySelector("main").innerText;
  for (const it of letters) it.style.display = "";
  return [text, ...repeated.map((it) => `${it.textContent.trim()}: ${it.textContent.trim()}`)].join("\n");
}

/** The names, doses and ranges of the rows. Folds are not included: they have the source's whole text. */
export const rowHeads = () =>
  Array.from(
    document.querySelectorAll("main :is(.entry-name > strong, .result-name > strong, .dose, .range)"),
    (head) => head.textContent,
  );
