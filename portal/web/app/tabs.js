// On a device that is not the person's own, their keys are only in the memory of the portal's open tabs. A new tab gets them from an
// open one. They are gone when the last tab is closed or reloaded, or after ten minutes without input in any of the tabs.

/** @import { Kept } from "./device.js" */

const IDLE_MS = 10 * 60_000;
/** How long a new tab waits for an open one. */
const ANSWER_MS = 5_000;
const NAME = "signed-in";

const channel = new BroadcastChannel(NAME);
/** @type {{ kept: Kept, signIn: string } | undefined} */
let held;
let touched = Date.now();
/** @type {((kept?: Kept) => void) | undefined} */
let onAnswer;

/** Offers the keys to the other tabs of this sign-in. @param {Kept} kept @param {string} signIn what tells one sign-in from another */
export async function hold(kept, signIn) {
  if (!held) {
    // The browser releases the lock with the tab, so a new tab can see whether there is one to ask.
    await new Promise((granted) =>
      navigator.locks.request(NAME, { mode: "shared" }, () => {
        granted(undefined);
        return new Promise(() => {});
      }),
    );
  }
  if (held?.signIn !== signIn) touched = Date.now();
  held = { kept, signIn };
}

/** @param {string} signIn @returns {Promise<Kept | undefined>} */
export async function fromOpenTab(signIn) {
  if (!(await navigator.locks.query()).held?.some((lock) => lock.name === NAME)) return undefined;
  return new Promise((resolve) => {
    onAnswer = resolve;
    setTimeout(resolve, ANSWER_MS);
    channel.postMessage({ wanted: signIn });
  });
}

/** A clock that was set back counts as idle time, too. */
export const isIdle = () => Math.abs(Date.now() - touched) >= IDLE_MS;

export function touch() {
  touched = Date.now();
  channel.postMessage({ touched });
}

channel.onmessage = (/** @type {MessageEvent} */ { data }) => {
  if (data.kept) onAnswer?.(data.kept);
  if (data.touched && !isIdle()) touched = data.touched;
  if (held && data.wanted === held.signIn && !isIdle()) channel.postMessage({ kept: held.kept });
};
