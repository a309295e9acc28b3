// One block, with what this browser has found of it by its own sums.

import { h } from "../../dom.js";
import { blockBy } from "../../ledger.js";
import { card, facts, faint, link, row, rows, tag } from "../../parts.js";
import { moment, t } from "../../texts.js";

/** @param {import("../../session.js").Session} me @param {string} number */
export async function page(me, number) {
  const block = await blockBy(me, "Number", number);
  const before = block.number > 0 && (await blockBy(me, "Number", `${block.number - 1}`).catch(() => undefined));
  const verdict = (/** @type {boolean} */ holds) => tag(holds ? t("Yes") : t("No"), !holds);
  const about = facts([
    [t("Hash"), h("code", {}, block.hash)],
    [t("Its transactions fit its hash"), verdict(block.isWhole)],
    [t("It follows on the block before"), before && verdict(before.hash === block.previous)],
  ]);
  const list = rows(
    block.transactions,
    (it) =>
      row(
        it.id ? link(`#/transaction/${it.id}`, it.what) : it.what,
        [moment(it.at), me.organisation(it.creator)],
        tag(it.code, !it.isValid),
      ),
    "",
  );
  return {
    title: t("Block {number}", { number: block.number }),
    content: [
      card(
        t("Checked in this browser"),
        about,
        faint([t("With the signatures:"), " ", h("code", {}, "carecord ledger verify")]),
      ),
      card(t("Transactions"), list),
    ],
  };
}
