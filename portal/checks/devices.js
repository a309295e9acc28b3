// portal-devices

import { check } from "./stage.js";
import { interruptedSignUp, phraseSavedLater, unfitBrowser } from "./stories/interrupted-sign-up.js";
import { earlierRelease, lostDevice, staffPasskey, withoutPrf } from "./stories/passkeys.js";

await check(async (stage) => {
  const reloadMs = await lostDevice(stage);
  for (const story of [staffPasskey, withoutPrf, earlierRelease, interruptedSignUp, phraseSavedLater, unfitBrowser])
    await story(stage);
  return `a patient and a clinician sign in by passkey; a lost device is refused in an open tab, from its storage and by passkey; reload in ${Math.round(reloadMs)} ms`;
});
