// The newest blocks, and one box that finds a block, a transaction, a hash or a person.

import { h } from "../../dom.js";
import { field, form } from "../../forms.js";
import { blockBy, heightOf } from "../../ledger.js";
import { card, link, row, rows } from "../../parts.js";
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
  const list = rows(
    blocks,
    ({ number, transactions: [first, ...more] }) =>
      row(link(`#/block/${number}`, t("Block {number}", { number })), [
        moment(first.at),
        first.what,
        more.length > 0 && t("and {count} more", { count: more.length }),
      ]),
    "",
  );
  const older = height > BLOCKS_AT_ONCE && link(`#/blocks/${height - BLOCKS_AT_ONCE}`, t("Older blocks"));
  const search = form(
    [field(t("Block, transaction, hash or person"), "what", { type: "search" })],
    t("Find"),
    (typed) => find(me, typed.text("what").toLowerCase().replace(/\s/g, "")),
  );
  return {
    title: t("Ledger"),
    content: [
      h("div", { class: "card" }, search),
      card(t("Blocks of {channel}", { channel: me.portal.network.channel }), list, older),
    ],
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
  if (!block) throw new Mistake(t("Nothing on the ledger has this number."));
  return go(undefined, `#/block/${block.number}`);
}
