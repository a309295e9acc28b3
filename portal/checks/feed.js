// The check portal-feed.

import { portalDemo } from "../../sdk/javascript/test/network.js";
import { browser, check } from "./stage.js";
import { failEachCall } from "./stories/failing-calls.js";
import { feed } from "./stories/feed.js";

/** The demo's Alice has something on each of these pages. */
const PAGES = [
  "",
  "health",
  "records",
  "messages",
  "visits",
  "sharing",
  "activity",
  "insurance",
  "monitoring",
  "studies",
];

await check(
  async (stage) => {
    const kinds = await feed(stage);
    const failures = await failEachCall(stage, "alice", PAGES);
    return `${kinds} kinds of news came and left; ${failures} failed calls on ${PAGES.length} pages`;
  },
  browser,
  portalDemo,
);
