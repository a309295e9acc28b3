// portal-patient

import { JUDGES_SPEED } from "../../sdk/javascript/test/tier.js";
import { check } from "./stage.js";
import { device } from "./stories/device.js";
import { mishaps } from "./stories/mishaps.js";
import { firstDay } from "./stories/patient.js";

const WAITING_MS_MAX = 5000;
const FIRST_PAGE = { bytes: 100_000, ms: 1000 };

await check(async (stage) => {
  stage.serviceWorkers = "allow";
  const first = await stage.visitor();
  const sizes = await first.page.evaluate(() => performance.getEntries().map((it) => it.transferSize ?? 0));
  const [bytes, ms] = [sizes.reduce((sum, it) => sum + it), await first.waited()];
  // Its service worker would go on downloading, on the cores that the patient is waiting for.
  await first.page.context().close();
  const { waited } = await firstDay(stage);
  await mishaps(stage);
  await device(stage);
  if (JUDGES_SPEED && waited > WAITING_MS_MAX) stage.wrong.push("the patient waited too long");
  if (bytes > FIRST_PAGE.bytes || (JUDGES_SPEED && ms > FIRST_PAGE.ms))
    stage.wrong.push("the first page is too large or too slow");
  return `${(waited / 1000).toFixed(1)} s of waiting on two browsers; first page ${Math.round(bytes / 1000)} KB in ${Math.round(ms)} ms`;
});
