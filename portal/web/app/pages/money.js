// One's account of CARE.

import { h } from "../dom.js";
import { amount, amountField, field, form, personNumber } from "../forms.js";
import { card, folded, row, rows } from "../parts.js";
import { all } from "../sdk.js";
import { go } from "../shell.js";
import { moment, money, t } from "../texts.js";

/** @import { TokenEntry } from "../model.js" */
/** @import { Session } from "../session.js" */

/** @param {Session} me */
export async function page(me) {
  const { token } = me.contracts;
  const [balance, entries] = await Promise.all([token.balanceOf(me.id, "CARE"), all(token.statement, "CARE")]);
  const sending = form(
    [field(t("The receiver's number"), "to"), amountField(t("Amount"), "amount")],
    t("Send"),
    async (typed) => {
      await token.transfer(personNumber(typed.text("to")), "CARE", amount(typed.text("amount")));
      go(t("Sent."));
    },
  );
  return {
    title: t("Money"),
    content: [
      card(t("Balance"), h("p", { class: "figure" }, money(balance.amount))),
      card(
        t("Movements"),
        rows(entries.reverse(), (entry) => movement(me, entry), t("Nothing has moved yet.")),
      ),
      folded(t("Send money"), sending),
    ],
  };
}

/** @param {Session} me @param {TokenEntry} entry */
function movement(me, { movement, from, to, amount, at }) {
  // A person's account is `p:` and their id; the others hold deposits.
  const isOut = to !== `p:${me.id}`;
  const other = /^p:(.*)/.exec((isOut ? to : from) ?? "")?.[1];
  const what = {
    mint: t("Issued"),
    burn: t("Redeemed"),
    transfer: t("Transfer"),
    hold: t("Deposit"),
    payout: t("Payment"),
    refund: t("Refund"),
  };
  return row(
    what[movement],
    [moment(at), other && me.nameOf(other)],
    h("strong", {}, (isOut ? "−" : "+") + money(amount)),
  );
}
