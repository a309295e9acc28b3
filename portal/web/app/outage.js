// Notices that all peers of a patient's hospital are down, and continues through another member (decision 60).

/** @import { Session } from "./session.js" */

/** How long a step runs before the hospital's peers are probed, and the time between probes. */
const PROBE_MS = 4_000;

/**
 * The result of `work`. If that is stuck because the patient's hospital is down, the result of `instead`.
 * @template T
 * @param {Session} me @param {Promise<T>} work @param {(elsewhere: Session) => Promise<T>} instead gets a session at another member's gateway
 * @returns {Promise<T>}
 */
export function unlessOutage(me, work, instead) {
  if (me.role !== "patient") return work;
  const ended = Promise.allSettled([work]);
  const watch = async () => {
    while (!(await Promise.race([ended, new Promise((done) => setTimeout(done, PROBE_MS))]))) {
      const elsewhere = await sessionElsewhere(me).catch(() => undefined);
      if (elsewhere) return instead(elsewhere);
    }
    return work;
  };
  return Promise.race([work, watch()]);
}

/** Fails if no other member answers either, as when the browser is offline. @param {Session} me */
async function sessionElsewhere({ person, kept }) {
  if (!(await person.isHomeDown())) return undefined;
  const { gateway } = await person.throughOtherMember();
  // The first probe may have failed only because the browser's own connection was lost.
  if (!(await person.isHomeDown())) return undefined;
  return (await import("./session.js")).connected(kept, gateway.org);
}
