// portal-emergency

import { scaled } from "../../sdk/javascript/test/tier.js";
import { check } from "./stage.js";
import { emergency } from "./stories/emergency.js";

const RESULTS = scaled(320, 40);

await check(async (stage) => {
  const { steps, seconds } = await emergency(stage, RESULTS);
  return `${steps} steps from the QR card to allergies and medications; ${RESULTS + 2} records open in ${seconds.toFixed(1)} s`;
});
