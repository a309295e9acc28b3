// A record's content: fetched from a vault, decrypted and verified against the ledger.

import { untrusted } from "../error.js";
import { commitment, open } from "../seal.js";
import { attempt, patiently } from "../wire/patience.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { Caller } from "./caller.js" */
/** @import { Record } from "./model.js" */

/** The ciphertext, from the vault of the author's organisation or the home channel's hospital, or from one that has a copy. @param {Caller} me @param {Record} record */
export function sealedOf(me, { org, cid }) {
  const first = me.gateway.home?.hospital ?? org;
  return patiently(me.gateway.patienceMs, () =>
    me
      .vault(first)
      .get(cid)
      .catch(async (error) => {
        for (const other of Object.keys(me.gateway.transport.peers).filter((it) => it !== first)) {
          const copy = await attempt(() => me.vault(other).get(cid));
          if (copy) return copy;
        }
        throw error;
      }),
  );
}

/** @param {Bytes} dataKey @param {Record} record @param {Bytes} sealed */
export async function decrypted(dataKey, record, sealed) {
  const content = await open(dataKey, record, sealed);
  if ((await commitment(dataKey, content)) !== record.commitment)
    throw untrusted("the content is not the one committed on the ledger");
  return content;
}
