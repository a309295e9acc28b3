// portal-judges: others' programs look at every page that the stories show.

import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { HtmlValidate } from "html-validate";
import lighthouse from "lighthouse";
import { chromium } from "playwright-core";
import { CHROMIUM, check, QUIET } from "./stage.js";
import { mishaps } from "./stories/mishaps.js";
import { firstDay } from "./stories/patient.js";
import { days } from "./stories/roles.js";

const SCORE_MIN = 95;
const require = createRequire(import.meta.url);
const [AXE, IBM] = ["axe-core/axe.min.js", "accessibility-checker-engine/ace.js"].map((it) =>
  readFileSync(require.resolve(it), "utf8"),
);
const markup = new HtmlValidate({ extends: ["html-validate:standard", "html-validate:a11y"] });

async function violations(page) {
  if (!(await page.evaluate(() => "ace" in window)))
    for (const script of [AXE, IBM]) await page.evaluate(`${script};0`);
  return page.evaluate(async () => {
    const axe = (await window.axe.run()).violations.map((it) => `axe ${it.id} at ${it.nodes[0].target}`);
    const { results } = await new window.ace.Checker().check(document, ["IBM_Accessibility"]);
    return [
      ...axe,
      // The only frame holds the browser's own PDF viewer.
      ...results
        .filter((it) => `${it.value}` === "VIOLATION,FAIL" && !it.path.dom.includes("/iframe[1]/"))
        .map((it) => `IBM ${it.ruleId} at ${it.path.dom}`),
    ];
  });
}

function policyFindings(policy) {
  const [{ CspEvaluator }, { CspParser }, { Severity }] = ["evaluator", "parser", "finding"].map((it) =>
    require(`csp_evaluator/dist/${it}.js`),
  );
  return new CspEvaluator(new CspParser(policy).csp)
    .evaluate()
    .filter((it) => it.severity < Severity.INFO)
    .map((it) => `CSP: ${it.description}`);
}

/** The lowest score, of the public pages and of a patient's. */
async function lowestScore({ net }) {
  const profile = `${net.root}/profile`;
  const browser = await chromium.launchPersistentContext(profile, {
    executablePath: CHROMIUM,
    args: [...QUIET, "--remote-debugging-port=0"],
  });
  const port = Number.parseInt(readFileSync(`${profile}/DevToolsActivePort`, "utf8"), 10);
  const scores = [];
  const score = async (address) => {
    const { lhr } = await lighthouse(`${net.url}/#/${address}`, {
      port,
      onlyCategories: ["accessibility", "best-practices"],
      disableStorageReset: true,
    });
    scores.push(...Object.values(lhr.categories).map((it) => Math.round(100 * it.score)));
  };
  try {
    for (const address of ["", "sign-up", "sign-in", "verify"]) await score(address);
    await browser.pages()[0].goto((await net.run("portal", "open", "--as", "alice")).link);
    await browser.pages()[0].locator("header nav").waitFor();
    for (const address of ["", "health", "records", "sharing"]) await score(address);
  } finally {
    await browser.close();
  }
  return Math.min(...scores);
}

await check(async (stage) => {
  const { net, wrong } = stage;
  const files = [];
  stage.judge = async (page, name) => {
    const html = await page.content();
    const { results } = await markup.validateString(html);
    const findings = [
      ...(await violations(page)),
      ...results.flatMap((it) => it.messages).map((it) => `html-validate ${it.ruleId}: ${it.message}`),
    ];
    wrong.push(...findings.filter((it) => !wrong.some((known) => known.startsWith(it))).map((it) => `${it} (${name})`));
    files.push(net.file(`${name}.html`, html));
  };
  wrong.push(...policyFindings((await fetch(net.url)).headers.get("content-security-policy")));
  await firstDay(stage);
  await mishaps(stage);
  await days(stage, 1);
  const vnu = spawnSync("java", ["-jar", require.resolve("vnu-jar/build/dist/vnu.jar"), "--errors-only", ...files], {
    cwd: net.root,
    encoding: "utf8",
  });
  if (vnu.status !== 0) wrong.push(`vnu: ${`${vnu.error ?? vnu.stderr}`.slice(0, 900)}`);
  const [findings, score] = [wrong.length, await lowestScore(stage)];
  if (score < SCORE_MIN) wrong.push("Lighthouse gives too little");
  return `${new Set(files).size / 2} pages, wide and narrow: ${findings} findings; Lighthouse at least ${score}`;
});
