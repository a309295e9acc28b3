// The writes of one operation. Gateway and vaults note each write here, and the operation's error takes its effect from that.

import { after, invalid } from "./error.js";

/** @import { Effect } from "./error.js" */

export class Tally {
  #outer;
  #isDone = false;
  #hasFailed = false;
  /** Writes without an answer. */
  #open = { ledger: 0, vault: 0 };

  /** @param {Tally} [outer] of the operation that this one is a part of */
  constructor(outer) {
    this.#outer = outer;
  }

  /** @returns {Effect} */
  get effect() {
    if (this.#isDone) return "partial";
    return this.#open.ledger + this.#open.vault ? "unknown" : "none";
  }

  /**
   * Notes a write that is about to be sent. Its effect is unknown until the returned function is told whether it took effect.
   * @param {"ledger" | "vault"} where @returns {(isDone: boolean) => void}
   */
  begin(where) {
    // A branch that goes on after the error was thrown would make that error untrue.
    if (this.#hasFailed) throw invalid("the operation has already failed");
    const settleOuter = this.#outer?.begin(where);
    this.#open[where]++;
    return (isDone) => {
      this.#open[where]--;
      this.#isDone ||= isDone;
      settleOuter?.(isDone);
    };
  }

  /** Ends the operation with this error, and returns it with the effect. @param {unknown} error */
  fail(error) {
    this.#hasFailed = true;
    return after(error, { effect: this.effect, unsure: this.#open.ledger > 0 });
  }
}
