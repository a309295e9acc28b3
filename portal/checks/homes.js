// portal-homes

import { check } from "./stage.js";
import { homes } from "./stories/homes.js";

await check(async (stage) => `${await homes(stage)} stories with a home channel that was created while the portal ran`);
