// The Python programs of the checks. Importing this file installs them.

import { execFileSync } from "node:child_process";
import { HERE } from "./stage.js";

/** The directory of the programs. */
export const PYTHON =
  `${execFileSync("bash", ["-c", '. scripts/env.sh && python_with systems "$0"', `${HERE}requirements.txt`])}`.trim();
