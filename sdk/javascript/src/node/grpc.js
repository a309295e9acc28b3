// The direct way to the peers: gRPC over TLS.

import { connect } from "node:http2";
import { joined } from "../bytes.js";
import { unreachable } from "../error.js";
import { CALL_MS_MAX, checked, frames, inFrames } from "../wire/grpc.js";

/** @import { ClientHttp2Session } from "node:http2" */
/** @import { Bytes } from "../bytes.js" */
/** @import { Answer, Transport } from "../wire/grpc.js" */
/**
 * @typedef {object} Peer
 * @property {string} address `host:port`, by which its vault is known
 * @property {string} [dialled] where this machine calls it, if elsewhere
 * @property {string} serverName in its certificate
 * @property {string} ca its TLS CA, PEM
 */

/**
 * Connects when first used and again after each loss; an idle connection keeps no program alive.
 * @param {string} channel @param {Record<string, Peer>} peers by MSP id @param {{ cert: string, key: string }} [tls] to show, PEM
 * @returns {Transport}
 */
export function direct(channel, peers, tls) {
  /** @type {Map<string, ClientHttp2Session>} */
  const sessions = new Map();
  const sessionOf = (/** @type {string} */ org) => {
    const known = sessions.get(org);
    if (known && !known.closed && !known.destroyed) return known;
    const { address, dialled = address, serverName: servername, ca } = peers[org];
    // A session's failure reaches each of its calls.
    const session = connect(`https://${dialled}`, { ...tls, ca, servername }).on("error", () => {});
    session.unref();
    sessions.set(org, session);
    return session;
  };
  return {
    channel,
    peers: Object.fromEntries(Object.entries(peers).map(([org, { address }]) => [org, address])),
    now: Date.now,
    call: async (org, method, messages) => checked(await exchange(sessionOf(org), method, messages)),
  };
}

/** @param {ClientHttp2Session} session @param {string} method @param {Bytes[]} messages @returns {Promise<Answer>} */
function exchange(session, method, messages) {
  const request = session.request({
    ":method": "POST",
    ":path": method,
    "content-type": "application/grpc",
    te: "trailers",
  });
  const timer = setTimeout(() => session.destroy(new Error("no answer in time")), CALL_MS_MAX);
  /** @type {Bytes[]} */
  const body = [];
  /** @type {Record<string, string>} */
  const headers = {};
  return new Promise((resolve, reject) => {
    request.on("response", (more) => Object.assign(headers, more));
    request.on("trailers", (more) => Object.assign(headers, more));
    request.on("data", (piece) => body.push(/** @type {Bytes} */ (piece)));
    request.on("error", (error) => reject(unreachable(error.message)));
    request.on("close", () => {
      clearTimeout(timer);
      resolve(undefined);
    });
    request.end(inFrames(messages));
  }).then(() => ({
    messages: "grpc-status" in headers ? frames(joined(body)).map(({ bytes }) => bytes) : [],
    headers,
  }));
}
