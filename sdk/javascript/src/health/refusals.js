// The contracts' refusals by which a repeated call learns that a step is already done.

import { hasCode } from "../error.js";

export const ABSENT = "CR-CC-030";
export const TAKEN = "CR-CC-040";
export const STATE = "CR-CC-050";
export const LIMIT = "CR-CC-060";
export const WRONG_CHANNEL = "CR-CC-011";
const FUNDS = "CR-CC-062";
/** What a peer of an older release says of a newer function. */
export const NO_SUCH_FUNCTION = "CR-CC-001";

/** For `catch`: nothing if the peer does not know the function. @param {unknown} error @returns {Promise<undefined>} */
export const unlessOlderPeer = async (error) => (hasCode(error, NO_SUCH_FUNCTION) ? undefined : Promise.reject(error));

/** For `catch`: nothing if the call belongs on another channel. @param {unknown} error @returns {Promise<undefined>} */
export const unlessWrongChannel = async (error) => (hasCode(error, WRONG_CHANNEL) ? undefined : Promise.reject(error));

/** For `catch`: nothing if the account holds too little. @param {unknown} error @returns {Promise<undefined>} */
export const unlessShortOfFunds = async (error) => (hasCode(error, FUNDS) ? undefined : Promise.reject(error));

/** For `catch`: nothing if the ledger has no such thing, or cannot tell. @param {unknown} error @returns {Promise<undefined>} */
export const unlessAbsent = async (error) => (hasCode(error, ABSENT) ? undefined : unlessOlderPeer(error));
