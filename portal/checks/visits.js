// portal-visits

import { check } from "./stage.js";
import { messages } from "./stories/messages.js";
import { visits } from "./stories/visits.js";

await check(async (stage) => {
  await visits(stage);
  await messages(stage);
  return "booking, paid visits, messages and the inbox, by clicks";
});
