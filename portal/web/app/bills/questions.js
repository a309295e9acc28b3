// Whom a patient asks about a bill.

import { phoneLink } from "../help.js";
import { card, row, rows } from "../parts.js";
import { t } from "../texts.js";

/** The portal knows only its own hospital's number. @param {import("../session.js").Session} me @param {import("../bills.js").Bill} bill */
export function whomToAsk(me, { claim }) {
  const { organisation, help } = me.portal.network;
  const phone = claim.provider === organisation && help ? phoneLink(help) : undefined;
  const hospital = row(
    t("Ask {organisation}", { organisation: me.organisation(claim.provider) }),
    [t("About the services, the prices, a payment, or a charge that you dispute."), phone && help?.hours],
    phone,
  );
  const insurer = row(t("Ask {organisation}", { organisation: me.organisation(claim.insurer) }), [
    t("About your cover or your share, or to appeal against the decision. Its number is on your insurance card."),
  ]);
  return card(
    t("Questions about this bill"),
    rows([hospital, insurer], (line) => line, ""),
  );
}
