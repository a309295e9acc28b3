// Every page of a patient, on the narrowest phone and with text at 200 %.

import { bundle, newUser, share, store, userOf } from "../people.js";
import { PAGES, unfoldAll } from "../questions/pages.js";
import { allergy, condition, daysAhead, note, prescription, result } from "../resources.js";

const OTHER_PAGES =
  "messages visits sharing activity privacy links records insurance monitoring card passports family studies money account help";
export const ADDRESSES = [
  "#/",
  ...PAGES.map((topic) => `#/health${topic}`),
  ...OTHER_PAGES.split(" ").map((name) => `#/${name}`),
];
const LOOKS = [
  { width: 320, text: "100%" },
  { width: 390, text: "200%" },
  { width: 1280, text: "200%" },
];

/** In the page: what sticks out of the window, and the ordinary words that are split between two lines. */
function brokenParts() {
  const found = document.documentElement.scrollWidth > innerWidth ? ["the page is too wide"] : [];
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const range = document.createRange();
  while (walker.nextNode()) {
    const node = walker.currentNode;
    // These scroll sideways, are only for screen readers, or are for software.
    if (node.parentElement.closest(".topics, .scrolling, .unseen, .who, thead, pre, code, svg, select")) continue;
    if (!node.parentElement.checkVisibility()) continue;
    for (const word of node.data.matchAll(/(?<!\S)\p{L}{2,12}(?=[.,:]?(\s|$))/gu)) {
      range.setStart(node, word.index);
      range.setEnd(node, word.index + word[0].length);
      const boxes = [...range.getClientRects()].filter((box) => box.width > 0);
      if (boxes.some((box) => box.top >= boxes[0].bottom - box.height / 2)) found.push(`"${word[0]}" is split`);
      if (boxes.some((box) => box.right > innerWidth + 1 || box.left < -1)) found.push(`"${word[0]}" is cut off`);
    }
  }
  return [...new Set(found)];
}

/** Notes in `stage.wrong` what breaks on the visitor's page, with everything unfolded. */
export async function judgeLayout({ page, stage }, name) {
  await page.evaluate(unfoldAll);
  await page.evaluate(() => window.settled());
  for (const { width, text } of LOOKS) {
    await page.setViewportSize({ width, height: 800 });
    await page.evaluate((size) => document.documentElement.style.setProperty("font-size", size), text);
    const found = await page.evaluate(brokenParts);
    if (found.length) stage.wrong.push(`${name} at ${width} px and ${text}: ${found.slice(0, 5).join(", ")}`);
  }
  await page.evaluate(() => document.documentElement.style.removeProperty("font-size"));
}

export async function largeText(stage, name = "large-text") {
  const owner = await newUser(stage, name);
  await share(owner, await userOf(stage, "doctor-b"));
  const entries = bundle(
    result("Hemoglobin", daysAhead(-40), 4.1),
    result("Hemoglobin", daysAhead(-1), 6.9, "HH"),
    result("Potassium", daysAhead(-1), 5.4, "H"),
    prescription("Levothyroxine 50 micrograms", "One tablet every morning"),
    allergy("Penicillin", "Anaphylaxis"),
    condition("Hypertension"),
    note(daysAhead(-1), "Rhythm is stable on the new tablets."),
  );
  await store(await userOf(stage, "doctor-a"), owner, entries, { title: "Check-up" });
  const patient = await stage.visitor(name);
  for (const address of ADDRESSES) await judgeLayout(await patient.go(address), address);
  await patient.page.context().close();
}
