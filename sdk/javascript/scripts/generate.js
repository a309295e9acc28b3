// `make reference` runs this script, with the contracts' metadata on standard input.

import { readFileSync, writeFileSync } from "node:fs";
import { generated } from "./contracts.js";

for (const [path, text] of Object.entries(generated(JSON.parse(readFileSync(0, "utf8"))))) {
  writeFileSync(new URL(`../${path}`, import.meta.url), text);
}
