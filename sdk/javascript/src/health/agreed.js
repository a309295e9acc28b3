// An evaluation on which data keys hang: peers of two organisations must answer alike, since one lying peer could name a reader,
// or a key, of its own.

import { same } from "../bytes.js";
import { CarecordError, unreachable } from "../error.js";
import { patiently } from "../wire/patience.js";

/** @import { Gateway } from "../gateway.js" */
/** @import { Call } from "../proposal.js" */

/** @param {Gateway} gateway @param {Call} call */
export const agreed = (gateway, call) =>
  patiently(gateway.patienceMs, async () => {
    const home = gateway.identity.mspId;
    const others = Object.keys(gateway.transport.peers).filter((org) => org !== home);
    if (!others.length) return gateway.evaluateAt(home, call);
    const [own, other] = await Promise.allSettled([gateway.evaluateAt(home, call), ofAnother(gateway, others, call)]);
    if (own.status === "fulfilled" && other.status === "fulfilled" && same(own.value, other.value)) return own.value;
    if (own.status === "rejected" && (other.status === "rejected" || own.reason.retryable)) throw own.reason;
    if (other.status === "rejected" && other.reason.retryable) throw other.reason;
    throw new CarecordError("CR-VLT-001", "peers of two organisations answer differently", {
      class: "ABORTED",
      retryable: true,
    });
  });

/** What the first says that can be reached. @param {Gateway} gateway @param {string[]} others @param {Call} call */
async function ofAnother(gateway, others, call) {
  for (const org of others) {
    try {
      return await gateway.evaluateAt(org, call);
    } catch (error) {
      if (!(error instanceof CarecordError && error.retryable)) throw error;
    }
  }
  throw unreachable("no other organisation's peer can be reached, and two must agree on who gets a key");
}
