// Opening a record with its emergency key shares: after a break-glass declaration, or as a new guardian (decision 88).

import { custodianId, joinReleased } from "../custody.js";
import { hasCode, untrusted } from "../error.js";
import { attempt } from "../wire/patience.js";
import { wrap } from "../wrap.js";
import { decrypted, sealedOf } from "./contents.js";
import { all } from "./contracts.js";
import { holdersOf } from "./delivery.js";
import { checkKeepers, ifPermitted, needed, pairs, storeWraps } from "./keepers.js";

/** @import { Submission } from "../submission.js" */
/** @import { Caller } from "./caller.js" */
/** @import { Record } from "./model.js" */

/** Uses the first two custodians' shares whose key decrypts the record. @param {Caller} me @param {Record} record @param {Submission} submission of the access */
export async function withEmergencyShares(me, record, submission) {
  const shares = await me.atVaults(record.keepers, needed(record), submission, (vault) =>
    vault.release("ReleaseShare", record.id, me.kid, submission.txId),
  );
  const sealed = await sealedOf(me, record);
  for (const two of pairs(shares)) {
    const dataKey = await attempt(() => joinReleased(two, record, me.keys[0], submission.txId));
    const content = dataKey && (await attempt(() => decrypted(dataKey, record, sealed)));
    if (dataKey && content) return { dataKey, content };
  }
  throw untrusted("the custodians' shares do not belong together");
}

/** Returns the ids of the ward's records that stay closed. @param {Caller} me @param {string} ward */
export async function reclaimKeys(me, ward) {
  const { listMine, listForMe } = me.contracts.records;
  const records = (await (ward === me.id ? all(listMine) : all(listForMe, "PATRQT"))).filter((it) => it.owner === ward);
  const [held, closed] = [await holdersOf(me, records), /** @type {string[]} */ ([])];
  for (const record of records) {
    const own = (held.get(record.id) ?? []).filter(({ holders }) => holders.some((it) => it.kid === me.kid));
    if (own.length >= needed(record)) continue;
    const custodians = await Promise.all(record.keepers.map(custodianId));
    const shares = (held.get(record.id) ?? []).filter(({ holders }) =>
      holders.some((it) => custodians.includes(it.id)),
    );
    // An attempt without emergency shares would only add to the audit log. Vaults tell only the patient about those.
    if (ward === me.id && shares.length < needed(record)) closed.push(record.id);
    else
      await reclaim(me, record.id).catch((error) =>
        hasCode(error, "CR-VLT-031") ? closed.push(record.id) : Promise.reject(error),
      );
  }
  return closed;
}

/** Fetches the keys of the caller's records that have changed accounts. A failure leaves it to the next list. @param {Caller} me */
export const reclaimLinked = (me) =>
  attempt(async () => {
    const { wasLinked } = await me.contracts.office.account(me.id);
    if (wasLinked) await me.aside().forPatient(me.id, (there) => reclaimKeys(there, me.id));
    return wasLinked;
  });

/** @param {Caller} me @param {string} id */
async function reclaim(me, id) {
  const opened = await ifPermitted(me, id, "PATRQT", {}, (record, access) => withEmergencyShares(me, record, access));
  await checkKeepers(me, opened.record, "PATRQT");
  await storeWraps(me, opened, [await wrap(opened.dataKey, opened.record, await me.receiver(me.id))]);
}
