// One transaction: who made and endorsed it, what it read and wrote.

import { h } from "../../dom.js";
import { blockBy } from "../../ledger.js";
import { card, facts, link, row, rows, tag } from "../../parts.js";
import { moment, t } from "../../texts.js";

/** @param {import("../../session.js").Session} me @param {string} id */
export async function page(me, id) {
  const { number, transactions } = await blockBy(me, "TxID", id);
  const [{ what, at, creator, code, isValid, endorsers, reads, writes }] = transactions.filter((it) => it.id === id);
  const about = facts([
    [t("Call"), h("code", {}, what)],
    [t("State"), tag(code, !isValid)],
    [t("When"), moment(at)],
    [t("Block"), link(`#/block/${number}`, t("Block {number}", { number }))],
    [t("Made by"), me.organisation(creator)],
    [t("Endorsed by"), endorsers.map(me.organisation).join(", ")],
    [t("Its way, in words"), h("code", {}, `carecord tx explain ${id}`)],
  ]);
  const read = rows(
    reads,
    ({ key, block }) =>
      row(h("code", {}, key), [block === undefined ? t("was not there") : t("as of block {block}", { block })]),
    t("Nothing."),
  );
  const written = rows(
    writes,
    ({ key, bytes }) => row(h("code", {}, key), [bytes === undefined ? t("deleted") : `${bytes} B`]),
    t("Nothing."),
  );
  return {
    title: t("Transaction"),
    content: [h("div", { class: "card" }, about), card(t("It wrote"), written), card(t("It read"), read)],
  };
}
