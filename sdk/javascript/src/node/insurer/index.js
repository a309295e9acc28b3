// `carecord/insurer`: an insurer's back office, with the same calls as in Python and Rust.
//
// Every call may be repeated, by this program or another: the ledger decides and pays each claim once.

import { readFileSync, statSync } from "node:fs";
import { savedText } from "../../bytes.js";
import { readPlans } from "../../claims/plan.js";
import { CarecordError, invalid } from "../../error.js";
import { fromFolder } from "../folder.js";
import { unknown } from "../network.js";
import { Claims } from "./claims.js";
import { Events } from "./events.js";
import { membersOf } from "./members.js";
import { Office } from "./office.js";
import { Payments } from "./payments.js";
import { Records } from "./records.js";

export { startNetwork } from "./sample.js";
export { CarecordError };

/** @typedef {import("../folder.js").Keys} Keys */
/** @typedef {import("../../health/model.js").Claim} Claim */
/**
 * @typedef {object} Options
 * @property {string} network the folder of a network, or of the insurer's host
 * @property {string} user the clerk, as for `--as`
 * @property {string[]} plans the files of the plans whose claims are worked on
 * @property {Keys} [keys] the clerk's, if they are not in the folder
 * @property {string} [channel] the folder's first if not named
 * @property {number} [patienceMs] for how long a call tries again: 30 s
 */

/** Connects, and makes sure that the ledger knows this clerk with these keys. @param {Options} options */
export async function connect({ network, user, plans, keys, channel, patienceMs = 30_000 }) {
  if (typeof network !== "string" || !Array.isArray(plans) || !plans.length)
    throw invalid("connect takes `network`, a folder, and `plans`, a list of files");
  const me = await fromFolder(network, user, { channel, keys, patienceMs: Math.min(patienceMs, 10_000) });
  const office = new Office(me, plans.flatMap(papersIn), patienceMs);
  const known = await office.patiently(() => me.contracts.identity.me());
  if (known.encryptionKey?.registration.kid !== me.kid) {
    const hint = "give the key that `carecord identity register` has registered";
    const cause = "the ledger has another encryption key of this user, or none";
    throw new CarecordError("CR-CC-022", cause, { class: "PERMISSION_DENIED", hint });
  }
  return {
    claims: new Claims(office),
    members: membersOf(office),
    payments: new Payments(office),
    records: new Records(office),
    /**
     * The events of these names, or all. Without a checkpoint they begin now; with one where it says, and at first with the chain.
     * @param {string[]} [names] @param {{ checkpoint?: string }} [options] a file
     */
    events: (names = [], { checkpoint } = {}) => Events.of(office, names, checkpoint),
  };
}

/** @param {string} file */
function papersIn(file) {
  if (!statSync(file, { throwIfNoEntry: false })?.isFile())
    throw unknown(`there is no plan in ${file}`, "`carecord claim plan` makes one");
  return readPlans(savedText(new Uint8Array(readFileSync(file))) ?? "");
}
