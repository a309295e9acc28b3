// Care comes before a move: a call that meets a frozen patient ends the freeze, and is repeated (decision 75).

import { hasCode } from "../error.js";
import { pause } from "../wire/patience.js";

/** @import { Send } from "./router.js" */

const FROZEN = "CR-CC-012";
const TRIES = 8;
/** Gives the home channel's peers time to commit the main channel's block. */
const PAUSE_MS = 100;

/** The same `send`, which interrupts a move that is in its way. @template T @param {Send<T>} send @returns {Send<T>} */
export const interruptingMoves = (send) => async (gateway, call) => {
  for (let tries = 1; ; tries++) {
    try {
      return await send(gateway, call);
    } catch (error) {
      if (!gateway.home || !hasCode(error, FROZEN) || tries === TRIES) throw error;
      // The interruption is not an effect of the caller's operation.
      const main = Object.assign(gateway.on(), { tally: undefined });
      await main.submit({ chaincode: call.chaincode, args: ["moves:Interrupt", gateway.home.channel] });
      await pause(PAUSE_MS);
    }
  }
};
