// An insurer's clerk in Chromium, for checks that compare the portal's amounts with other clients'.

import { readFileSync } from "node:fs";
import { commands } from "../../sdk/javascript/test/network.js";
import { browser, Stage } from "./stage.js";
import { upload } from "./stories/cast.js";

const COLUMNS = {
  Billed: "submitted",
  "Insurer's share": "insurer",
  "Insurer paid": "insurer",
  "Other insurer paid": "otherPayer",
  "Written off": "writeOff",
  "Patient's share": "patient",
  "You owe": "patient",
};

/** The visible amounts of a claim's page in minor units, and each line's reasons. */
export async function amountsOn({ page }) {
  const cellsOf = (rows) =>
    rows.map((row) => ({
      cells: Array.from(row.cells, (it) => [it.dataset.label, it.textContent]),
      reasons: Array.from(row.querySelectorAll("[data-reason]"), (it) => it.dataset.reason),
    }));
  const rows = await page.locator(".claim-lines tbody tr").evaluateAll(cellsOf);
  const problems = await page.locator("[role=alert]:not(:empty)").allInnerTexts();
  if (!rows.length || problems.length) throw new Error(`the page says: ${await page.locator("main").innerText()}`);
  const amounts = ({ cells }) => {
    const shown = cells
      .filter(([label]) => label in COLUMNS)
      .map(([label, text]) => [COLUMNS[label], Number.parseInt(text.replace(/[.,]/g, ""), 10)]);
    return { otherPayer: 0, ...Object.fromEntries(shown) };
  };
  return {
    lines: rows.slice(0, -1).map((it) => ({ ...amounts(it), reasons: it.reasons })),
    totals: amounts(rows.at(-1)),
  };
}

/** Signs a clerk of the network in `dir` in. Call `close` at the end. */
export async function portalClerk(dir, user) {
  const launched = await browser();
  const clerk = await new Stage(commands(dir), launched).visitor(user).catch(async (error) => {
    await launched.close();
    throw error;
  });
  const open = (plan, claim) => clerk.go(`#/claim/${plan}/${claim}`);
  return {
    async importPlan(file) {
      await clerk.go("#/plans");
      await clerk.submit("Import a plan file", { plan: upload(readFileSync(file)) }, "Import");
      await clerk.sees("Plan imported.");
    },
    preview: async (plan, claim) => amountsOn(await open(plan, claim)),
    async decide(plan, claim) {
      // The work list reopens the claims whose cover has changed.
      await clerk.go("#/");
      await open(plan, claim);
      return amountsOn(await clerk.click(/^(Approve|Confirm denial)$/));
    },
    close: () => launched.close(),
  };
}
