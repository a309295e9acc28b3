// A guardian's calls in their ward's name. The ledger decides which functions the guardianship reaches.

import { call, contracts, parsed } from "../../../sdk/javascript/src/health/contracts.js";
import { utf8 } from "./sdk.js";
import { t } from "./texts.js";
import { Mistake } from "./trouble.js";

/** @import { Call } from "../../../sdk/javascript/src/proposal.js" */
/** @import { Guardian } from "./model.js" */
/** @import { Session } from "./session.js" */

/** The contracts as `patient` would call them. @param {Session} me @param {string} patient the user or their ward */
export function contractsFor(me, patient) {
  if (patient === me.id) return me.contracts;
  const inner = (/** @type {Call} */ { args: [name, ...args] }) => ({ function: `${name}`, args: args.map(String) });
  return contracts({
    // A list is only evaluated, so it leaves no transaction.
    evaluate: async (it) =>
      utf8(parsed(await me.person.gateway.evaluate(call("identity:ActFor", [patient, inner(it)]))).answer ?? ""),
    submit: async (it) => {
      const { done, answer } = await me.contracts.identity.actFor(patient, inner(it));
      if (!done) throw new Mistake(t("This takes effect once a second guardian makes the same change."));
      return utf8(answer ?? "");
    },
  });
}

/** Booking and sharing draw ids at random, so a second guardian could not repeat the call. @param {Guardian | undefined} guardianship @param {Guardian["powers"]} powers */
export const actsAlone = (guardianship, ...powers) =>
  guardianship && !guardianship.jointly && powers.every((it) => guardianship.powers.includes(it));
