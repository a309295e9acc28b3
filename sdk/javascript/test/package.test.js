// What `npm pack` gives works outside the checkout, with its types.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { test } from "node:test";
import { network } from "./network.js";

test("the package runs the README's examples in a folder of its own", async (t) => {
  const [cwd, sources] = [mkdtempSync(`${tmpdir()}/carecord-js-`), new URL("..", import.meta.url).pathname];
  t.after(() => rmSync(cwd, { recursive: true }));
  execFileSync("npm", ["pack", "--silent", "--pack-destination", cwd], { cwd: sources });
  writeFileSync(`${cwd}/package.json`, "{}");
  // The package has the version of the program.
  const [, version] = `${execFileSync(process.env.CARECORD_BIN ?? "carecord", ["--version"])}`.split(/\s/);
  execFileSync("npm", ["install", "--silent", "--offline", "--no-audit", `./carecord-${version}.tgz`], { cwd });
  const net = await network("alice", "doctor-a", "doctor-b", "insurer-clerk", "researcher");
  t.after(net.down);
  await net.run("identity", "register", "auditor", "--organisation", "HospitalB", "--role", "auditor");
  const examples = readFileSync(`${sources}/README.md`, "utf8").matchAll(/```js\n(.*?)```/gs);
  writeFileSync(`${cwd}/examples.mjs`, Array.from(examples, (found) => found[1]).join(""));
  const said = execFileSync("node", ["examples.mjs"], {
    cwd,
    env: { ...process.env, CARECORD_DIR: net.dir, CARECORD_PORTAL: net.url },
  });
  assert.match(`${said}`, /Blood count.*as expected.*revoke.*HospitalA.*fhir.*44300/s);
  const rooms = ["", "/node", "/care", "/claims", "/links", "/passports"].map((it) => `import "carecord${it}";\n`);
  writeFileSync(`${cwd}/day.mts`, rooms.join("") + readFileSync(`${sources}/examples/day.ts`));
  const strictly = `--strict --noEmit --module nodenext --target es2022 --types node --typeRoots ${sources}/node_modules/@types`;
  execFileSync(`${sources}/node_modules/.bin/tsc`, [...strictly.split(" "), "day.mts"], { cwd, stdio: "inherit" });
});
