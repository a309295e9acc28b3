// `node docs/site/assemble.js DIRECTORY`, in the checkout's root, lays the manual out there as an mdBook project.

import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { summary } from "./navigation.js";
import { collect } from "./pages.js";

const CONTENTS = "docs/README.md";

const project = process.argv[2];
const { pages, files } = collect(CONTENTS);

for (const name of ["book.toml", "diagrams.js", "site.css"])
  cpSync(join(import.meta.dirname, name), join(project, name));
files.set("mermaid.js", join(import.meta.dirname, "node_modules/@mermaid-js/tiny/dist/mermaid.tiny.js"));
for (const [place, file] of files) cpSync(file, join(project, "src", place));
for (const [path, { text }] of pages) {
  mkdirSync(dirname(join(project, "src", path)), { recursive: true });
  writeFileSync(join(project, "src", path), text);
}
writeFileSync(join(project, "src/SUMMARY.md"), summary(CONTENTS, pages));
