// The latest blocks, and a search for a block, a transaction or an account.

import { h } from "../../dom.js";
import { field, form } from "../../forms.js";
import { blockBy, heightOf } from "../../ledger.js";
import { link, panel, table } from "../../parts.js";
import { unhex } from "../../sdk.js";
import { go } from "../../shell.js";
import { moment, t } from "../../texts.js";
import { Mistake } from "../../trouble.js";
import { ROLES, said } from "../../words.js";

/** @import { Session } from "../../session.js" */

const BLOCKS_AT_ONCE = 15;

/** @param {Session} me @param {string} [below] */
export async function page(me, below) {
  const height = Math.min(await heightOf(me), Number(below ?? Number.POSITIVE_INFINITY));
  const numbers = Array.from({ length: Math.min(BLOCKS_AT_ONCE, height) }, (_, at) => height - 1 - at);
  const blocks = await Promise.all(numbers.map((number) => blockBy(me, "Number", `${number}`)));
  const title = t("Blocks on channel {channel}", { channel: me.portal.network.channel });
  const list = table(
    title,
    [t("Block"), t("Time"), t("Transactions"), t("First transaction")],
    blocks.map(({ number, transactions }) => [
      link(`#/block/${number}`, t("Block {number}", { number })),
      moment(transactions[0].at),
      `${transactions.length}`,
      h("code", {}, transactions[0].what),
    ]),
  );
  const older = height > BLOCKS_AT_ONCE && link(`#/blocks/${height - BLOCKS_AT_ONCE}`, t("Older blocks"));
  const search = form(
    [
      field(
        t("Search the ledger"),
        "what",
        { type: "search" },
        t("Block number, block hash, transaction ID or account ID"),
      ),
    ],
    t("Search"),
    (typed) => find(me, typed.text("what").toLowerCase().replace(/\s/g, "")),
  );
  return {
    title: t("Ledger"),
    wide: true,
    content: [h("div", { class: "card" }, search), panel({ icon: "blocks", title }, list, older)],
  };
}

/** @param {Session} me @param {string} what */
async function find(me, what) {
  const absent = (/** @type {{ retryable?: boolean }} */ error) =>
    error.retryable ? Promise.reject(error) : undefined;
  const person = /^[0-9a-f]{32}$/.test(what) && (await me.contracts.identity.get(what).catch(absent));
  if (person)
    return go(
      [
        me.nameOf(what),
        said(ROLES, person.role),
        me.organisation(person.msp),
        person.active ? t("Active") : t("Suspended"),
      ].join(" · "),
    );
  const isHash = /^[0-9a-f]{64}$/.test(what);
  if (isHash && (await blockBy(me, "TxID", what).catch(absent))) return go(undefined, `#/transaction/${what}`);
  const block = await (isHash ? blockBy(me, "Hash", unhex(what)) : blockBy(me, "Number", what)).catch(absent);
  if (!block)
    throw new Mistake(t("No block, transaction or account matches. Check that you entered the complete number or ID."));
  return go(undefined, `#/block/${block.number}`);
}
