// How a patient pays the hospital. The details come from the configuration of that hospital's own portal.

import { qr } from "../../../../sdk/javascript/src/formats/qr.js";
import { balanceOf } from "../bills.js";
import { billedMoney, claimName } from "../claim.js";
import { h } from "../dom.js";
import { actions, card, facts, faint } from "../parts.js";
import { qrImage } from "../qr.js";
import { t } from "../texts.js";
import { httpsLink } from "../visits/locations.js";
import { accountFacts, billingOf, hasAccount } from "./bank.js";
import { transferCode } from "./transfer.js";

/** Nothing unless something is left to pay. @param {import("../session.js").Session} me @param {import("../bills.js").Bill} bill */
export function howToPay(me, bill) {
  const [balance, { claim, explanation }] = [balanceOf(bill), bill];
  if (!balance || balance.amount <= 0) return undefined;
  const billing = billingOf(me, claim.provider);
  const [reference, url] = [claimName(claim, explanation), httpsLink(billing?.link ?? "")];
  const code = billing && transferCode(billing, balance, reference);
  const modules = code && qr(code, "M");
  return card(
    t("How to pay"),
    url &&
      actions(
        h(
          "a",
          { class: "button main", href: url.href, target: "_blank", rel: "noopener noreferrer" },
          t("Pay online at {host}", { host: url.host }),
        ),
      ),
    facts([
      [t("Payee"), billing?.payee ?? me.organisation(claim.provider)],
      ...accountFacts(billing),
      [t("Amount"), billedMoney(balance.amount, balance.currency)],
      [t("Payment reference"), reference],
    ]),
    modules && [
      h("div", { class: "payment-code" }, qrImage(modules, t("Payment QR code"))),
      faint(t("Scan this code with your banking app.")),
    ],
    !hasAccount(billing) &&
      !url &&
      faint(t("Ask {organisation} for its bank details.", { organisation: me.organisation(claim.provider) })),
  );
}
