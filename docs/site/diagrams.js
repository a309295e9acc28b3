// Draws the page's `mermaid` code blocks. Only pages that have one load the library.

{
  const blocks = document.querySelectorAll("pre:has(> code.language-mermaid)");
  const own = /** @type {HTMLScriptElement} */ (document.currentScript);

  const draw = async () => {
    for (const block of blocks) {
      const diagram = document.createElement("div");
      diagram.className = "mermaid";
      diagram.textContent = block.querySelector("code")?.textContent ?? "";
      block.replaceWith(diagram);
    }
    const { mermaid } = /** @type {any} */ (globalThis);
    mermaid.initialize({ startOnLoad: false, theme: "neutral" });
    await mermaid.run();
    // A wide diagram scrolls on a narrow screen instead of shrinking its text, and a small one keeps its own size.
    for (const drawing of document.querySelectorAll(".mermaid > svg"))
      if (drawing instanceof SVGElement) drawing.style.minWidth = `min(${drawing.style.maxWidth}, 36em)`;
  };

  if (blocks.length > 0) {
    const library = document.createElement("script");
    library.src = new URL("mermaid.js", own.src).href;
    library.addEventListener("load", draw);
    document.head.append(library);
  }
}
