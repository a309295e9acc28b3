// One channel's events, from whichever peer answers.

import { CarecordError } from "../../error.js";
import { Gateway } from "../../gateway.js";
import { parsed } from "../../health/contracts.js";
import { pause } from "../../wire/patience.js";
import { encode, Message } from "../../wire/protobuf.js";
import { CHECK_MS, untilStale } from "./staleness.js";

/** @import { Transport } from "../../wire/grpc.js" */
/** @typedef {{ name: string, payload: Record<string, string | number>, channel: string, block: number, txId: string }} Event what a valid transaction has announced */
/** @typedef {{ block: number, events: number, tx?: string }} Place the last event that the reader has had; only older versions go by the count */

const PAUSE_MS = 200;

/**
 * Fails only if all peers refuse the caller.
 * @param {Gateway} gateway @param {Place} from @param {AbortSignal} signal @param {number} [checkMs] see `untilStale`
 */
export async function* feed(gateway, from, signal, checkMs = CHECK_MS) {
  const home = gateway.identity.mspId;
  const orgs = [home, ...Object.keys(gateway.transport.peers).filter((org) => org !== home)];
  for (let [place, turn, refusals] = [from, 0, 0]; !signal.aborted; turn++) {
    try {
      for await (const found of ofPeer(gateway, orgs[turn % orgs.length], place, signal, checkMs)) {
        place = found.place;
        yield found;
      }
      refusals = 0;
    } catch (error) {
      refusals = error instanceof CarecordError && error.code === "CR-GW-007" ? refusals + 1 : 0;
      if (refusals === orgs.length || !(error instanceof CarecordError)) throw error;
    }
    await pause(PAUSE_MS);
  }
}

/** The call that asks for a channel's height, which `heightIn` reads from its result. @param {string} channel */
export const chainInfo = (channel) => ({ chaincode: "qscc", args: ["GetChainInfo", channel] });

/** @param {import("../../bytes.js").Bytes} result */
export const heightIn = (result) => new Message(result).number(1);

/** @param {Gateway} gateway @param {string} org @returns {import("./staleness.js").Height} */
const heightAt = (gateway, org) => () => gateway.evaluateAt(org, chainInfo(gateway.transport.channel)).then(heightIn);

/**
 * @param {Gateway} gateway @param {string} org @param {Place} from @param {AbortSignal} signal @param {number} checkMs
 * @returns {AsyncGenerator<{ event: Event, place: Place }>}
 */
async function* ofPeer(gateway, org, from, signal, checkMs) {
  const { transport, creator, signed, identity } = gateway;
  const [{ channel }, start] = [transport, encode({ 3: encode({ 1: from.block }) })];
  const request = await signed(encode({ 1: channel, 2: "health", 3: creator, 4: start }));
  const ending = new AbortController();
  const end = () => ending.abort();
  const watch = (/** @type {Transport["call"]} */ call) => {
    const own = heightAt(new Gateway({ ...transport, call }, identity), org);
    const otherOrgs = Object.keys(transport.peers).filter((other) => other !== org);
    const others = otherOrgs.map((other) => heightAt(gateway, other));
    untilStale(own, others, ending.signal, checkMs).then(end);
  };
  signal.addEventListener("abort", end);
  try {
    if (signal.aborted) return;
    const answers = transport.stream?.(org, "/gateway.Gateway/ChaincodeEvents", request, ending.signal, watch);
    for await (const bytes of answers ?? []) {
      const answer = new Message(bytes);
      const block = answer.number(2);
      const events = answer.messages(1);
      // Which events a peer sends depends on its version and on the reader's status, so a count could skip one.
      const last = events.findIndex((it) => it.text(2) === from.tx);
      for (const [at, it] of events.entries()) {
        const event = { name: it.text(3), payload: parsed(it.bytes(4)), channel, block, txId: it.text(2) };
        if (at > last) yield { event, place: { block, events: at + 1, tx: event.txId } };
      }
    }
  } finally {
    end();
    signal.removeEventListener("abort", end);
  }
}
