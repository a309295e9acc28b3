// One's account of CARE.

import { circlesOf, ifEntered } from "../circles.js";
import { h } from "../dom.js";
import { amount, amountField, field, form, personNumber } from "../forms.js";
import { card, faint, folded, row, rows } from "../parts.js";
import { all } from "../sdk.js";
import { go } from "../shell.js";
import { moment, money, t } from "../texts.js";

/** @import { TokenEntry } from "../model.js" */
/** @import { Session } from "../session.js" */

/** @param {Session} me */
export async function page(me) {
  const { token } = me.contracts;
  await me.learnNames();
  const [balance, entries] = await Promise.all([token.balanceOf(me.id, "CARE"), all(token.statement, "CARE")]);
  const inCircles = (await Promise.all(circlesOf(me).map((it) => ifEntered(circleRows(me, it))))).flat();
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
      inCircles.length > 0 &&
        card(
          t("For and from claims"),
          rows(inCircles, (it) => it, ""),
          faint(
            t("This lies apart, where only hospital and insurer see it. What goes there is listed below as redeemed."),
          ),
        ),
      card(
        t("Movements"),
        rows(entries.reverse(), (entry) => movement(me, entry), t("Nothing has moved yet.")),
      ),
      folded(t("Send money"), sending),
    ],
  };
}

/** Money stays in its circle. @param {Session} me @param {ReturnType<typeof circlesOf>[0]} circle */
async function circleRows(me, { other, person }) {
  const { amount } = await person.contracts.token.balanceOf(me.id, "CARE");
  return amount === "0" ? [] : [row(me.organisation(other), [], h("strong", {}, money(amount)))];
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
