// An auditor's review of break-glass access, on whichever channel it took place.

import { hasCode, unreachable } from "../error.js";
import { STATE } from "./refusals.js";

/** @import { Caller } from "./caller.js" */

/** The holders of a home channel confirm a verdict in at most so many transactions. */
const STEPS_MAX = 3;

/** @param {Caller} me @param {string} id @param {"justified" | "unjustified"} outcome */
export async function review({ contracts: { consent, identity } }, id, outcome) {
  const emergency = await consent.reviewBreakGlass(id, outcome).catch(async (error) => {
    const earlier = hasCode(error, STATE) && (await consent.getEmergency(id));
    return earlier && earlier.review?.outcome === outcome ? earlier : Promise.reject(error);
  });
  if (emergency.review?.outcome !== "unjustified") return emergency;
  const { ended, named } = await identity.emergency(emergency.by);
  // A repeated verdict must not end a later authorisation.
  if (ended || emergency.review.at < named) return emergency;
  for (let step = 0; step < STEPS_MAX; step++) if (await identity.applyReview(emergency.by)) return emergency;
  throw unreachable("the home channel's holders have not confirmed the verdict");
}
