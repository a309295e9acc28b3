// Follows every link that a role has, reloads each page, and presses each of its buttons.

/** What a page says when the visitor cannot go on. */
const DEAD_ENDS = [
  "Something went wrong",
  "Page not found",
  "This page could not be loaded",
  "No available times",
  "Your account has no copy of the protocol",
  "for its bank details",
  "has custody of no record",
];
const BUTTONS = "main button:not([disabled])";

/** Pages that differ only in their ids are visited once. */
const kindOf = (address) => address.replace(/[\w-]*\d[\w.%-]*/g, "ID");

/** `signIn` signs the visitor in as `user`. Returns how many pages and buttons were tried. */
export async function explore(visitor, user, signIn) {
  await signIn();
  const waiting = ["#/"];
  const known = new Set(waiting);
  const labelsByPage = new Map();
  for (const address of waiting) {
    await visitor.go(address);
    await visitor.page.reload();
    await open(visitor);
    await refuseDeadEnd(visitor, `${user} at ${address}`);
    if (!(await isSignedIn(visitor))) visitor.stage.wrong.push(`a reload signs ${user} out at ${address}`);
    for (const next of await visitor.page.locator('a[href^="#/"]').evaluateAll((links) => links.map((it) => it.hash))) {
      if (next.startsWith("#/demo") || known.has(kindOf(next))) continue;
      known.add(kindOf(next));
      waiting.push(next);
    }
    labelsByPage.set(address, await visitor.page.locator(BUTTONS).filter({ visible: true }).allInnerTexts());
  }
  let buttons = 0;
  for (const [address, labels] of labelsByPage) {
    for (const label of new Set(labels)) {
      await visitor.go(address);
      await open(visitor);
      // An earlier button may have removed this one, as "Allow" does to "Decline".
      if (!(await press(visitor, label))) continue;
      buttons++;
      await refuseDeadEnd(visitor, `${user} at ${address}, after "${label}"`);
      if (!(await isSignedIn(visitor))) await signIn();
    }
  }
  return { pages: waiting.length, buttons };
}

const isSignedIn = async (visitor) => (await visitor.page.locator("header nav").count()) > 0;

/** Waits for the page, and unfolds all of it. */
async function open(visitor) {
  await visitor.settled();
  await visitor.page.evaluate(() => {
    // A question is declined, so that the demo's data stays for the other pages.
    window.hesitates = true;
    new MutationObserver(() => document.querySelector("dialog[open]")?.close()).observe(document, {
      subtree: true,
      attributeFilter: ["open"],
    });
    for (const details of document.querySelectorAll("main details")) details.open = true;
  });
  await visitor.settled();
}

async function press(visitor, label) {
  const buttons = visitor.page.locator(BUTTONS).filter({ visible: true });
  const index = (await buttons.allInnerTexts()).indexOf(label);
  if (index < 0) return false;
  const loaded = label === "Sign out" && visitor.page.waitForEvent("load");
  await buttons.nth(index).click();
  await loaded;
  await visitor.settled();
  return true;
}

async function refuseDeadEnd(visitor, place) {
  const text = await visitor.page.locator("main").innerText();
  for (const deadEnd of DEAD_ENDS) if (text.includes(deadEnd)) visitor.stage.wrong.push(`${place}: ${deadEnd}`);
}
