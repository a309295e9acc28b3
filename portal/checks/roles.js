// portal-roles

import { HOMES } from "../../sdk/javascript/test/homes.js";
import { check } from "./stage.js";
import { days } from "./stories/roles.js";

/** Without home channels, portal-blind plays part 0 and portal-judges part 1. So each story is played there once. */
const parts = { all: [2], mixed: [3] }[HOMES] ?? [2, 3];

await check(async (stage) => `${await days(stage, ...parts)} stories in the browser`);
