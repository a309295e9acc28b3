// One block, with its hashes recomputed in the browser.

import { h } from "../../dom.js";
import { blockBy } from "../../ledger.js";
import { facts, faint, link, panel, table, tag } from "../../parts.js";
import { moment, t } from "../../texts.js";

/** @param {import("../../session.js").Session} me @param {string} number */
export async function page(me, number) {
  const block = await blockBy(me, "Number", number);
  const before = block.number > 0 && (await blockBy(me, "Number", `${block.number - 1}`).catch(() => undefined));
  const verdict = (/** @type {boolean} */ holds) => (holds ? tag(t("Verified"), "good") : tag(t("Mismatch"), "danger"));
  const chained = before ? verdict(before.hash === block.previous) : tag(t("Not checked"), "warn");
  const about = facts([
    [t("Block hash"), h("code", {}, block.hash)],
    [t("Data hash"), verdict(block.isWhole)],
    [t("Link to previous block"), block.number > 0 && chained],
  ]);
  const list = table(
    t("Transactions"),
    [t("Function"), t("Time"), t("Submitted by"), t("Validation")],
    block.transactions.map((it) => [
      it.id ? link(`#/transaction/${it.id}`, it.what) : it.what,
      moment(it.at),
      me.organisation(it.creator),
      tag(it.code, it.isValid ? "good" : "warn"),
    ]),
  );
  const more = [
    t("This browser checks the hashes. For a full check of a stopped node, run:"),
    " ",
    h("code", {}, "carecord ledger verify"),
  ];
  return {
    title: t("Block {number}", { number: block.number }),
    wide: true,
    content: [
      panel({ icon: "shield", title: t("Integrity") }, about, faint(more)),
      panel({ icon: "blocks", title: t("Transactions") }, list),
    ],
  };
}
