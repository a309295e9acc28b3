// The direct way to the peers: gRPC over TLS.

import { connect } from "node:http2";
import { isIP } from "node:net";
import { joined } from "../bytes.js";
import { CarecordError, unreachable } from "../error.js";
import { CALL_MS_MAX, checked, frames, inFrames, wholeFrames } from "../wire/grpc.js";
import { inTurn } from "./failover.js";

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

/** A method that no server has, and that each refuses at once. */
const PROBE = "/carecord.Presence/Probe";

/**
 * Connects when first used and again after each loss; an idle connection keeps no program alive. Each of an organisation's peers
 * can be its gateway and its vault. Vault requests name the first, and its replicas accept that name.
 * @param {string} channel @param {Record<string, Peer | Peer[]>} peers by MSP id @param {{ cert: string, key: string }} [tls] to show, PEM
 * @returns {Transport}
 */
export function direct(channel, peers, tls) {
  /** @type {Map<Peer, ClientHttp2Session>} */
  const sessions = new Map();
  const gateways = Object.fromEntries(Object.entries(peers).map(([org, some]) => [org, [some].flat()]));
  const vaults = Object.fromEntries(Object.entries(gateways).map(([org, [first]]) => [org, first]));
  const sessionOf = (/** @type {Peer} */ peer) => {
    const known = sessions.get(peer);
    const session = known && !known.closed && !known.destroyed ? known : dial(peer, tls);
    sessions.set(peer, session);
    return session;
  };
  const peersOf = (/** @type {string} */ org) => {
    if (!Object.hasOwn(gateways, org)) throw noPeer(org, channel);
    return gateways[org];
  };
  const passOver = (/** @type {string} */ org, /** @type {Peer} */ peer) => {
    gateways[org] = [...gateways[org].filter((it) => it !== peer), peer];
  };
  // After a network partition, TCP can take many seconds to resume an old connection. The next call therefore dials again.
  const retire = (/** @type {Peer} */ peer) => {
    const session = sessions.get(peer);
    if (sessions.delete(peer)) setTimeout(() => session?.destroy(), CALL_MS_MAX).unref();
  };
  return {
    channel,
    peers: Object.fromEntries(Object.entries(vaults).map(([org, { address }]) => [org, address])),
    now: Date.now,
    async call(org, method, messages, headers) {
      const done = new AbortController();
      // A call and its probes share one connection, so that a probe says whether that call can be answered.
      /** @type {Map<Peer, ClientHttp2Session>} */
      const used = new Map();
      const send = (/** @type {Peer} */ peer, /** @type {string} */ path, /** @type {Bytes[]} */ body) => {
        const session = used.get(peer) ?? sessionOf(peer);
        used.set(peer, session);
        return exchange(session, path, body, done.signal, headers);
      };
      return inTurn(
        peersOf(org),
        async (peer) => checked(await send(peer, method, messages)),
        async (peer) => send(peer, PROBE, []),
        (peer) => {
          passOver(org, peer);
          retire(peer);
        },
      ).finally(() => done.abort());
    },
    async *stream(org, method, message, signal, onDialled) {
      const [peer] = peersOf(org);
      passOver(org, peer);
      const session = dial(peer, tls);
      onDialled?.(async (_org, path, body, headers) => checked(await exchange(session, path, body, signal, headers)));
      yield* messagesOf(session, method, message, signal);
    },
  };
}

/** @param {string} org @param {string} channel */
const noPeer = (org, channel) =>
  new CarecordError("CR-NF-004", `${org} is not a member of channel ${channel}, or has no peer on it`, {
    class: "NOT_FOUND",
    hint: "`carecord org list` shows the members; the users of a removed organisation can no longer use the channel",
  });

/** @param {Peer} peer @param {{ cert: string, key: string }} [tls] */
function dial({ address, dialled = address, serverName, ca }, tls) {
  // A session's failure reaches each of its calls.
  const session = connect(`https://${dialled}`, { ...tls, ca, servername: isIP(serverName) ? "" : serverName });
  session.on("error", () => {}).unref();
  return session;
}

/** @param {ClientHttp2Session} session @param {string} method @param {Record<string, string>} [more] headers */
const begin = (session, method, more) =>
  session.request({ ...more, ":method": "POST", ":path": method, "content-type": "application/grpc", te: "trailers" });

/** On a connection of its own, which ends with it. @param {ClientHttp2Session} session @param {string} method @param {Bytes} message @param {AbortSignal} signal */
async function* messagesOf(session, method, message, signal) {
  /** @type {Record<string, string>} */
  const headers = {};
  const [request, end] = [begin(session, method), () => session.destroy()];
  for (const part of ["response", "trailers"]) request.on(part, (more) => Object.assign(headers, more));
  signal.addEventListener("abort", end);
  request.end(inFrames([message]));
  let rest = new Uint8Array();
  try {
    for await (const piece of request) {
      rest = joined([rest, piece]);
      const whole = wholeFrames(rest);
      yield* whole.found.map(({ bytes }) => bytes);
      rest = whole.rest;
    }
  } catch (error) {
    throw unreachable(Object(error).message);
  } finally {
    end();
  }
  checked({ messages: [], headers });
}

/**
 * @param {ClientHttp2Session} session @param {string} method @param {Bytes[]} messages
 * @param {AbortSignal} overtaken once another peer has answered, the call keeps no program alive
 * @param {Record<string, string>} [more] headers of the request
 * @returns {Promise<Answer>}
 */
function exchange(session, method, messages, overtaken, more) {
  const request = begin(session, method, more);
  const timer = setTimeout(() => session.destroy(new Error("no answer in time")), CALL_MS_MAX);
  const release = () => timer.unref();
  overtaken.addEventListener("abort", release);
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
      overtaken.removeEventListener("abort", release);
      resolve(undefined);
    });
    request.end(inFrames(messages));
  }).then(() => ({
    messages: "grpc-status" in headers ? frames(joined(body)).map(({ bytes }) => bytes) : [],
    headers,
  }));
}
