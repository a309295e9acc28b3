// Replaces a patient's pages while all peers of her hospital are down. She can still revoke permissions.

import { button } from "../../forms.js";
import { termsOf } from "../../grant.js";
import { actions, callout, card, deferred, faint, row, rows } from "../../parts.js";
import { inForce, sentenceOf } from "../../permissions.js";
import { all } from "../../sdk.js";
import { go } from "../../shell.js";
import { t } from "../../texts.js";
import { downtimeCopies } from "./downtime-copies.js";

/** @import { Grant } from "../../model.js" */
/** @import { Session } from "../../session.js" */

/** @param {Session} me a session at another member's gateway */
export async function page(me) {
  const permits = inForce(me, await all(me.person.crossChecked.consent.listMine)).filter(
    (it) => it.effect === "permit",
  );
  return {
    title: t("Your hospital cannot be reached"),
    content: [
      callout("warn", t("Your chart is not available here right now. You can still revoke a permission.")),
      card(
        t("Who has access"),
        rows(permits, (it) => permitRow(me, it), t("No permission is left to revoke here.")),
        faint(t("Permissions for insurers and for people in your care may be missing from this list.")),
      ),
      deferred(downtimeCopies(me)),
      actions(button(t("Try again"), async () => go(false))),
    ],
  };
}

/** @param {Session} me @param {Grant} grant */
function permitRow(me, grant) {
  const revoke = async () => {
    await me.contracts.consent.revokeWithoutHome(grant.id);
    go(t("This permission was revoked. Their other permissions still apply."));
  };
  return row(sentenceOf(me, grant), termsOf(me, grant), button(t("Revoke"), revoke));
}
