// One claim, line by line: billed, insurer paid, you owe, and why.

import { earlierAmounts, linesOf, owed, unreadable } from "../../bills/claims.js";
import { howToPay } from "../../bills/paying.js";
import { whomToAsk } from "../../bills/questions.js";
import { billName, billsOf } from "../../bills.js";
import { isFinal, serviceNames } from "../../claim.js";
import { claimFacts, historyCard, lineTable } from "../../claims/explanation.js";
import { h } from "../../dom.js";
import { actions, buttonLink, callout, card, faint, link } from "../../parts.js";
import { t } from "../../texts.js";
import { Mistake } from "../../trouble.js";

/** @param {import("../../session.js").Session} me @param {string} id @param {string} [part] */
export async function page(me, id, part) {
  await me.learnNames();
  const found = await billsOf(me);
  if (part === "receipt") return (await import("../../bills/receipt.js")).receiptPage(me, found, id);
  const bill = found.bills.find((it) => it.claim.id === id);
  if (!bill) throw new Mistake(t("The bill could not be opened."));
  const [{ explanation }, lines] = [bill, await linesOf(bill)];
  const help = isFinal(bill)
    ? t(
        "You pay the deductible each benefit year before the insurer contributes. Coinsurance is your percentage of the rest. You do not owe amounts that are written off.",
      )
    : t("Your share appears here when the insurer has decided.");
  return {
    title: billName(me, bill),
    wide: true,
    content: [
      actions(
        link("#/insurance", t("All bills")),
        explanation && isFinal(bill) && buttonLink(`#/bill/${id}/receipt`, t("Receipt")),
      ),
      explanation && [
        isFinal(bill) && card(t("Left to pay"), h("div", { class: "long-table" }, owed(me, bill))),
        howToPay(me, bill),
      ],
      claimFacts(me, bill, explanation),
      explanation
        ? [
            card(
              t("Services"),
              lineTable(explanation, {
                names: lines && serviceNames(lines),
                isOwn: true,
                stated: await bill.stated?.(),
              }),
              !lines && faint(unreadable(bill)),
              faint(help),
            ),
            historyCard(me, explanation),
          ]
        : callout(
            "warn",
            bill.isLinked
              ? earlierAmounts()
              : t("The amounts of this claim are not available here. Ask the insurer for them."),
          ),
      whomToAsk(me, bill),
    ],
  };
}
