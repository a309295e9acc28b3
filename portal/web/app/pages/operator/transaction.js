// One transaction: its creator, its endorsers and its read-write set.

import { h } from "../../dom.js";
import { blockBy } from "../../ledger.js";
import { facts, faint, link, panel, table, tag } from "../../parts.js";
import { moment, t } from "../../texts.js";

/** @param {import("../../session.js").Session} me @param {string} id */
export async function page(me, id) {
  const { number, transactions } = await blockBy(me, "TxID", id);
  const [{ what, at, creator, code, isValid, endorsers, reads, writes }] = transactions.filter((it) => it.id === id);
  const about = facts([
    [t("Function"), h("code", {}, what)],
    [t("Validation"), tag(code, isValid ? "good" : "warn")],
    [t("Time"), moment(at)],
    [t("Block"), link(`#/block/${number}`, t("Block {number}", { number }))],
    [t("Submitted by"), me.organisation(creator)],
    [t("Endorsed by"), endorsers.map(me.organisation).join(", ")],
    [t("Full trace"), h("code", {}, `carecord tx explain ${id}`)],
  ]);
  const read = reads.map(({ key, block }) => [
    key,
    block === undefined ? t("Did not exist") : t("Block {number}", { number: block }),
  ]);
  const written = writes.map(({ key, bytes }) => [key, bytes === undefined ? t("Deleted") : `${bytes} B`]);
  return {
    title: t("Transaction"),
    wide: true,
    content: [
      h("div", { class: "card" }, about),
      keySet({ icon: "edit", title: t("Write set") }, t("Size"), written),
      keySet({ icon: "eye", title: t("Read set") }, t("Version"), read),
    ],
  };
}

/** @param {Parameters<typeof panel>[0]} head @param {string} column @param {string[][]} keys each with its value for `column` */
function keySet(head, column, keys) {
  const cells = keys.map(([key, value]) => [h("code", {}, key), value]);
  return panel(head, keys.length ? table(head.title, [t("Key"), column], cells) : faint(t("No keys.")));
}
