// A local text message provider, and a portal that is configured for it.

import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { spkiOf } from "../../sdk/javascript/src/index.js";

/** The origin of a server that runs until `t` ends. */
export async function listening(t, answer) {
  const server = createServer(answer).listen(0, "127.0.0.1");
  t.after(() => server.close());
  await once(server, "listening");
  return `http://127.0.0.1:${server.address().port}`;
}

/** Records each request, and responds with `status` and `body`. */
export async function provider(t) {
  const it = { requests: [], status: 201, body: '{"status": "queued"}' };
  it.origin = await listening(t, async (request, response) => {
    const [{ method, url, headers }, { status }] = [request, it];
    it.requests.push({ method, url, headers, status, body: await text(request) });
    response.writeHead(status).end(it.body);
  });
  return it;
}

/** Returns a function that restarts the portal with further lines in `portal.toml`. */
export function configurer(net) {
  const file = `${net.dir}/portals/HospitalA/portal.toml`;
  const original = readFileSync(file, "utf8").replace(/^(behind_proxy|codes_a_day) .*\n/gm, "");
  return (lines) => {
    writeFileSync(file, `${original}${lines}\n`);
    return net.run("portal", "restart", "HospitalA");
  };
}

/** Returns a function that sends requests signed by `person`. */
export function askingAs(portal, person) {
  const { certificate, key } = person.gateway.identity;
  return (name, question = {}) => portal.ask(name, question, { spki: spkiOf(certificate), key });
}
