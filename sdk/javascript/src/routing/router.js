// Sends each call of the health contracts to the channel that has its patient or its object (decision 71).

import { CarecordError, hasCode } from "../error.js";
import { WRONG_CHANNEL } from "../health/refusals.js";
import { interruptingMoves } from "./frozen.js";
import { spanning } from "./lists.js";
import { Locator } from "./locator.js";
import { mainOnly, targetOf } from "./target.js";
import { withSecondStep } from "./two-channels.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { Gateway } from "../gateway.js" */
/** @import { Home } from "../health/model.js" */
/** @import { Call } from "../proposal.js" */
/** @import { MissingHome } from "./missing.js" */
/** @import { Located, Target } from "./target.js" */
/** @template T @typedef {(gateway: Gateway, call: Call) => Promise<T>} Send gets a gateway that does not route */

export class Router {
  #caller;

  /** @param {string} caller the caller's id @param {(home: MissingHome) => void} [onMissingHome] */
  constructor(caller, onMissingHome) {
    this.#caller = caller;
    this.onMissingHome = onMissingHome;
    this.locator = new Locator(caller);
  }

  /** @param {Gateway} gateway @param {Call} call @param {Send<Bytes>} send */
  evaluate(gateway, call, send) {
    const target = targetOf(call, this.#caller);
    return target.by === "list" && !gateway.pinnedTo
      ? spanning({ router: this, main: gateway.on(), call, list: target, send }, gateway.skippedHomes)
      : this.#route(gateway, target, call, send);
  }

  /** @template T @param {Gateway} gateway @param {Call} call @param {Send<T>} send */
  submit(gateway, call, send) {
    return this.#route(
      gateway,
      targetOf(call, this.#caller),
      call,
      withSecondStep(this.locator, interruptingMoves(send)),
    );
  }

  /**
   * Runs `work` with a gateway that is pinned to the channel of `target`. If the target has moved, it runs once more there.
   * @template T @param {Gateway} gateway @param {Located} target @param {(pinned: Gateway) => Promise<T>} work
   */
  async pinned(gateway, target, work, reload = false) {
    const main = gateway.on();
    const pin = (/** @type {Home | undefined} */ home) =>
      Object.assign(gateway.on(home), { router: this, pinnedTo: target });
    const first = pin(await this.locator.locate(main, target, { reload }));
    try {
      return await work(first).catch((error) => Promise.reject(namingHome(error, first.home)));
    } catch (error) {
      if (!hasCode(error, WRONG_CHANNEL)) throw error;
      const home = await this.locator.locate(main, target, { refusedBy: first.transport.channel });
      if (home?.channel === first.home?.channel || (!home && target.by === "object")) throw error;
      return work(pin(home));
    }
  }

  /** @template T @param {Gateway} gateway @param {Target} target @param {Call} call @param {Send<T>} send @returns {Promise<T>} */
  async #route(gateway, target, call, send) {
    const [{ pinnedTo, home }, { by }] = [gateway, target];
    if (!pinnedTo && "id" in target)
      return this.pinned(gateway, target, (pinned) => this.#route(pinned, target, call, send));
    const there = gateway.on(by === "main" ? undefined : home);
    if (home || !pinnedTo || (by !== "object" && by !== "list")) return send(there, call);
    // The main channel refuses lists and unknown ids, until the client says that it has considered the home channels.
    if (by === "list" && this.locator.knowsHomes()) return send(there, mainOnly(call));
    return send(there, call).catch(async (error) => {
      const refusedBy = there.transport.channel;
      if (!hasCode(error, WRONG_CHANNEL) || (await this.locator.locate(there, pinnedTo, { refusedBy }))) throw error;
      return send(there, mainOnly(call));
    });
  }
}

/** Notes in an error which hospital's channel was unavailable. @param {unknown} error @param {Home} [home] */
function namingHome(error, home) {
  if (home && error instanceof CarecordError && error.class === "UNAVAILABLE")
    error.missingHomes ??= [{ channel: home.channel, hospital: home.hospital, cause: error.message }];
  return error;
}
