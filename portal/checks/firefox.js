// portal-firefox

// The Playwright of the other checks sends a WebDriver BiDi command that Firefox ESR does not have.
import { firefox } from "playwright-for-firefox";
import { check, onPath } from "./stage.js";
import { firstDay } from "./stories/patient.js";

/** The hash of `body {}`. Playwright inserts that style before a screenshot, and the portal's CSP blocks it. */
const DRIVER_STYLE = "sha256-YjaKGiklmzC6wjXA513HAMmzus8VE61XCOT+SmwNZWA=";

const firefoxBrowser = () =>
  firefox.launch({ channel: "moz-firefox", executablePath: process.env.FIREFOX_PATH ?? onPath("firefox-esr") });

await check(async (stage) => {
  stage.serviceWorkers = "allow";
  stage.shotPrefix = "firefox-";
  await firstDay(stage);
  stage.wrong = stage.wrong.filter((it) => !it.includes(DRIVER_STYLE));
  return `the patient's story passes in Firefox ${stage.browser.version()}`;
}, firefoxBrowser);
