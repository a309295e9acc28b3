// The changes that take two transactions for a patient of a home channel: first at home, then on the main channel.

import { after, hasCode } from "../error.js";
import { WRONG_CHANNEL } from "../health/refusals.js";
import { mainOnly } from "./target.js";

/** @import { Gateway } from "../gateway.js" */
/** @import { Call } from "../proposal.js" */
/** @import { Locator } from "./locator.js" */
/** @import { Send } from "./router.js" */

/** The grant of a study is at home. Its places and rewards are on the main channel. */
const STUDY_ANSWERS = ["research:Accept", "research:Decline", "research:Withdraw"];

/** The same `send`, with the second transaction where one is needed. @template T @param {Locator} locator @param {Send<T>} send @returns {Send<T>} */
export const withSecondStep = (locator, send) => (gateway, call) => {
  const both = async (/** @type {Gateway} */ there, /** @type {Call} */ first, /** @type {Call} */ second) => {
    await send(there, first);
    return send(there.on(), second).catch((error) => Promise.reject(after(error, { effect: "partial" })));
  };
  const [name, ...args] = call.args;
  if (gateway.home && STUDY_ANSWERS.includes(`${name}`)) return both(gateway, call, mainOnly(call));
  if (name !== "identity:RegisterPatient") return send(gateway, call);
  return send(gateway, call).catch(async (error) => {
    const homes = hasCode(error, WRONG_CHANNEL) ? await locator.homes(gateway, true) : [];
    const home = homes.find((it) => it.hospital === gateway.identity.mspId);
    const registration = { ...call, args: ["homes:RegisterPatient", ...args] };
    return home ? both(gateway.on(home), registration, registration) : Promise.reject(error);
  });
};
