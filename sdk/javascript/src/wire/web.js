// The way to the peers through a portal, which relays gRPC-Web as it is.

import { textOf } from "../bytes.js";
import { CarecordError, unreachable } from "../error.js";
import { CALL_MS_MAX, checked, frames, inFrames } from "./grpc.js";

/** @import { Transport } from "./grpc.js" */

const TRAILERS = 0x80;

/**
 * Goes by the portal's clock: nodes refuse what is signed with a time that is off.
 * @param {string} address @param {{ channel: string, peers: Record<string, string>, now: number }} network as the portal told it just now
 * @param {typeof fetched} [send]
 * @returns {Transport}
 */
export function relayed(address, { channel, peers, now }, send = fetched) {
  const ahead = now - Date.now();
  return {
    channel,
    peers,
    now: () => Date.now() + ahead,
    async call(org, method, messages, more) {
      const headers = { ...more, "content-type": "application/grpc-web+proto" };
      const all = frames(
        await send(`${address}/relay/${org}${method}`, { method: "POST", headers, body: inFrames(messages) }),
      );
      const trailers = textOf(all.find(({ flags }) => flags === TRAILERS)?.bytes ?? new Uint8Array());
      return checked({
        messages: all.filter(({ flags }) => flags !== TRAILERS).map(({ bytes }) => bytes),
        headers: Object.fromEntries(
          Array.from(trailers.matchAll(/^([^:]+):(.*)\r\n/gm), ([, name, value]) => [name, value]),
        ),
      });
    },
  };
}

/** What a portal answers; its refusals become errors. @param {string} url @param {RequestInit} [request] */
export async function fetched(url, request = {}) {
  const { ok, status, body } = await fetch(url, { ...request, signal: AbortSignal.timeout(CALL_MS_MAX) })
    .then(async (it) => ({ ok: it.ok, status: it.status, body: new Uint8Array(await it.arrayBuffer()) }))
    .catch(() => Promise.reject(unreachable("the portal cannot be reached")));
  if (ok) return body;
  if (!textOf(body).startsWith('{"')) throw unreachable(`the portal's address answers with status ${status}`);
  const refusal = JSON.parse(textOf(body));
  throw new CarecordError(refusal.code, refusal.cause, refusal);
}
