// HTTP servers on the loopback interface, and the answers that the test servers share.

import { once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";

/**
 * @typedef {{ method: string, url: URL, headers: Record<string, string>, body: string }} Request
 * @typedef {[status: number, body?: object | string | Buffer, headers?: Record<string, string>]} Answer
 */

/** @param {(request: Request) => Answer} answer @returns {Promise<{ origin: string, close: () => void }>} */
export async function listen(answer) {
  const server = createServer(async (request, response) => {
    const { method, headers } = request;
    const url = new URL(request.url, origin);
    const [status, body = "", more] = answer({ method, url, headers, body: await text(request) });
    const isJson = typeof body === "object" && !Buffer.isBuffer(body);
    response.writeHead(status, { ...(isJson && { "content-type": "application/fhir+json" }), ...more });
    response.end(isJson ? JSON.stringify(body) : body);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const origin = `http://127.0.0.1:${server.address().port}`;
  return { origin, close: () => server.close().closeAllConnections() };
}

export const outcome = (...issue) => ({ resourceType: "OperationOutcome", issue });

/** @returns {Answer} */
export const refusal = (status, code, text) => [status, outcome({ severity: "error", code, details: { text } })];

export const ndjson = (resources) => resources.map((it) => `${JSON.stringify(it)}\n`).join("");
