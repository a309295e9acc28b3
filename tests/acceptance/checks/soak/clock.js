// The two ways in which time passes for the network: by waiting, or by skipping (clock.c).

import { openSync, writeSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

/** @typedef {{ orderers: (() => boolean)[], others: () => boolean }} Activities whether those processes are at work */

/**
 * One skip fires each timer that is due, once. So a timer of this period or a longer one fires about as often as in life,
 * and a shorter one fires once for each skip. It is below the 15 minutes for which a peer accepts a signed proposal.
 */
const SKIP_SECONDS = 600;
/** Longer than a slice of clock.c, so that every process has noticed the skip. */
const WAKE_MS = 120;
const LOOK_PAUSE_MS = 13;
/** A process that never rests must not stop the run. */
const IDLE_WAIT_MAX_MS = 60_000;

/** Whether a condition comes true within two real minutes. @param {() => boolean | Promise<boolean>} holds */
export async function eventually(holds) {
  const deadline = performance.now() + 120_000;
  while (!(await holds())) {
    if (performance.now() > deadline) return false;
    await sleep(500);
  }
  return true;
}

export class RealClock {
  stepSeconds = 5;
  skips = 0;

  /** Seconds since the check began. */
  now = () => performance.now() / 1000;

  step = () => sleep(this.stepSeconds * 1000);
}

export class SkippingClock {
  stepSeconds = SKIP_SECONDS;
  skips = 0;
  #file;
  #activities;

  /** @param {string} path the file of clock.c @param {Activities} activities */
  constructor(path, activities) {
    this.#activities = activities;
    this.#file = openSync(path, "r+");
  }

  /** The network's seconds since the check began. */
  now = () => performance.now() / 1000 + this.skips * SKIP_SECONDS;

  /** Skips only idle time, because a skip would run out the timeout of every call in progress. */
  async step() {
    await this.#untilIdle();
    this.skips++;
    writeSync(this.#file, BigInt64Array.of(BigInt(this.skips * SKIP_SECONDS)), 0, 8, 0);
    await sleep(WAKE_MS);
    await this.#untilIdle();
  }

  /**
   * Raft's heartbeats keep some orderer waiting for a core on a busy machine, so all processes are hardly ever idle at once.
   * It is enough that each orderer is idle at some moment, and that the others are before and after.
   */
  async #untilIdle() {
    const deadline = performance.now() + IDLE_WAIT_MAX_MS;
    const { orderers, others } = this.#activities;
    do {
      for (const isAtWork of [others, ...orderers])
        while (isAtWork() && performance.now() < deadline) await sleep(LOOK_PAUSE_MS);
      await sleep(LOOK_PAUSE_MS);
    } while (others() && performance.now() < deadline);
  }
}
