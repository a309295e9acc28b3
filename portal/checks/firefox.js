// portal-firefox

import { check, firefoxBrowser } from "./stage.js";
import { firstDay } from "./stories/patient.js";

await check(async (stage) => {
  stage.shotPrefix = "firefox-";
  await firstDay(stage);
  return `the patient's story passes in Firefox ${stage.browser.version()}`;
}, firefoxBrowser);
