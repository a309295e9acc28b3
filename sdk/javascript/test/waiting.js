// Waits for what another process does.

import { setTimeout } from "node:timers/promises";

const TIMEOUT_MS = 120_000;
const PAUSE_MS = 250;

/** The first truthy result of `attempt`. After the timeout, its last failure is thrown. */
export async function eventually(attempt) {
  const deadline = performance.now() + TIMEOUT_MS;
  for (;;) {
    try {
      const result = await attempt();
      if (result) return result;
      throw new Error(`still not true: ${attempt}`);
    } catch (error) {
      if (performance.now() > deadline) throw error;
    }
    await setTimeout(PAUSE_MS);
  }
}
