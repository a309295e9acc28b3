// One channel's events, from whichever peer answers.

import { CarecordError } from "../../error.js";
import { parsed } from "../../health/contracts.js";
import { pause } from "../../wire/patience.js";
import { encode, Message } from "../../wire/protobuf.js";

/** @import { Gateway } from "../../gateway.js" */
/** @typedef {{ name: string, payload: Record<string, string | number>, channel: string, block: number, txId: string }} Event what a valid transaction has announced */
/** @typedef {{ block: number, events: number, tx?: string }} Place the last event that the reader has had; only older versions go by the count */

/** A peer that has said nothing for so long is left for the next: it may have fallen silent. */
const SILENCE_MS = 30_000;
const PAUSE_MS = 200;

/** Fails only if all peers refuse the caller. @param {Gateway} gateway @param {Place} from @param {AbortSignal} signal */
export async function* feed(gateway, from, signal) {
  const home = gateway.identity.mspId;
  const orgs = [home, ...Object.keys(gateway.transport.peers).filter((org) => org !== home)];
  for (let [place, turn, refusals] = [from, 0, 0]; !signal.aborted; turn++) {
    try {
      for await (const found of ofPeer(gateway, orgs[turn % orgs.length], place, signal)) {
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

/** @param {Gateway} gateway @param {string} org @param {Place} from @param {AbortSignal} signal @returns {AsyncGenerator<{ event: Event, place: Place }>} */
async function* ofPeer({ transport, creator, signed }, org, from, signal) {
  const [{ channel }, start] = [transport, encode({ 3: encode({ 1: from.block }) })];
  const request = await signed(encode({ 1: channel, 2: "health", 3: creator, 4: start }));
  const ending = new AbortController();
  const end = () => {
    clearTimeout(silence);
    ending.abort();
  };
  const silence = setTimeout(end, SILENCE_MS);
  signal.addEventListener("abort", end);
  try {
    if (signal.aborted) return;
    for await (const bytes of transport.stream?.(org, "/gateway.Gateway/ChaincodeEvents", request, ending.signal) ??
      []) {
      const answer = new Message(bytes);
      const block = answer.number(2);
      silence.refresh();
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
