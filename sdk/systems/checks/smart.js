// An app of `fhirclient`, launched in Chromium.

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { browser, SHOTS } from "../../../portal/checks/stage.js";
import { atTheEnd, HERE } from "./stage.js";

const LIBRARY = readFileSync(`${HERE}../node_modules/fhirclient/build/fhir-client.js`);
const ASKING = {
  clientId: "check",
  scope: "launch openid fhirUser patient/*.read patient/Observation.write",
  redirectUri: "/app",
  pkceMode: "required",
};
const SCRIPTS = {
  "/launch": `FHIR.oauth2.authorize(${JSON.stringify(ASKING)})`,
  "/app": "window.ready = FHIR.oauth2.ready()",
};

/** Returns the options that register it with the FHIR API. */
export async function app() {
  const server = createServer(({ url }, response) => {
    const script = SCRIPTS[url.split("?")[0]];
    response.setHeader("content-type", script ? "text/html" : "text/javascript; charset=utf-8");
    response.end(script ? `<script src="/fhir-client.js"></script><script>${script}</script>` : LIBRARY);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  atTheEnd(() => server.close().closeAllConnections());
  const origin = `http://127.0.0.1:${server.address().port}`;
  return ["--app", `${origin}/launch`, "--redirect-uri", origin + ASKING.redirectUri];
}

export async function launched({ apps, token }, id, body) {
  const chromium = await browser();
  atTheEnd(() => chromium.close());
  const page = await chromium.newPage();
  await page.goto(apps);
  await page.getByLabel("The token").fill(token);
  await page.getByRole("button").click();
  await page.getByLabel("Patient").selectOption(id);
  await page.screenshot({ path: `${SHOTS}/smart-launch.png` });
  await page.getByRole("button").click();
  await page.waitForFunction(() => "ready" in window);
  return page.evaluate(async (body) => {
    const client = await window.ready;
    await client.user.read();
    const results = await client.patient.request("Observation?_count=20", { pageLimit: 0, flat: true });
    return [(await client.patient.read()).name[0].family, results.length, (await client.create(body)).id];
  }, body);
}
