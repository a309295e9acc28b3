// The check portal-demo.

import { check } from "./stage.js";
import { demo } from "./stories/demo.js";

await check(demo);
