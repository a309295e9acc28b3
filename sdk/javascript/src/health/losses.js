// Tells a reader that a record is lost for good, so that they do not try again (decision 96).

import { NEEDED } from "../crypto/shares.js";
import { CarecordError } from "../error.js";
import { attempt } from "../wire/patience.js";

/** @import { Caller } from "./caller.js" */
/** @import { Record } from "./model.js" */

export const lost = () =>
  new CarecordError("CR-VLT-029", "the record is lost for good, and trying again will not open it", {
    class: "DATA_LOSS",
    hint: "ask its author for a new copy",
  });

/** Whether a loss may be the cause of an error. An unreachable holder may have what is missing. @param {unknown} error */
export const mayBeLoss = (error) =>
  error instanceof CarecordError && error.code.startsWith("CR-VLT-") && !error.transient;

/**
 * The ids of the records that are acknowledged as lost. At most one holder has its share of a lost key, so any two answers
 * include one from a vault that knows of the loss.
 * @param {Caller} me @param {Record[]} records of one channel
 */
export async function lostAmong(me, records) {
  const holders = new Map(records.map(({ keepers }) => [`${keepers}`, keepers]));
  const asking = [...holders].map(([name, keepers]) => {
    const ids = records.filter((record) => `${record.keepers}` === name).map((record) => record.id);
    const needed = Math.min(keepers.length, NEEDED);
    return attempt(() => me.atVaults(keepers, needed, undefined, (vault) => vault.findCardsAndLosses(ids)));
  });
  return new Set((await Promise.all(asking)).flatMap((answers) => answers ?? []).flatMap((answer) => answer.lost));
}

/** For `catch`: the same error, unless the record's loss is its cause. @param {Caller} me @param {Record} record */
export const orLost = (me, record) => async (/** @type {unknown} */ error) => {
  throw mayBeLoss(error) && (await lostAmong(me, [record])).has(record.id) ? lost() : error;
};
