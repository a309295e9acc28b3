// portal-roles

import { HOMES } from "../../sdk/javascript/test/homes.js";
import { check } from "./stage.js";
import { days } from "./stories/roles.js";

await check(async (stage) => `${await days(stage, { all: 2, mixed: 3 }[HOMES])} stories in the browser`);
