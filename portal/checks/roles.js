// portal-roles

import { check } from "./stage.js";
import { days } from "./stories/roles.js";

await check(async (stage) => `${await days(stage)} stories in the browser`);
