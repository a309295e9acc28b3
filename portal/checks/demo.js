// The check portal-demo.

import { portalDemo } from "../../sdk/javascript/test/network.js";
import { browser, check } from "./stage.js";
import { demo } from "./stories/demo.js";

await check(demo, browser, portalDemo);
